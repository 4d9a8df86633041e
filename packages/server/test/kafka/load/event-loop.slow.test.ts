// Virtual time.
// Own process: it replaces functions of built-in modules.
import { syncBuiltinESMExports } from 'node:module'
import zlib from 'node:zlib'
import { encodeBatch, readBatchHeader, splitBatches } from '@quorate/kafka-protocol'
import { Fetch, ListOffsets } from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t from 'tap'
import { startKafka } from '../../../src/embedded/index.ts'
import { produce } from '../support/requests.ts'
import { wireClient } from '../support/wire-client.ts'

t.test('large batches are validated, recompressed, searched and compacted off the event loop', async (t) => {
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': 100, 'compression.type': 'gzip' }
  await using kafka = await startKafka({
    topics: [{ name: 't', configs }],
    replication: { compactionIntervalMs: 50 },
  })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  const record = { key: Buffer.from('k'), value: Buffer.alloc(2 ** 21), timestamp: Date.now() }
  const batch = encodeBatch([record, record], { compression: 'zstd' })

  let largest = 0
  for (const name of ['gunzipSync', 'gzipSync', 'zstdDecompressSync'] as const) {
    const original = zlib[name]
    t.capture(zlib, name, (input: Buffer, options: object) => {
      const output = original(input, options)
      largest = Math.max(largest, input.length, output.length)
      return output
    })
  }
  syncBuiltinESMExports()

  for (let count = 0; count < 3; count++) t.equal((await produce(client, 't', batch)).error, 'NONE')
  await client.request(ListOffsets, {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: 0 }] }],
  })
  const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }] }]
  await until(async () => {
    const { responses } = await client.request(Fetch, { topics }, 12)
    const counts = splitBatches(responses[0]!.partitions[0]!.records!).map(
      (each) => readBatchHeader(each).recordCount,
    )
    return counts.join() === '1'
  })
  t.ok(largest <= 2 ** 20, `${largest} bytes at once on the event loop`)
})

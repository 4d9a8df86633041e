import { seededRandom } from '@quorate/base/testing'
import { readBatchHeader, readRecords, splitBatches } from '@quorate/kafka-protocol'
import { Fetch } from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import kafkajs from 'kafkajs'
import { clientOf, ProcessCluster, quorate, withAdmin } from '../cluster.ts'
import { Connection } from '../overload/connection.ts'
import { buildReaders, type Read } from './readers.ts'
import { scenarios } from './scenarios.ts'

/** Options of {@link runCompacted}. */
export interface CompactedOptions {
  readonly rounds: number
  readonly seed: number
  readonly directory: string
  readonly report: (line: string) => void
}

const configs = { 'cleanup.policy': 'compact', 'segment.ms': '500', 'min.cleanable.dirty.ratio': '0' }

/** Writes to compacted topics in rounds. Every client reads each topic after the pass that compacts it, and after the pass that drops its tombstones. */
export async function runCompacted({
  rounds,
  seed,
  directory,
  report,
}: CompactedOptions): Promise<{ reads: number; violations: string[] }> {
  const readers = await buildReaders(directory)
  await using cluster = await ProcessCluster.format({
    server: quorate(),
    directory,
    nodes: 1,
    properties: { 'log.cleaner.backoff.ms': 100 },
  })
  cluster.start()
  await cluster.settled()
  const broker = cluster.brokers[0]!
  const random = seededRandom(seed)
  const result = { reads: 0, violations: [] as string[] }
  await withAdmin([broker], (admin) =>
    admin.createTopics({ topics: Object.keys(scenarios).map((topic) => ({ topic })) }),
  )

  for (const [topic, { isIdempotent, isCompressed, batches }] of Object.entries(scenarios)) {
    const producer = clientOf([broker], 30_000).producer({ idempotent: isIdempotent, retry: { retries: 10 } })
    const compression = isCompressed ? kafkajs.CompressionTypes.GZIP : kafkajs.CompressionTypes.None
    const latest = new Map<string, Read>()
    let lastOffset = -1
    const readAfterPass = async (round: number): Promise<void> => {
      const expected = [...latest.values()].toSorted((a, b) => a.offset - b.offset)
      await until(async () => (await countRecords(broker, topic, lastOffset)) <= expected.length, {
        maxPauseMs: 200,
      })
      for (const [client, read] of Object.entries(readers)) {
        const problem = await read(broker, topic, lastOffset).then(
          (records) =>
            JSON.stringify(records) === JSON.stringify(expected)
              ? undefined
              : `its ${records.length} records are not the last of ${expected.length} keys`,
          (error: unknown) => String(error).slice(0, 500),
        )
        result.reads++
        if (problem !== undefined) result.violations.push(`${client}, ${topic}, round ${round}: ${problem}`)
      }
      report(`${topic}, round ${round}: ${expected.length} of ${lastOffset + 1} records are left`)
    }

    await producer.connect()
    for (let round = 1; round <= rounds; round++) {
      await configure(broker, topic, 86_400_000)
      for (const updates of batches(round, random)) {
        await producer.send({ topic, compression, messages: updates.map(([key, value]) => ({ key, value })) })
        for (const [key, value] of updates) latest.set(key, { offset: ++lastOffset, key, value: value ?? '' })
      }
      await readAfterPass(round)
      // The last record of a log stays, even if it is a tombstone.
      for (const { key, value, offset } of latest.values())
        if (value === '' && offset < lastOffset) latest.delete(key)
      await configure(broker, topic, 0)
      await readAfterPass(round)
    }
    await producer.disconnect()
  }
  return result
}

async function configure(broker: string, name: string, deleteRetentionMs: number): Promise<void> {
  const entries = Object.entries({ ...configs, 'delete.retention.ms': String(deleteRetentionMs) })
  const configEntries = entries.map(([key, value]) => ({ name: key, value }))
  const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name, configEntries }]
  await withAdmin([broker], (admin) => admin.alterConfigs({ validateOnly: false, resources }))
}

async function countRecords(broker: string, topic: string, lastOffset: number): Promise<number> {
  using connection = await Connection.open(broker)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 ** 23 }]
  const { responses } = await connection.request(Fetch, 11, { topics: [{ topic, partitions }] })
  const batches = splitBatches(responses[0]!.partitions[0]!.records!)
  const { baseOffset, lastOffsetDelta } = readBatchHeader(batches.at(-1)!)
  // A log that needs several fetches is not compacted yet.
  return baseOffset + lastOffsetDelta < lastOffset
    ? Infinity
    : batches.flatMap((batch) => readRecords(batch)).length
}

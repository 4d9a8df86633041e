import type { Replicas } from '@quorate/broker'
import { encodeBatch, readBatchHeader } from '@quorate/kafka-protocol'
import t from 'tap'
import { newestRecords } from '../src/brokers/newest-records.ts'

/** A log of batches, each given as its base offset and its values. */
function logOf(batches: readonly (readonly [number, readonly Uint8Array[]])[], start: number, end: number) {
  const encoded = batches.map(([baseOffset, values]) => {
    const batch = encodeBatch(values.map((value) => ({ key: null, value, timestamp: 1 })))
    Buffer.from(batch.buffer, batch.byteOffset).writeBigInt64BE(BigInt(baseOffset))
    return batch
  })
  const log = {
    reads: 0,
    newest: async (before = Infinity) =>
      (await newestRecords(replicas, { topicId: 't', partitionId: 0, before })).rows,
  }
  const replicas: Pick<Replicas, 'fetch' | 'listOffset'> = {
    listOffset: async ({ timestamp }) => ({
      offset: timestamp === -2 ? start : end,
      timestamp: -1,
      leaderEpoch: 0,
    }),
    async fetch({ partitions: [wanted] }) {
      log.reads += 1
      const found = encoded.filter((batch) => {
        const { baseOffset, lastOffsetDelta } = readBatchHeader(batch)
        return baseOffset + lastOffsetDelta >= wanted!.fetchOffset
      })
      return [
        {
          batches: found.slice(0, 1),
          highWatermark: end,
          lastStableOffset: end,
          logStartOffset: start,
          logEndOffset: end,
        },
      ]
    },
  }
  return log
}

const values = (length: number, value = Buffer.from('v')) => Array.from({ length }, () => value)
const offsetsOf = (rows: readonly { readonly offset: number }[]) => rows.map(({ offset }) => offset)
const downFrom = (first: number, length: number) => Array.from({ length }, (_, n) => first - n)

t.test('the newest records are found across batches and the gaps of compaction', async (t) => {
  const log = logOf(
    [
      [0, values(100)],
      [5_000, values(2)],
      [5_003, values(1)],
      [9_000_000, values(1)],
    ],
    10,
    9_500_000,
  )
  t.same(offsetsOf(await log.newest()), [9_000_000, 5_003, 5_001, 5_000, ...downFrom(99, 21)])
  t.ok(log.reads < 150, `${log.reads} reads`)
  t.same(offsetsOf(await log.newest(60)), downFrom(59, 25))
  t.same(offsetsOf(await log.newest(13)), [12, 11, 10], 'deleted records are not shown')
  t.same(await logOf([], 7, 7).newest(), [])
})

t.test('large records are cut, and limit how many are read', async (t) => {
  const large = Buffer.from('€'.repeat(500_000))
  const rows = await logOf(
    downFrom(9, 10)
      .toReversed()
      .map((offset) => [offset, [large]]),
    0,
    10,
  ).newest()
  t.same(offsetsOf(rows), [9, 8, 7])
  t.same(rows[0]!.value, { text: '€'.repeat(341), isHex: false, bytes: 1_500_000, isCut: true })
})

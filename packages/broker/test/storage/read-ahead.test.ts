import { join } from 'node:path'
import type { Batch } from '@quorate/base'
import t from 'tap'
import { openPartitionStorage, type PartitionLog } from '../../src/index.ts'
import { ReadAhead } from '../../src/storage/read-ahead.ts'

const batchBytes = 64 * 1024

function batchesOf(from: number, to: number, fill: number): Batch[] {
  return Array.from({ length: to - from }, (_, index) => ({
    baseOffset: from + index,
    count: 1,
    epoch: 0,
    timestampMs: 0,
    attributes: 0,
    payload: Buffer.alloc(batchBytes, fill),
  }))
}

t.test('a read returns the current batches after a change to what was read ahead', async (t) => {
  await using storage = await openPartitionStorage({
    path: join(t.testdir(), 'p'),
    cacheBytes: 4 * batchBytes,
  })
  const changes: Record<string, (log: PartitionLog) => Promise<void>> = {
    truncation: (log) => log.write({ truncateTo: 2, batches: batchesOf(2, 10, 2) }),
    compaction: (log) => log.replace(batchesOf(2, 3, 2)),
    async reset(log) {
      await log.reset(2, Uint8Array.of(0))
      await log.write({ batches: batchesOf(2, 10, 2) })
    },
  }
  for (const [name, change] of Object.entries(changes)) {
    const log = await storage.open(name)
    await log.write({ batches: batchesOf(0, 10, 1) })
    for (const offset of [0, 1]) await log.read(offset, batchBytes)
    await change(log)
    const batches = await log.read(2, batchBytes)
    t.strictSame(
      batches.map(({ baseOffset, payload }) => [baseOffset, payload[0]]),
      [[2, 2]],
      name,
    )
  }
})

t.test('reads ahead stay within their limit, and an abandoned one gives up its room', async (t) => {
  const ahead = new ReadAhead(100)
  const [idle, busy] = [{}, {}]
  const batches = batchesOf(7, 8, 1)
  ahead.start(idle, 0, 60, async () => [])
  ahead.start(busy, 7, 60, async () => batches)
  t.equal(ahead.take(busy, 7), undefined)
  for (let read = 0; read < 1_000; read++) ahead.start(busy, 7, 60, async () => batches)
  t.equal(ahead.take(idle, 0), undefined)
  t.equal(ahead.take(busy, 6), undefined)
  t.equal(await ahead.take(busy, 7), batches)
})

t.test('a read ahead that fails is left to the reader', async (t) => {
  const ahead = new ReadAhead(100)
  ahead.start(t, 0, 1, () => Promise.reject(new Error('corrupt')))
  t.equal(await ahead.take(t, 0), undefined)
})

import { join } from 'node:path'
import type { Batch } from '@quorate/base'
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { memoryPartitionStorage, openPartitionStorage, type PartitionLog } from '../../src/index.ts'
import { cachedStorage } from '../../src/records/storage/cached-storage.ts'
import { ReadAhead } from '../../src/records/storage/read-ahead.ts'
import { batchOf, ok, RecordCluster, textsOf } from '../support/record-cluster.ts'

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
    for (const offset of [0, 1]) await log.read(offset, batchBytes).then(() => setImmediate())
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
  ahead.start(idle, 0, 60, () => new Promise(() => undefined))
  ahead.start(busy, 7, 60, async () => batches)
  await setImmediate()
  t.equal(ahead.find(busy, 7), undefined)
  for (let read = 0; read < 1_000; read++) ahead.start(busy, 7, 60, async () => batches)
  await setImmediate()
  t.equal(ahead.find(idle, 0), undefined)
  t.equal(ahead.find(busy, 6), undefined)
  t.equal(await ahead.find(busy, 7), batches)
})

t.test('a read ahead that fails is left to the reader', async (t) => {
  const ahead = new ReadAhead(100)
  ahead.start(t, 0, 1, () => Promise.reject(new Error('corrupt')))
  await setImmediate()
  t.equal(await ahead.find(t, 0), undefined)
})

t.test('few reads ahead run at once, and none begins once their batches exceed the limit', async (t) => {
  const ahead = new ReadAhead(3 * batchBytes)
  let [running, mostRunning, begun] = [0, 0, 0]
  const read = async () => {
    begun++
    mostRunning = Math.max(mostRunning, ++running)
    await setImmediate()
    running--
    return batchesOf(0, 1, 1)
  }
  for (let count = 0; count < 20; count++) t.ok(ahead.start({}, 0, 1, read))
  for (let turn = 0; turn < 20; turn++) await setImmediate()
  t.same([mostRunning, begun], [2, 4])
})

t.test('the rest of a read ahead is not served after a change', async (t) => {
  const stored = memoryPartitionStorage()
  const inner = await stored.open('t')
  await inner.write({ batches: batchesOf(0, 4, 1) })
  const [read, gate] = [inner.read.bind(inner), Promise.withResolvers<void>()]
  inner.read = async (from, maxBytes) => (await Promise.all([read(from, maxBytes), gate.promise]))[0]
  const log = await cachedStorage({ ...stored, open: async () => inner }, 1e6, stored).open('t')
  log.expectRead!(0, 4 * batchBytes)
  await setImmediate()
  const first = log.read(0, batchBytes, true)
  await log.replace(batchesOf(1, 2, 2))
  gate.resolve()
  await first
  t.equal((await log.read(1, batchBytes))[0]!.payload[0], 2)
})

t.test(
  'a consumer of many partitions finds most of its next response read, and little is read twice',
  async (t) => {
    const [partitionCount, batchCount] = [12, 4]
    const stored = memoryPartitionStorage()
    const open = stored.open.bind(stored)
    let readBatches = 0
    stored.open = async (name) => {
      const log = await open(name)
      const read = log.read.bind(log)
      log.read = (from, maxBytes) => read(from, maxBytes).then((all) => ((readBatches += all.length), all))
      return log
    }
    const storage = cachedStorage(stored, 20 * batchBytes, { [Symbol.asyncDispose]: async () => undefined })
    const cluster = await RecordCluster.begin(t, { storage })
    await cluster.startBroker(11)
    const topics = [{ name: 't', numPartitions: partitionCount, replicationFactor: 1 }]
    await cluster.clock.settle(cluster.execute.createTopics({ topics }))
    await cluster.clock.advance(300)
    const order = Array.from({ length: partitionCount }, (_, partitionId) => ({
      ...cluster.id,
      partitionId,
      fetchOffset: 0,
      maxBytes: 2 * batchBytes,
    }))
    const valueOf = (partitionId: number, offset: number) =>
      `${partitionId}/${offset}`.padEnd(batchBytes - 100)
    // The last ones push the others out of the cache of recent batches.
    for (let offset = 0; offset < batchCount + 2; offset++)
      for (const { topicId, partitionId } of order) {
        const batch = batchOf([valueOf(partitionId, offset)])
        ok(await cluster.clock.settle(cluster.replicas().append({ topicId, partitionId, batch, acks: 1 })))
      }
    readBatches = 0
    const wrong: string[] = []
    const ahead: number[] = []
    for (let fetched = 0; fetched < partitionCount * batchCount;) {
      const partitions = order.filter(({ fetchOffset }) => fetchOffset < batchCount)
      for (const one of partitions) one.maxBytes = Math.min(2, batchCount - one.fetchOffset) * batchBytes
      const results = await cluster.replicas().fetch({ partitions, maxBytes: 5 * batchBytes })
      for (const [index, one] of partitions.entries())
        for (const text of textsOf(ok(results[index]).batches)) {
          if (text !== `${one.fetchOffset}:${valueOf(one.partitionId, one.fetchOffset++)}`)
            wrong.push(text.trim())
          fetched++
          order.push(...order.splice(order.indexOf(one), 1))
        }
      await setImmediate()
      ahead.push(readBatches - fetched)
    }
    t.same(wrong, [])
    t.ok(Math.min(...ahead.slice(0, -2)) >= 4, `batches ahead: ${ahead.join()}`)
    t.ok(readBatches <= partitionCount * batchCount + 8, `${readBatches} batches read`)
  },
)

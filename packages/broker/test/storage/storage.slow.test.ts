// Virtual time.
import { join } from 'node:path'
import { type Batch, nextOffset } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { openStore } from '@quorate/store'
import t from 'tap'
import {
  memoryPartitionStorage,
  openBroker,
  openPartitionStorage,
  type PartitionLog,
} from '../../src/index.ts'
import { batchOf, ok, textsOf } from '../support/record-cluster.ts'

/** What the broker relies on. A batch that holds the start offset may be reported from either offset. */
async function describe(log: PartitionLog, from: number, timestampMs: number): Promise<unknown> {
  const { startOffset, endOffset, epochs, checkpoint } = log
  const batches = await log.read(from, 700)
  const found = await log.offsetForTimestamp(timestampMs)
  return {
    startOffset,
    endOffset,
    checkpoint: checkpoint && [...checkpoint],
    epochs: epochs.map((start) => [start.epoch, Math.max(start.startOffset, startOffset)]),
    batches: batches.map((batch) => [
      nextOffset(batch),
      batch.epoch,
      batch.timestampMs,
      Buffer.from(batch.payload),
    ]),
    found: found === undefined ? found : Math.max(found, startOffset),
  }
}

t.test('the disk and the memory storage agree after random changes and reopenings', async (t) => {
  const random = seededRandom(5)
  const options = { path: join(t.testdir(), 'partitions'), cacheBytes: 3_000 }
  let storage = await openPartitionStorage(options)
  let disk = await storage.open('t-0')
  const memory = await memoryPartitionStorage().open('t-0')
  const batchAt = (baseOffset: number, count: number, epoch: number): Batch => {
    const payload = Buffer.alloc(1 + random.upTo(300), random.upTo(256))
    return { baseOffset, count, epoch, timestampMs: random.upTo(1_000), attributes: 0, payload }
  }
  const nextChange = async (): Promise<(log: PartitionLog) => Promise<void>> => {
    const { startOffset, endOffset } = memory
    const offset = startOffset + random.upTo(endOffset - startOffset)
    const [first, second] = await memory.read(offset, Infinity)
    const checkpoint = Uint8Array.of(random.upTo(256))
    const kind = random.upTo(16)
    if (kind === 0) return (log) => log.reset(Math.max(0, offset - 2), checkpoint)
    if (kind < 3 && first && first.baseOffset > startOffset)
      return (log) => log.write({ truncateTo: first.baseOffset, checkpoint })
    if (kind < 5 && offset > startOffset) return (log) => log.setStartOffset(offset)
    if (kind < 8 && first && first.epoch === second?.epoch) {
      const merged = batchAt(first.baseOffset, nextOffset(second) - first.baseOffset, first.epoch)
      return (log) => log.replace([merged])
    }
    const appended = batchAt(
      endOffset,
      1 + random.upTo(4),
      (memory.epochs.at(-1)?.epoch ?? 0) + Number(random.chance(0.2)),
    )
    return (log) => log.write({ batches: [appended] })
  }
  for (let step = 1; step <= 300; step++) {
    const change = await nextChange()
    await Promise.all([change(disk), change(memory)])
    if (step % 100 === 0) {
      await storage.close()
      storage = await openPartitionStorage(options)
      disk = await storage.open('t-0')
    }
    const probe = [
      memory.startOffset + random.upTo(memory.endOffset - memory.startOffset),
      random.upTo(1_100),
    ] as const
    if (!t.same(await describe(disk, ...probe), await describe(memory, ...probe), `step ${step}`)) break
  }
  await t.rejects(openPartitionStorage(options), { code: 'LOG_LOCKED' })
  await disk.close()
  await storage.delete('t-0')
  t.same(await storage.names(), [])
  await storage.close()
})

t.test(
  'records and producers survive a restart on disk, and a full disk still serves and deletes',
  async (t) => {
    const directory = t.testdir()
    await using store = await openStore(controller, { path: join(directory, 'metadata') })
    await store.execute.beginCluster({ clusterId: 'shop' })
    const start = async (freeBytes: number) => {
      const storage = await openPartitionStorage({
        path: join(directory, 'partitions'),
        diskSpace: { freeBytes: async () => freeBytes },
      })
      const replication = { storage, connect: (): never => t.fail('there is no other broker') as never }
      const endPoints = [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }]
      const broker = await openBroker({ store, id: 1, endPoints, logDirs: ['directory'], replication })
      await broker.ready()
      return {
        replicas: broker.replicas!,
        stop: () => broker.close({ controlled: false }).then(() => storage.close()),
      }
    }
    const batch = (baseSequence: number): Buffer =>
      batchOf(['a', 'b'], { producerId: 7, producerEpoch: 0, baseSequence })

    const first = await start(1e12)
    const led = new Promise<string>((resolve) => {
      first.replicas.watchLeadership('t', ({ topicId }) => resolve(topicId))
    })
    await store.execute.createTopics({ topics: [{ name: 't', numPartitions: 1, replicationFactor: 1 }] })
    const id = { topicId: await led, partitionId: 0 }
    for (const sequence of [0, 2])
      ok(await first.replicas.append({ ...id, acks: -1, batch: batch(sequence) }))
    await first.stop()

    const { replicas, stop } = await start(0)
    t.match(await replicas.append({ ...id, acks: -1, batch: batch(2) }), { baseOffset: 2 })
    t.match(await replicas.append({ ...id, acks: -1, batch: batch(4) }), { error: 'KAFKA_STORAGE_ERROR' })
    t.same(await replicas.deleteRecords({ ...id, offset: 2 }), { lowWatermark: 2 })
    const [fetched] = await replicas.fetch({
      partitions: [{ ...id, fetchOffset: 2, maxBytes: 1e6 }],
      maxBytes: 1e6,
    })
    t.same(textsOf(ok(fetched).batches), ['2:a', '3:b'])
    await stop()
  },
)

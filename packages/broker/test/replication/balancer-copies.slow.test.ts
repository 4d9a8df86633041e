import { type Clock, sleep } from '@quorate/base'
import { ConfigOperation, ConfigResource, type ControllerSettings } from '@quorate/controller'
import { rooms } from '@quorate/controller/internal'
import t, { type Test } from 'tap'
import {
  type BrokerOptions,
  memoryPartitionStorage,
  openBroker,
  type PartitionLog,
  type PartitionStorage,
} from '../../src/index.ts'
import { BalancerCopies } from '../../src/records/replication/balancer-copies.ts'
import { CopyRoom } from '../../src/records/failures/copy-room.ts'
import { AnswerKind } from '../../src/records/replication/replica-fetch-api.ts'
import { StorageFaults } from '../support/faults.ts'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

const record = 'x'.repeat(10_000)

/** The topic has 300 KB on the brokers 11 and 12. Broker 13 has this storage. */
async function filled(t: Test, storage: PartitionStorage, balancer: ControllerSettings['balancer'] = true) {
  const cluster = await RecordCluster.begin(t, { replicaLagTimeMaxMs: 30_000 }, 9_000, { balancer })
  cluster.storages.set(13, storage)
  for (const id of [11, 12, 13]) await cluster.startBroker(id)
  const assignments = [{ partitionIndex: 0, brokerIds: [11, 12] }]
  await cluster.clock.settle(cluster.execute.createTopics({ topics: [{ name: 't', assignments }] }))
  await cluster.clock.advance(100)
  for (let count = 0; count < 30; count++) ok(await cluster.append([record]))
  return cluster
}

async function drain(cluster: RecordCluster, ms: number, drained = true): Promise<void> {
  await cluster.clock.settle(cluster.execute.alterBrokerDrain({ brokerId: 12, drained }))
  await cluster.clock.advance(ms)
}

/** A storage whose disk has this much room at first, beside what other programs and the reserve take. */
function sharedDisk(disk: { roomBytes: number }): PartitionStorage {
  const storage = memoryPartitionStorage({ maxBytes: 1e9 })
  const space: PartitionStorage['space'] = async () => {
    const roomBytes = disk.roomBytes - (1e9 - (await storage.space!()).freeBytes)
    return { totalBytes: 1e9, freeBytes: roomBytes + 64e6, roomBytes, isFull: false }
  }
  return { ...storage, space }
}

const copied = (cluster: RecordCluster): number => cluster.status(13)?.sizeBytes ?? 0

t.test('a copy pauses with a tenth free, holds up no producer, and resumes when there is room', async (t) => {
  const disk = { roomBytes: 200_000 }
  const cluster = await filled(t, sharedDisk(disk))
  await drain(cluster, 25_000)
  t.ok(copied(cluster) >= 180_000 && copied(cluster) < 191_000, `${copied(cluster)} bytes, from one response`)
  t.match(cluster.replicas(13).health(), { isDiskFull: false, stalledReplicas: 1, stallReason: /a tenth/ })
  t.match(await cluster.clock.settle(cluster.execute.describeBalancer()), {
    state: 'stalled',
    message: 'broker 13, whose disk has less than a tenth free',
  })
  ok(await cluster.append(['a'], { timeoutMs: 100 }))
  disk.roomBytes = 400_000
  await cluster.clock.advance(4_000)
  t.same([cluster.partition.replicas, rooms.keys(cluster.image)], [[11, 13], []])
})

t.test('a small copy fits a disk that is always nearly full', async (t) => {
  const cluster = await filled(t, sharedDisk({ roomBytes: 10_900_000 }))
  const topics = [{ name: 't', count: 2, assignments: [{ brokerIds: [11, 13] }] }]
  await cluster.clock.settle(cluster.execute.createPartitions({ topics }))
  await cluster.clock.advance(100)
  for (let count = 0; count < 20; count++) ok(await cluster.append([record.repeat(50)], { partitionId: 1 }))
  await cluster.clock.advance(3_000)
  await drain(cluster, 3_000)
  t.same(new Set(cluster.partition.replicas), new Set([11, 13]))
})

t.test('copies take at most half of the free space of a disk that is nearly full', async (t) => {
  const room = new CopyRoom()
  room.counted(10_200)
  room.measuring()({ totalBytes: 11_000, freeBytes: 800, isFull: false })
  t.equal(room.room?.spareBytes, 400)
  room.admitted(400)
  room.written(400)
  room.measuring()({ totalBytes: 11_000, freeBytes: 400, isFull: false })
  t.equal(room.room?.spareBytes, 0)
  room.measuring()({ totalBytes: 11_000, freeBytes: 800, isFull: false })
  t.equal(
    room.room?.spareBytes,
    400,
    'a copy that was deleted, or for which the disk has grown, takes nothing',
  )
})

t.test('a paused copy is cancelled when the replica that it replaces may stay', async (t) => {
  const cluster = await filled(t, memoryPartitionStorage({ maxBytes: 200_000 }))
  await drain(cluster, 3_000)
  await drain(cluster, 3_000, false)
  t.same(
    [cluster.partition.replicas, cluster.partition.isr, await cluster.logsOf(13)],
    [[11, 12], [11, 12], []],
  )
  t.same(rooms.keys(cluster.image), [], 'the broker is a target again')
})

t.test('of two copies that do not both fit, one ends', async (t) => {
  const storage = memoryPartitionStorage({ maxBytes: 450_000 })
  const cluster = await filled(t, storage, { throttleBytesPerSecond: 200_000 })
  const topics = [{ name: 't', count: 2, assignments: [{ brokerIds: [11, 12] }] }]
  await cluster.clock.settle(cluster.execute.createPartitions({ topics }))
  await cluster.clock.advance(100)
  for (let count = 0; count < 30; count++) ok(await cluster.append([record], { partitionId: 1 }))
  await drain(cluster, 6_000)
  t.equal([...cluster.image.partitions].filter(({ isr }) => isr.includes(13)).length, 1)
})

t.test('a paused copy resumes when the partition falls below its minimum', async (t) => {
  const cluster = await filled(t, memoryPartitionStorage({ maxBytes: 315_000 }))
  await cluster.configure({ 'min.insync.replicas': 2 })
  await drain(cluster, 3_000)
  t.same(cluster.partition.isr, [11, 12])
  await cluster.stop(12)
  await cluster.clock.advance(3_000)
  ok(await cluster.append(['a']))
})

t.test(
  'an answer is applied without room if its high watermark shows that producers await the copy',
  async (t) => {
    const room = new CopyRoom()
    room.measuring()({ freeBytes: 0, isFull: false })
    const copies = new BalancerCopies({ room } as never)
    const partition = { isr: [11], replicas: [11, 13] }
    const replica = {
      isBalancerCopy: true,
      partition,
      config: { minInsyncReplicas: 1 },
      log: { startOffset: 0, endOffset: 5 },
    } as never
    const answer = { kind: AnswerKind.records, fetchOffset: 5, records: batchOf(['a']) }
    const outcomeAt = (highWatermark: number) =>
      copies.admit(replica, { ...answer, highWatermark } as never, async () => true)
    t.same([await outcomeAt(5), await outcomeAt(6)], [true, 'paused'])
  },
)

t.test("an operator's move, and a storage that reports no space, are not paused", async (t) => {
  const unmeasured = memoryPartitionStorage({ maxBytes: 315_000 })
  delete unmeasured.space
  const first = await filled(t, unmeasured)
  await drain(first, 2_000)
  t.same(first.partition.replicas, [11, 13])
  const second = await filled(t, memoryPartitionStorage({ maxBytes: 315_000 }))
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [11, 13] }] }]
  await second.clock.settle(second.execute.alterPartitionReassignments({ topics }))
  await second.clock.advance(2_000)
  t.same(second.partition.replicas, [11, 13])
})

t.test(
  "the throttle outlasts a replacement of the topic's configs, and an operator's rate wins",
  async (t) => {
    const cluster = await filled(t, memoryPartitionStorage(), { throttleBytesPerSecond: 10_000 })
    await drain(cluster, 1_000)
    const configs = [{ name: 'retention.ms', value: '-1' }]
    const resources = [{ resourceType: ConfigResource.topic, resourceName: 't', configs }]
    await cluster.clock.settle(cluster.execute.legacyAlterConfigs({ resources }))
    await cluster.clock.advance(9_000)
    t.ok(copied(cluster) > 50_000 && copied(cluster) < 125_000, `${copied(cluster)} bytes in 10 s`)
    const rates = ['leader', 'follower'].map((side) => ({
      name: `${side}.replication.throttled.rate`,
      configOperation: ConfigOperation.set,
      value: '-1',
    }))
    const all = { resourceType: ConfigResource.broker, resourceName: '', configs: rates }
    await cluster.clock.settle(cluster.execute.incrementalAlterConfigs({ resources: [all] }))
    await cluster.clock.advance(2_000)
    t.same(cluster.partition.replicas, [11, 13])
  },
)

t.test(
  'a broker that has refused writes for a moment, with room to spare, is filled afterwards',
  async (t) => {
    const storage = memoryPartitionStorage()
    const faults = new StorageFaults(storage)
    const cluster = await filled(t, storage, { throttleBytesPerSecond: 100_000 })
    await drain(cluster, 1_500)
    faults.refusal = Object.assign(new Error('too many open files'), { code: 'LOG_DISK_FULL' })
    await cluster.startBroker(14)
    await cluster.until(() => cluster.partition.replicas.includes(14))
    faults.refusal = undefined
    const assignments = [0, 1, 2].map((partitionIndex) => ({ partitionIndex, brokerIds: [11, 14] }))
    await cluster.clock.settle(cluster.execute.createTopics({ topics: [{ name: 'u', assignments }] }))
    await cluster.clock.advance(15_000)
    t.equal([...cluster.image.partitions].filter(({ isr }) => isr.includes(13)).length, 2)
    t.match(await cluster.clock.settle(cluster.execute.describeBalancer()), { state: 'idle', message: null })
  },
)

t.test('a broker that may not report is quiet, until one of its copies lacks room', async (t) => {
  const disk = { roomBytes: 1e6 }
  const cluster = await filled(t, sharedDisk(disk), { throttleBytesPerSecond: 50_000 })
  let calls = 0
  const reportBalancerCopies = async (): Promise<never> => {
    calls += 1
    throw Object.assign(new Error('denied'), { code: 'STORE_NOT_AUTHORIZED' })
  }
  const open = (options: BrokerOptions) => {
    const execute = { ...options.store.execute, reportBalancerCopies }
    const get = (store: BrokerOptions['store'], key: keyof BrokerOptions['store']): unknown =>
      key === 'execute' ? execute : typeof store[key] === 'function' ? store[key].bind(store) : store[key]
    return openBroker({ ...options, store: new Proxy(options.store, { get }) })
  }
  const start = cluster.start.bind(cluster)
  cluster.start = (id, options) => start(id, { ...options, open })
  await cluster.stop(13)
  await cluster.startBroker(13)
  await cluster.clock.advance(3_000)
  t.equal(calls, 0, 'an idle broker does not call')
  await drain(cluster, 3_000)
  t.same([calls, cluster.warned], [1, []], 'it does not repeat a denied report each second')
  disk.roomBytes = copied(cluster)
  await cluster.clock.advance(3_000)
  t.match(cluster.warned.join(), /allow reportBalancerCopies/)
  disk.roomBytes = 1e6
  await cluster.until(() => cluster.partition.isr.includes(13))
  await cluster.clock.advance(2_000)
  calls = 0
  await cluster.clock.advance(3_000)
  t.equal(calls, 0, 'nor does it after its copies')
})

t.test('without a balancer, an idle broker does not keep reading the sizes of its logs', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(['a']))
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  let reads = 0
  Object.defineProperty(log, 'sizeBytes', { get: () => ++reads })
  await cluster.clock.advance(5_000)
  t.ok(reads <= 1, `${reads} reads, of which the retention makes one`)
})

/** Like a database, its logs throw once they are closed. A rename takes two seconds. */
function strictStorage(clock: () => Clock, storage = memoryPartitionStorage()): PartitionStorage {
  const open: PartitionStorage['open'] = async (name) => {
    let isClosed = false
    const get = (log: PartitionLog, key: keyof PartitionLog): unknown => {
      if (isClosed) throw new Error(`${key} of a closed log`)
      isClosed = key === 'close'
      return typeof log[key] === 'function' ? log[key].bind(log) : log[key]
    }
    return new Proxy(await storage.open(name), { get })
  }
  const rename: PartitionStorage['rename'] = (from, to) =>
    sleep(clock(), 2_000).then(() => storage.rename!(from, to))
  return { ...storage, open, rename }
}

t.test('a copy continues without reading the closed log of another one', async (t) => {
  const storage = strictStorage(() => cluster.clock)
  const cluster: RecordCluster = await filled(t, storage, { throttleBytesPerSecond: 100_000 })
  const assignments = [{ partitionIndex: 0, brokerIds: [11, 12] }]
  const { topics } = await cluster.clock.settle(
    cluster.execute.createTopics({ topics: [{ name: 'u', assignments }] }),
  )
  await cluster.clock.advance(100)
  const { topicId } = topics[0] as { topicId: string }
  for (let count = 0; count < 30; count++) ok(await cluster.append([record], { topicId }))
  await drain(cluster, 2_600)
  const [first] = await storage.names()
  const name = first!.startsWith(topicId) ? 'u' : 't'
  await cluster.clock.settle(cluster.execute.deleteTopics({ topics: [{ name }] }))
  await cluster.clock.advance(5_000)
  t.same(
    Array.from(cluster.image.partitions, ({ isr }) => isr.toSorted((a, b) => a - b)),
    [[11, 13]],
  )
})

t.test('a damaged log is not counted while it is set aside', async (t) => {
  const disk = memoryPartitionStorage()
  const faults = new StorageFaults(disk)
  const storage = strictStorage(() => cluster.clock, disk)
  const cluster: RecordCluster = await filled(t, storage)
  await drain(cluster, 2_000)
  await faults.damage(`${cluster.id.topicId}-0`, 'write')
  await cluster.append(['a'])
  await cluster.clock.advance(8_000)
  t.same([cluster.broker(13).state, cluster.status(13)?.logEndOffset], ['running', 31])
})

t.test(
  'an elastic file system with exabytes free has no room to report, which must be a safe integer',
  (t) => {
    const copies = new CopyRoom()
    copies.measuring()({ freeBytes: 2 ** 63, isFull: false })
    t.equal(copies.room, undefined)
    t.end()
  },
)

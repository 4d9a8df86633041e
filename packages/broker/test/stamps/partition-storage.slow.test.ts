import { disksOf, emptyOf, waitingOf } from '@quorate/controller/internal'
import t, { type Test } from 'tap'
import { memoryPartitionStorage, type PartitionStorage } from '../../src/index.ts'
import { decodeOwner, encodeOwner, type Owner } from '../../src/records/storage/owner-record.ts'
import { emptyVolume, ok, RecordCluster } from '../support/record-cluster.ts'

const ids = [11, 12, 13]
const sessionTimeoutMs = 2_000
const records = ['0:a', '1:b']

async function copyOf(storage: PartitionStorage): Promise<PartitionStorage> {
  const copy = emptyVolume()
  for (const name of await storage.names()) {
    const log = await storage.open(name)
    const { checkpoint } = log
    const batches = await log.read(0, Infinity)
    await (await copy.open(name)).write({ batches, ...(checkpoint && { checkpoint }) })
  }
  return copy
}

/** The record as release 0.13 writes it. Empty stamps take nine bytes. */
function withoutStamps(owner: Owner): Uint8Array {
  return encodeOwner({ ...owner, history: { id: '', isCopy: false, stamps: [] } }).subarray(0, -9)
}

/** Has the records `a` and `b`, and copies of the running brokers' storage from between them. */
async function written(t: Test, replicas = ids) {
  const cluster = await RecordCluster.create(t, replicas, { 'min.insync.replicas': 2 }, {}, sessionTimeoutMs)
  ok(await cluster.append(['a']))
  const copies = new Map<number, PartitionStorage>()
  for (const id of replicas) copies.set(id, await copyOf(cluster.storages.get(id)!))
  ok(await cluster.append(['b']))
  return {
    cluster,
    copies,
    /** The first replica stops last. */
    async stopAll() {
      for (const id of replicas.toReversed()) await cluster.stop(id)
      return new Map(cluster.storages)
    },
    async crashAll() {
      for (const id of replicas) cluster.network.kill(`broker-${id}`)
      for (const id of replicas) await cluster.kill(id)
      await cluster.clock.advance(2 * sessionTimeoutMs)
    },
    async startAll() {
      for (const id of replicas) await cluster.startBroker(id)
    },
    async restartOn(id: number, storage: PartitionStorage | undefined) {
      await cluster.stop(id)
      cluster.storages.set(id, storage ?? emptyVolume())
      await cluster.startBroker(id)
    },
    async waiting() {
      await cluster.clock.advance(5 * sessionTimeoutMs)
      return cluster.partition.leader === -1 ? waitingOf(cluster.image, cluster.partition).message : 'led'
    },
    async healed() {
      await cluster.untilIsr(...replicas)
      return Promise.all(replicas.map((id) => cluster.stored(id)))
    },
    outdated: () => cluster.warned.filter((message) => message.includes('older copy')).length,
    electUncleanly: () =>
      cluster.clock.settle(cluster.execute.electLeaders({ election: 'unclean', topicPartitions: null })),
  }
}

for (const end of ['stopAll', 'crashAll'] as const)
  t.test(`a broker that starts first on a copy of its storage loses no record: ${end}`, async (t) => {
    const world = await written(t)
    const { cluster, copies } = world
    if (end === 'crashAll') await cluster.clock.advance(sessionTimeoutMs + 100)
    await world[end]()
    cluster.storages.set(11, copies.get(11)!)
    await cluster.startBroker(11)
    t.match(await world.waiting(), /^waiting for broker/)
    for (const id of [13, 12]) await cluster.startBroker(id)
    t.same(await world.healed(), [records, records, records])
    t.equal(world.outdated(), 1)
  })

t.test('storage that is copied after its broker has stopped is complete', async (t) => {
  const world = await written(t, [11])
  const storages = await world.stopAll()
  world.cluster.storages.set(11, await copyOf(storages.get(11)!))
  await world.startAll()
  t.same([await world.healed(), world.outdated()], [[records], 0])
})

for (const replicas of [[11], ids])
  for (const disk of ['another disk', 'an older copy of its disk'])
    t.test(`with ${replicas.length} replicas, each on ${disk}, a partition waits for a volume`, async (t) => {
      const world = await written(t, replicas)
      const { cluster, copies } = world
      const volumes = await world.stopAll()
      for (const id of replicas)
        cluster.storages.set(id, disk === 'another disk' ? emptyVolume() : copies.get(id)!)
      await world.startAll()
      t.match(await world.waiting(), new RegExp(`broker 11 has started on ${disk}.*; start .* on the disk`))
      await world.restartOn(11, undefined)
      t.match(await world.waiting(), /^waiting for broker/, 'also after another start without it')
      await world.restartOn(11, volumes.get(11))
      t.same(
        await world.healed(),
        replicas.map(() => records),
      )
    })

t.test('an unclean election prefers an older copy to new storage', async (t) => {
  const world = await written(t)
  await world.stopAll()
  world.cluster.storages.clear()
  world.cluster.storages.set(13, world.copies.get(13)!)
  await world.startAll()
  t.match(await world.waiting(), /unclean.* keeps only the data of broker 13$/)
  await world.electUncleanly()
  t.same(await world.healed(), [['0:a'], ['0:a'], ['0:a']])
})

t.test('a volume that returns after an unclean election does not replace the newer records', async (t) => {
  const world = await written(t)
  const volumes = await world.stopAll()
  world.cluster.storages.clear()
  await world.startAll()
  await world.electUncleanly()
  await world.healed()
  ok(await world.cluster.append(['c']))
  await world.stopAll()
  world.cluster.storages.set(11, volumes.get(11)!)
  await world.startAll()
  t.same(await world.healed(), [['0:c'], ['0:c'], ['0:c']])
})

t.test('a first start on new storage, and the replacement of one disk, need no operator', async (t) => {
  const world = await written(t)
  await world.restartOn(11, undefined)
  t.same([await world.healed(), world.outdated()], [[records, records, records], 0])
})

t.test('a stamp that fails delays no record, and marks no disk as old', async (t) => {
  const world = await written(t)
  const { cluster } = world
  await cluster.faults(11).damage('owner', 'write')
  await cluster.clock.advance(3 * sessionTimeoutMs)
  ok(await cluster.append(['c']))
  t.equal(cluster.warned.filter((message) => message.startsWith('cannot stamp the disk')).length, 1)
  await world.crashAll()
  cluster.faults(11).salvage()
  await world.startAll()
  t.same([(await world.healed())[0], world.outdated()], [[...records, '2:c'], 0])
})

t.test(
  'storage that release 0.13 has used meanwhile, and that so lacks its stamps, is complete',
  async (t) => {
    const world = await written(t, [11])
    const { cluster } = world
    await world.stopAll()
    const { features, logDirs, brokerEpoch } = cluster.image.brokers.get(11)!
    const identity = { brokerId: 11, clusterId: 'shop', incarnationId: 'earlier' }
    const process = { ...identity, listeners: [], features, logDirs, previousBrokerEpoch: brokerEpoch }
    await cluster.clock.settle(cluster.execute.registerBroker({ ...process, hasLockedLogDirs: true }))
    const log = await cluster.storages.get(11)!.open('owner')
    const owner = { ...decodeOwner(log.checkpoint!), incarnationIds: ['earlier'] }
    await log.write({ checkpoint: withoutStamps(owner) })
    await world.startAll()
    t.same([await world.healed(), world.outdated()], [[records], 0])
  },
)

t.test('a replica on new storage stays empty after the logs have been compared', async (t) => {
  const world = await written(t)
  const { cluster } = world
  const volumes = await world.stopAll()
  cluster.storages.clear()
  await world.startAll()
  cluster.separate(11)
  await world.restartOn(12, volumes.get(12))
  await cluster.untilIsr(12, 13)
  t.same(
    emptyOf(cluster.image, cluster.partition).map(({ brokerId }) => brokerId),
    [11],
  )
})

t.test('an unclean election prefers an older copy to a replica that is being added', async (t) => {
  const world = await written(t, [11])
  const { cluster } = world
  await cluster.startBroker(12)
  await world.restartOn(11, world.copies.get(11))
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [12] }] }]
  await cluster.clock.settle(cluster.execute.alterPartitionReassignments({ topics }))
  t.match(await world.waiting(), /keeps only the data of broker 11$/)
  await world.electUncleanly()
  await cluster.untilIsr(12)
  t.same(await cluster.consume(), ['0:a'])
})

for (const replicas of [[11], ids])
  t.test(
    `${replicas.length} unregistered brokers that start on new storage wait for their volumes`,
    async (t) => {
      const world = await written(t, replicas)
      const { cluster } = world
      const volumes = await world.stopAll()
      for (const brokerId of replicas)
        await cluster.clock.settle(cluster.execute.unregisterBroker({ brokerId }))
      cluster.storages.clear()
      await world.startAll()
      t.match(await world.waiting(), /^waiting for broker/)
      await world.restartOn(11, volumes.get(11))
      t.same(
        await world.healed(),
        replicas.map(() => records),
      )
    },
  )

t.test(
  'no partition waits for storage in memory, and such storage does not end the wait for a volume',
  async (t) => {
    const world = await written(t, [11])
    const volume = world.cluster.storages.get(11)
    for (let starts = 0; starts < 2; starts++) await world.restartOn(11, memoryPartitionStorage())
    t.match(await world.waiting(), /^waiting for broker 11/)
    await world.restartOn(11, volume)
    t.same(await world.healed(), [records])
    await world.restartOn(11, memoryPartitionStorage())
    await world.electUncleanly()
    for (const next of [memoryPartitionStorage(), emptyVolume()]) {
      await world.restartOn(11, next)
      t.same(await world.healed(), [[]])
    }
  },
)

t.test('storage whose stamps an interrupted start of release 0.13 has dropped is complete', async (t) => {
  const world = await written(t, [11])
  const { cluster } = world
  await world.stopAll()
  const log = await cluster.storages.get(11)!.open('owner')
  const owner = decodeOwner(log.checkpoint!)
  await log.write({
    checkpoint: withoutStamps({ ...owner, incarnationIds: [...owner.incarnationIds, 'earlier'] }),
  })
  await world.startAll()
  t.same([await world.healed(), world.outdated()], [[records], 0])
  t.equal(disksOf(cluster.image, 11).length, 1)
})

t.test('no partition waits for storage in memory if its successor was claimed twice', async (t) => {
  const world = await written(t, [11])
  const { cluster } = world
  await world.restartOn(11, memoryPartitionStorage())
  await world.electUncleanly()
  await world.stopAll()
  const storage = memoryPartitionStorage()
  const history = { id: 'memory-next', isCopy: false, stamps: [{ incarnationId: 'unregistered', count: 0 }] }
  const owner = { clusterId: 'shop', brokerId: 11, incarnationIds: ['unregistered'], history }
  await (await storage.open('owner')).write({ checkpoint: encodeOwner(owner) })
  cluster.storages.set(11, storage)
  await world.startAll()
  t.equal(await world.waiting(), 'led')
})

t.test('a move completes onto a broker that has got new storage meanwhile', async (t) => {
  const { cluster } = await written(t, [11])
  await cluster.startBroker(12)
  await cluster.stop(12)
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [12] }] }]
  await cluster.clock.settle(cluster.execute.alterPartitionReassignments({ topics }))
  cluster.storages.delete(12)
  await cluster.startBroker(12)
  await cluster.untilLeader(12)
  t.same(await cluster.consume(), records)
})

// After `commandTimeoutMs`, a committed command resolves although the caller's image lacks its records.
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { type BrokerOptions, type LocalChanges, openBroker } from '../../src/index.ts'
import { Counters } from '../shards/counters.ts'
import { openOwnData } from '../shards/own-data.ts'
import type { TestCluster } from '../support/cluster.ts'
import { openCluster } from '../support/open-cluster.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'

/** Stalls the metadata disks of all three brokers for `ms`, from the moment that broker 11 has a new registration. */
async function stallAtRegistration(cluster: TestCluster, ms: number) {
  const { brokerEpoch } = cluster.image.brokers.get(11)!
  while (cluster.process(11).store.offset < cluster.process(1).store.offset) await cluster.clock.advance(1)
  const releases = [11, 12, 13].map((id) => cluster.stallDisk(id))
  await cluster.until(() => cluster.image.brokers.get(11)!.brokerEpoch > brokerEpoch)
  await cluster.clock.advance(ms)
  for (const release of releases) release()
}

for (const ms of [6_000, 20_000])
  t.test(
    `a leader that restarts empty truncates no follower while the images lag for ${ms} ms`,
    async (t) => {
      const cluster = await RecordCluster.create(t, [11, 12, 13], { 'min.insync.replicas': 2 })
      for (const record of 'abc') ok(await cluster.append([record]))
      await cluster.kill(11)
      cluster.storages.delete(11)
      await cluster.launchBroker(11)
      await stallAtRegistration(cluster, ms)
      await cluster.untilIsr(11, 12, 13)
      await cluster.until(() => cluster.brokers.every(({ serving }) => serving))
      t.same(await cluster.consume(0), ['0:a', '1:b', '2:c'])
    },
  )

t.test('a restarted broker does not publish the leaderships of the previous process', async (t) => {
  const { cluster } = await openOwnData(t)
  await cluster.kill(11)
  const calls: number[] = []
  const publish = ({ leaders }: LocalChanges) => void calls.push(leaders.length)
  await cluster.start(11, { logger: silentLogger, publishers: [{ name: 'roles', publish }] })
  await stallAtRegistration(cluster, 6_000)
  t.same(calls, [])
  await cluster.until(() => cluster.broker(11).serving)
})

t.test('a suspension resolves only when the image has it', async (t) => {
  const system = await Counters.open([11, 12, 13], [[11, 12, 13]], { sessionTimeoutMs: 30_000 })
  const { cluster } = system
  t.teardown(() => cluster.close())
  await cluster.clock.settle(system.increment(11, 'a'))
  const [shard] = system.partitions
  const releases = [11, 12].map((id) => cluster.stallDisk(id))
  const isrs: (readonly number[])[] = []
  const replaced = cluster
    .broker(12)
    .suspend(shard!, { hasLostData: true })
    .then(() => {
      isrs.push(cluster.broker(12).partitions.get(shard!.topicId, 0)!.isr)
      system.disks.get(12)!.counters.clear()
      cluster.broker(12).resume(shard!)
    })
  await cluster.clock.advance(10_000)
  for (const release of releases) release()
  await cluster.clock.settle(replaced)
  t.same(isrs, [[11, 13]])
  await cluster.until(() => system.isHealed)
  t.equal(system.valueOn(12), 'a')
})

t.test('an unfenced broker does not serve by an image from before its fencing', async (t) => {
  const open = (options: BrokerOptions) => openBroker({ ...options, logger: silentLogger })
  const cluster = await RecordCluster.begin(t, {}, 20_000)
  for (const id of [11, 12]) await cluster.start(id, { open })
  await cluster.until(() => cluster.brokers.every(({ serving }) => serving))
  const assignments = [{ partitionIndex: 0, brokerIds: [11, 12] }]
  await cluster.clock.settle(cluster.execute.createTopics({ topics: [{ name: 't', assignments }] }))
  await cluster.clock.advance(100)
  cluster.cutOff(11)
  await cluster.untilLeader(12)
  const release = cluster.stallDisk(11)
  cluster.network.heal()
  const isFenced = () => cluster.image.brokers.get(11)!.fenced
  await cluster.until(() => !isFenced())
  await cluster.until(() => isFenced() || cluster.broker(11).serving)
  t.same([cluster.broker(11).serving, isFenced()], [false, true], 'it is fenced again instead')
  release()
  await cluster.until(() => cluster.broker(11).serving)
  t.equal(cluster.broker(11).partitions.get(cluster.id.topicId, 0)!.role, 'follower')
})

t.test('a broker that loses the controller just after its unfencing does not ask to be fenced', async (t) => {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  const cluster = await RecordCluster.begin(t, {}, 20_000)
  await cluster.start(11, { open: (options: BrokerOptions) => openBroker({ ...options, logger }) })
  await cluster.until(() => cluster.broker(11).serving)
  cluster.cutOff(11)
  await cluster.until(() => cluster.image.brokers.get(11)!.fenced)
  const { store } = cluster.process(11)
  const barrier = store.barrier.bind(store)
  let barriers = 0
  store.barrier = (options) => {
    if (barriers++ === 0) cluster.cutOff(11)
    return barrier(options)
  }
  cluster.network.heal()
  await cluster.until(() => barriers > 0)
  await cluster.clock.advance(90_000)
  t.equal(cluster.broker(11).serving, false)
  cluster.network.heal()
  await cluster.until(() => cluster.broker(11).serving)
  t.same(
    warnings.filter((message) => message.includes('gives up its leaderships')),
    [],
  )
})

t.test(
  'with a current image, a start and a suspension take only the barrier before the registration',
  async (t) => {
    const { cluster, clock, ready } = await openCluster(t)
    const barriers = t.capture(cluster.store, 'barrier', cluster.store.barrier.bind(cluster.store))
    const broker = await ready({ isCaughtUp: () => true })
    await cluster.create('orders', [1])
    await clock.settle(broker.suspend(cluster.partition('orders')))
    t.equal(barriers().length, 1)

    // A channel's barrier may wait for the publishers, which may wait for the suspension.
    await clock.settle(broker.close())
    const restarted = await ready({ isCaughtUp: () => true, publishers: [] })
    barriers()
    await clock.settle(restarted.suspend(cluster.partition('orders')))
    t.equal(barriers().length, 0)
  },
)

// Under the default settings, a leader that had lost its followers acknowledged writes that only its own disk held.
import t from 'tap'
import { Counters } from '../shards/counters.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'

const brokers = [11, 12, 13]

for (const count of [2, 3]) {
  const ids = brokers.slice(0, count)

  t.test(`a partition with ${count} replicas takes writes while two are in sync`, async (t) => {
    const cluster = await RecordCluster.create(t, ids)
    if (count === 3) await cluster.stop(13)
    await cluster.untilIsr(11, 12)
    ok(await cluster.append(['a']))
    await cluster.stop(12)
    await cluster.untilIsr(11)
    t.match(await cluster.append(['b']), { error: 'NOT_ENOUGH_REPLICAS' })
    await cluster.startBroker(12)
    await cluster.untilIsr(11, 12)
    ok(await cluster.append(['c']))
    t.same(await cluster.stored(12), ['0:a', '1:c'])
  })

  t.test(`a shard with ${count} replicas takes writes while two are in sync`, async (t) => {
    const system = await Counters.open(ids, [ids], {}, 'unset')
    const { cluster } = system
    t.teardown(() => cluster.close())
    if (count === 3) await system.stop(13)
    await cluster.clock.settle(system.increment(11, 'a'))
    await system.stop(12)
    await cluster.clock.advance(1_000)
    await t.rejects(cluster.clock.settle(system.increment(11, 'b')), { code: 'BROKER_NOT_ENOUGH_REPLICAS' })
    await system.start(12)
    await cluster.until(() => system.partitions[0]!.isr.length === 2)
    await cluster.clock.advance(300)
    await cluster.clock.settle(system.increment(11, 'c'))
    t.equal(system.valueOn(12), 'ac')
  })
}

t.test('a partition with two replicas continues on one after its minimum is set to 1', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  ok(await cluster.append(['a']))
  await cluster.stop(12)
  await cluster.untilIsr(11)
  await cluster.configure({ 'min.insync.replicas': 1 })
  ok(await cluster.append(['b']))
  t.same(await cluster.consume(), ['0:a', '1:b'])
})

t.test('a partition with one replica takes writes, also after a restart', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(['a']))
  await cluster.stop(11)
  await cluster.startBroker(11)
  await cluster.untilLeader(11)
  ok(await cluster.append(['b']))
  t.same(await cluster.consume(), ['0:a', '1:b'])
})

t.test('a shard with one replica takes writes, also while it gets more', async (t) => {
  const system = await Counters.open(brokers, [[11]], {}, 'unset')
  const { clock } = system.cluster
  t.teardown(() => system.cluster.close())
  await clock.settle(system.increment(11, 'a'))
  for (const id of [12, 13]) await system.stop(id)
  await clock.settle(system.move(0, brokers))
  await clock.advance(300)
  await clock.settle(system.increment(11, 'b'))
  t.equal(system.valueOn(11), 'ab')
})

t.test(
  'a partition with one replica takes writes while it gets more, until an added one is eligible',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11])
    for (const id of [12, 13]) await cluster.startBroker(id).then(() => cluster.stop(id))
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: brokers }] }]
    await cluster.clock.settle(cluster.execute.alterPartitionReassignments({ topics }))
    await cluster.clock.advance(100)
    ok(await cluster.append(['a']))
    await cluster.startBroker(12)
    await cluster.untilIsr(11, 12)
    await cluster.stop(12)
    await cluster.untilIsr(11)
    t.same(cluster.partition.eligibleLeaderReplicas, [12])
    t.match(await cluster.append(['b']), { error: 'NOT_ENOUGH_REPLICAS' })
  },
)

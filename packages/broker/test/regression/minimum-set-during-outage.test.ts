// Setting min.insync.replicas cleared the eligible leaders of partitions without a leader, which then needed an unclean election.
import { ConfigOperation, ConfigResource } from '@quorate/controller'
import t from 'tap'
import { Counters } from '../shards/counters.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'

t.test("a complete shard leads after the cluster's minimum was set to its own value", async (t) => {
  const system = await Counters.open([11, 12, 13], [[11, 12, 13]])
  const { cluster } = system
  t.teardown(() => cluster.close())
  await cluster.clock.settle(system.increment(11, 'a'))
  await system.stop(11)
  await cluster.clock.settle(system.increment(12, 'b'))
  for (const id of [12, 13]) await system.stop(id)
  const configs = [{ name: 'min.insync.replicas', configOperation: ConfigOperation.set, value: '2' }]
  const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs }]
  await cluster.clock.settle(system.execute.incrementalAlterConfigs({ resources }))
  for (const id of [11, 12, 13]) await system.start(id)
  await cluster.until(() => system.isHealed, 10_000)
  t.same(
    [11, 12, 13].map((id) => system.valueOn(id)),
    ['ab', 'ab', 'ab'],
  )
})

t.test("a complete log leads after its topic's minimum was lowered", async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12, 13], { 'min.insync.replicas': 2 })
  ok(await cluster.append(['a']))
  await cluster.stop(11)
  ok(await cluster.append(['b']))
  for (const id of [12, 13]) await cluster.stop(id)
  await cluster.configure({ 'min.insync.replicas': 1 })
  for (const id of [11, 12]) await cluster.startBroker(id)
  await cluster.untilLeader(12)
  t.same(await cluster.consume(), ['0:a', '1:b'])
})

import { OfflineDirectory } from '@quorate/controller'
import t, { type Test } from 'tap'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

const records = ['0:k=a', '1:k=b']

async function withRecords(t: Test, replicas: number[], configs = {}): Promise<RecordCluster> {
  const cluster = await RecordCluster.create(t, replicas, configs)
  for (const record of ['k=a', 'k=b']) ok(await cluster.append([record]))
  await cluster.clock.advance(1_100)
  return cluster
}

const read = (cluster: RecordCluster): Promise<unknown> => cluster.consume().catch(() => undefined)

async function untilRepaired(t: Test, cluster: RecordCluster, id: number, expected = records): Promise<void> {
  await cluster.until(() => cluster.directory(id) === OfflineDirectory.damaged)
  await cluster.until(() => cluster.directory(id) === `directory-${id}`)
  t.ok(cluster.partition.isr.includes(id))
  t.same(await cluster.stored(id), expected)
  t.same(await cluster.logsOf(id), ['t-0'], 'the damaged copy is deleted')
  t.equal(cluster.replicas(id).health().damagedReplicas, 0)
}

for (const [finder, operation, find] of [
  ['a consumer', 'read', read],
  [
    'ListOffsets',
    'offsetForTimestamp',
    (c: RecordCluster) => c.replicas().listOffset({ ...c.id, timestamp: 0 }),
  ],
  [
    'a producer',
    'write',
    (c: RecordCluster) => c.replicas().append({ ...c.id, acks: 1, batch: batchOf(['k=c']) }),
  ],
] as const)
  t.test(`a leader whose damage ${finder} finds hands over and is copied again`, async (t) => {
    const cluster = await withRecords(t, [11, 12])
    await cluster.damage(11, operation)
    void find(cluster)
    await untilRepaired(t, cluster, 11)
    t.equal(cluster.partition.leader, 12)
    t.same(await cluster.consume(), records)
  })

t.test('a follower whose damage compaction finds is copied again', async (t) => {
  const cluster = await withRecords(t, [11, 12], { 'cleanup.policy': 'compact' })
  await cluster.damage(12, 'replace')
  void cluster.replicas(12).compact(cluster.id)
  await untilRepaired(t, cluster, 12)
  t.equal(cluster.partition.leader, 11)
})

t.test('a former leader whose damage a truncation finds is copied again', async (t) => {
  const cluster = await withRecords(t, [11, 12])
  cluster.cutOff(11)
  await cluster.append(['k=lost'])
  await cluster.untilLeader(12)
  await cluster.damage(11, 'read')
  cluster.network.heal()
  await untilRepaired(t, cluster, 11)
})

t.test(
  'a broker starts with a log that does not open, and is not elected before it is repaired',
  async (t) => {
    const cluster = await withRecords(t, [11, 12], { 'min.insync.replicas': 2 })
    for (const id of [12, 11]) await cluster.stop(id)
    t.same(cluster.partition.eligibleLeaderReplicas, [11, 12])
    await cluster.damage(11, 'open')
    await cluster.startBroker(11)
    t.match(cluster.partition, { leader: -1 })
    t.same(cluster.partition.eligibleLeaderReplicas, [12])
    t.same(await cluster.logsOf(11), ['t-0'], 'it stays in place while there is nothing to copy')
    await cluster.startBroker(12)
    await untilRepaired(t, cluster, 11)
  },
)

t.test('an incomplete new copy is neither in sync nor elected, also after a crash', async (t) => {
  const cluster = await withRecords(t, [11, 12], { 'min.insync.replicas': 2, 'cleanup.policy': 'compact' })
  cluster.separate(12)
  await cluster.damage(12, 'read')
  await cluster.clock.settle(cluster.replicas(12).compact(cluster.id))
  await cluster.clock.advance(1_000)
  t.same([cluster.partition.isr, cluster.partition.eligibleLeaderReplicas], [[11], []])
  t.same(await cluster.logsOf(12), ['t-0.damaged-1'])
  for (const id of [11, 12]) await cluster.kill(id)
  cluster.network.heal()
  await cluster.startBroker(12)
  await cluster.until(() => cluster.partition.leader === -1)
  await cluster.clock.settle(cluster.execute.electLeaders({ election: 'unclean', topicPartitions: null }))
  t.equal(cluster.partition.leader, -1)
  await cluster.startBroker(11)
  await untilRepaired(t, cluster, 12)
})

t.test('the last copy goes offline alone, stays on disk, and returns after a salvage', async (t) => {
  const cluster = await withRecords(t, [11])
  await cluster.clock.settle(cluster.execute.createTopics({ topics: [{ name: 'other' }] }))
  const [other] = cluster.image.topics.where({ name: 'other' })
  await cluster.damage(11, 'read')
  await read(cluster)
  for (const when of ['found', 'restarted']) {
    await cluster.clock.advance(500)
    t.equal(cluster.partition.leader, -1)
    t.match(cluster.logged.splice(0).join('\n'), /quorate salvage/)
    t.equal(cluster.replicas(11).health().damagedReplicas, 1)
    ok(await cluster.append(['x'], { on: 11, topicId: other!.topicId }))
    await cluster.stop(11)
    if (when === 'restarted') cluster.faults(11).salvage()
    await cluster.startBroker(11)
  }
  await cluster.untilLeader(11)
  t.same(await cluster.consume(), records)
})

t.test("if the follower's fetch finds the other copy damaged too, both stay on disk", async (t) => {
  const cluster = await withRecords(t, [11, 12])
  for (const id of [11, 12]) await cluster.damage(id, 'read')
  await read(cluster)
  await cluster.until(() => cluster.partition.leader === -1)
  await cluster.clock.advance(5_000)
  t.same([await cluster.logsOf(11), await cluster.logsOf(12)], [['t-0.damaged-1'], ['t-0']])

  for (const id of [12, 11]) {
    await cluster.clock.advance(2_000)
    t.equal(cluster.partition.leader, -1)
    await cluster.stop(id)
    cluster.faults(id).salvage()
    await cluster.startBroker(id)
  }
  await cluster.untilIsr(11, 12)
  t.same(await cluster.consume(), records)
  t.same(await cluster.logsOf(12), ['t-0', 't-0.kept-1'], 'it may hold what the salvage could not read')
})

t.test('a salvaged copy that was set aside returns if the leader is gone for good', async (t) => {
  const cluster = await withRecords(t, [11, 12])
  await cluster.configure({ 'min.insync.replicas': 1 })
  cluster.separate(11)
  await cluster.damage(11, 'read')
  await read(cluster)
  await cluster.clock.advance(500)
  for (const id of [11, 12]) await cluster.kill(id)
  await cluster.clock.settle(cluster.execute.unregisterBroker({ brokerId: 12 }))
  cluster.faults(11).salvage()
  await cluster.startBroker(11)
  await cluster.until(() => cluster.directory(11) === 'directory-11')
  await cluster.clock.settle(cluster.execute.electLeaders({ election: 'unclean', topicPartitions: null }))
  await cluster.untilLeader(11)
  t.same(await cluster.consume(), records)
})

t.test('a log that was salvaged before the broker found its damage is copied again', async (t) => {
  const cluster = await withRecords(t, [11, 12])
  await cluster.stop(11)
  await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0.salvaged-1`)
  await cluster.launchBroker(11)
  await untilRepaired(t, cluster, 11)
})

t.test('a storage that cannot rename keeps the damaged log, outside the ISR', async (t) => {
  const cluster = await withRecords(t, [11, 12])
  delete cluster.storages.get(11)!.rename
  await cluster.stop(11)
  await cluster.startBroker(11)
  await cluster.lead(11)
  await cluster.damage(11, 'read')
  await read(cluster)
  await cluster.clock.advance(2_000)
  t.same([cluster.partition.isr, await cluster.logsOf(11)], [[12], ['t-0']])
  await cluster.clock.settle(cluster.execute.deleteTopics({ topics: [{ name: 't' }] }))
  await cluster.clock.advance(500)
  t.same(await cluster.storages.get(11)!.names(), ['owner'])
})

t.test('a damaged owner record makes the restart unclean, and loses nothing', async (t) => {
  const cluster = await withRecords(t, [11])
  await cluster.stop(11)
  await cluster.faults(11).damage('owner', 'open')
  await cluster.startBroker(11)
  await cluster.untilLeader(11)
  t.same(await cluster.consume(), records)
})

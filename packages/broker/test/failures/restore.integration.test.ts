import t from 'tap'
import { ok, RecordCluster } from '../support/record-cluster.ts'

t.test('a log that the metadata has removed is deleted at the next start', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  ok(await cluster.append(['a']))
  await cluster.stop(11)
  await cluster.clock.settle(cluster.execute.deleteTopics({ topics: [{ name: 't' }] }))
  await cluster.startBroker(11)
  t.same(await cluster.storages.get(11)!.names(), ['owner'])
})

for (const canRename of [true, false])
  t.test(`new controllers keep the logs, and adopt the newest (rename: ${canRename})`, async (t) => {
    const old = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 1 })
    ok(await old.append(['a']))
    await old.stop(11)
    await old.untilLeader(12)
    ok(await old.append(['b']))
    const { topicId } = old.id
    await old.close()

    const cluster = await RecordCluster.begin(t)
    // The same seed would repeat the incarnation ids.
    cluster.random()
    for (const id of [11, 12]) {
      const storage = old.storages.get(id)!
      if (!canRename) delete storage.rename
      cluster.storages.set(id, storage)
      await cluster.startBroker(id)
      await cluster.stop(id)
      await cluster.startBroker(id)
      t.match(cluster.replicas(id).keptLogs.list(), [{ topicId, partitionId: 0 }])
    }
    await cluster.stop(12)
    const assignments = [{ partitionIndex: 0, brokerIds: [11, 12] }]
    await cluster.clock.settle(cluster.execute.adoptTopic({ topicId, name: 't', assignments }))
    await cluster.clock.advance(2_000)
    t.equal(cluster.partition.leader, -1, 'the first replica to start may be outdated')
    t.match(cluster.replicas(11).health(), { heldReplicas: 1, keptLogs: 0 })
    await cluster.startBroker(12)
    await cluster.untilIsr(11, 12)
    ok(await cluster.append(['c']))
    t.same(await cluster.stored(11), ['0:a', '1:b', '2:c'])
  })

t.test('a log with a newer epoch than the metadata is not written before the epoch is raised', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(['a']))
  await cluster.stop(11)
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  Object.assign(log, { epochs: [{ epoch: 200_000, startOffset: 0 }] })
  await cluster.startBroker(11)
  await cluster.until(() => cluster.partition.leaderEpoch > 200_000)
  await cluster.untilLeader(11)
  t.match(await cluster.append(['b']), { baseOffset: 1 })
})

t.test('held partitions stop waiting for a broker that is unregistered', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 1 })
  ok(await cluster.append(['a']))
  await cluster.stop(11)
  await cluster.clock.settle(cluster.execute.holdPartitions({ restoredAt: null, partitions: [cluster.id] }))
  await cluster.clock.advance(2_000)
  t.equal(cluster.partition.leader, -1)
  await cluster.clock.settle(cluster.execute.unregisterBroker({ brokerId: 11 }))
  await cluster.untilLeader(12)
  t.same(await cluster.consume(), ['0:a'])
})

import t from 'tap'
import type { LeadershipChange } from '../../src/index.ts'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

const minIsr2 = { 'min.insync.replicas': 2 }
const idempotent = (baseSequence: number, ...records: string[]): Buffer =>
  batchOf(records, { producerId: 7, producerEpoch: 0, baseSequence })

t.test('acks=all is answered once every in-sync replica has the batch', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12, 13])
  const startMs = cluster.clock.now()
  t.match(await cluster.append(['a', 'b']), { baseOffset: 0, endOffset: 2, logAppendTimeMs: -1 })
  t.ok(cluster.clock.now() - startMs < 20, 'without waiting for a timer')
  for (const id of [11, 12, 13]) t.same(await cluster.stored(id), ['0:a', '1:b'])
  t.same(await cluster.consume(), ['0:a', '1:b'])
  t.match(await cluster.append(['c'], { on: 12 }), { error: 'NOT_LEADER_OR_FOLLOWER' })
  await cluster.until(() => cluster.status(13)?.highWatermark === 2, 1_100)
})

t.test('a follower that stops fetching leaves the ISR, and rejoins when it has caught up', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12, 13], minIsr2)
  await cluster.append(['a'])
  cluster.separate(13)
  ok(await cluster.append(['b'], { acks: 1 }))
  t.match(await cluster.append(['c'], { timeoutMs: 500 }), { error: 'REQUEST_TIMED_OUT' })
  t.same(await cluster.consume(), ['0:a'], 'consumers do not see what 13 lacks')
  ok(await cluster.append(['d']))
  t.same(cluster.partition.isr, [11, 12])
  cluster.network.heal()
  await cluster.untilIsr(11, 12, 13)
  t.same(await cluster.stored(13), ['0:a', '1:b', '2:c', '3:d'])
})

t.test('below min.insync.replicas, acks=all fails and nothing is committed', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], minIsr2)
  cluster.separate(12)
  t.match(await cluster.append(['a']), { error: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' })
  t.match(await cluster.append(['b']), { error: 'NOT_ENOUGH_REPLICAS' })
  ok(await cluster.append(['c'], { acks: 1 }))
  await cluster.clock.advance(5_000)
  t.same([cluster.partition.isr, await cluster.consume()], [[11], []])
  await cluster.configure({ 'min.insync.replicas': 1 })
  await cluster.clock.advance(300)
  t.same(await cluster.consume(), ['0:a', '1:c'])
})

t.test(
  'a deposed leader stops serving, truncates its uncommitted records and forgets their sequences',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11, 12, 13], minIsr2)
    const changes: LeadershipChange[] = []
    cluster.replicas(11).watchLeadership('t', (change) => changes.push(change))
    ok(await cluster.append(idempotent(0, 'a')))
    cluster.cutOff(11)
    t.match(await cluster.append(idempotent(1, 'lost')), { error: 'NOT_LEADER_OR_FOLLOWER' })
    t.equal(cluster.broker(11).state, 'fenced')
    t.match(await cluster.replicas(11).listOffset({ ...cluster.id, timestamp: -1 }), {
      error: 'NOT_LEADER_OR_FOLLOWER',
    })
    await cluster.untilLeader(12)
    t.match(
      await cluster.append(idempotent(0, 'a')),
      { baseOffset: 0 },
      'a retry is a duplicate on the new leader',
    )
    ok(await cluster.append(['b', 'c']))
    cluster.network.heal()
    await cluster.untilIsr(11, 12, 13)
    t.same(await cluster.stored(11), ['0:a', '1:b', '2:c'])

    await cluster.clock.settle(cluster.process(12).close())
    await cluster.untilLeader(11)
    t.match(await cluster.append(idempotent(1, 'lost')), { baseOffset: 3 })
    t.same(
      changes.map(({ isLeader, leaderEpoch }) => [isLeader, leaderEpoch]),
      [
        [true, 0],
        [false, 0],
        [true, 2],
      ],
    )
    const ends = [0, 1, 2, 3].map((leaderEpoch) =>
      cluster.replicas().endOffsetForEpoch({ ...cluster.id, leaderEpoch }),
    )
    t.same(
      (await Promise.all(ends)).map((end) => ok(end).endOffset),
      [1, 3, 4, -1],
    )
    t.match(await cluster.append(['x'], { currentLeaderEpoch: 1 }), { error: 'FENCED_LEADER_EPOCH' })
    t.match(await cluster.append(['x'], { currentLeaderEpoch: 3 }), { error: 'UNKNOWN_LEADER_EPOCH' })
  },
)

t.test('a broker with wiped storage is not elected, and one that only crashed is', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], minIsr2)
  ok(await cluster.append(['a']))
  await cluster.kill(12)
  await cluster.untilIsr(11)
  await cluster.kill(11)
  cluster.storages.delete(11)
  await cluster.startBroker(11)
  t.match(cluster.partition, { leader: -1, eligibleLeaderReplicas: [12] })
  await cluster.startBroker(12)
  await cluster.untilIsr(11, 12)
  t.equal(cluster.partition.leader, 12)
  t.same([await cluster.consume(), await cluster.stored(11)], [['0:a'], ['0:a']])
})

t.test("after an unclean election, a replica adopts the new leader's log", async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], {
    'unclean.leader.election.enable': true,
    'min.insync.replicas': 1,
  })
  ok(await cluster.append(['a']))
  await cluster.kill(12)
  for (const text of ['b', 'c', 'd']) ok(await cluster.append([text]))
  ok(await cluster.clock.settle(cluster.replicas().deleteRecords({ ...cluster.id, offset: 3 })))
  await cluster.kill(11)
  await cluster.startBroker(12)
  await cluster.untilLeader(12)
  ok(await cluster.append(['e', 'f', 'g', 'h']))
  await cluster.startBroker(11)
  await cluster.untilIsr(11, 12)
  t.equal(cluster.partition.leaderRecoveryState, 0)
  t.same(await cluster.stored(11), ['0:a', '1:e', '2:f', '3:g', '4:h'])
})

t.test('a reassignment copies records and producer state, then deletes the old replica', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(idempotent(0, 'a')))
  ok(await cluster.append(['b', 'c']))
  ok(await cluster.replicas().deleteRecords({ ...cluster.id, offset: 2 }))
  await cluster.startBroker(12)
  cluster.separate(12)
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [12] }] }]
  await cluster.clock.settle(cluster.execute.alterPartitionReassignments({ topics }))
  await cluster.clock.advance(2_000)
  t.same(cluster.partition.isr, [11], 'it waits for the data')
  cluster.network.heal()
  await cluster.untilLeader(12)
  t.match(cluster.status(), { logStartOffset: 2, highWatermark: 3 })
  t.same(await cluster.consume(), ['1:b', '2:c'], 'the batch that holds the start offset is whole')
  t.match(await cluster.append(idempotent(0, 'a')), { baseOffset: 0 })
  t.same(await cluster.storages.get(11)!.names(), ['owner'])
})

t.test('a restarted broker keeps its producers, and deletes the logs of topics that are gone', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(idempotent(0, 'a')))
  await cluster.kill(11)
  await cluster.startBroker(11)
  t.match(await cluster.append(idempotent(0, 'a')), { baseOffset: 0 })
  t.match(await cluster.append(idempotent(2, 'c')), { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
  t.match(await cluster.replicas().producers(cluster.id), { producers: [{ producerId: 7, lastSequence: 0 }] })
  const { id } = cluster
  await cluster.kill(11)
  await cluster.clock.settle(cluster.execute.deleteTopics({ topics: [{ name: 't' }] }))
  await cluster.startBroker(11)
  t.same(await cluster.storages.get(11)!.names(), ['owner'])
  t.match(await cluster.replicas(11).producers(id), { error: 'UNKNOWN_TOPIC_OR_PARTITION' })
})

t.test("a broker refuses another broker's storage and leaves it unchanged", async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(['a']))
  await cluster.kill(11)
  cluster.storages.set(12, cluster.storages.get(11)!)
  await t.rejects(cluster.startBroker(12), { code: 'BROKER_STORAGE_MISMATCH' })
  t.same(await cluster.stored(11), ['0:a'])
})

t.test('while a broker is fenced, its leaders act on a new minimum ISR, and on its return', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  cluster.network.partition([cluster.process(12).host], [cluster.process(1).host])
  await cluster.until(() => cluster.image.brokers.get(12)!.fenced, 20_000)
  await cluster.untilIsr(11)
  await cluster.configure(minIsr2)
  ok(await cluster.append(['a'], { acks: 1 }))
  await cluster.clock.advance(5_000)
  t.same(await cluster.consume(), [])
  await cluster.configure({ 'min.insync.replicas': 1 })
  t.same(await cluster.consume(), ['0:a'])
  cluster.network.heal()
  await cluster.untilIsr(11, 12)
})

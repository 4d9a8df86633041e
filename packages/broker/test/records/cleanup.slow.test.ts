import t from 'tap'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

const often = { retentionCheckIntervalMs: 500, compactionIntervalMs: 500 }
const compacted = { 'cleanup.policy': 'compact', 'segment.ms': 1_000, 'min.cleanable.dirty.ratio': 0.01 }

t.test('DeleteRecords moves the start of every in-sync replica', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  const remove = (offset: number) =>
    cluster.clock.settle(cluster.replicas().deleteRecords({ ...cluster.id, offset, timeoutMs: 500 }))
  for (const records of [['a'], ['b', 'c'], ['d']]) await cluster.append(records)
  t.same([await remove(2), await remove(1)], [{ lowWatermark: 2 }, { lowWatermark: 2 }])
  t.equal(cluster.status(12)?.logStartOffset, 2)
  await t.rejects(cluster.consume(1), /OFFSET_OUT_OF_RANGE/)
  t.match(
    [await remove(5), await remove(-2)],
    [{ error: 'OFFSET_OUT_OF_RANGE' }, { error: 'OFFSET_OUT_OF_RANGE' }],
  )
  t.same(await remove(-1), { lowWatermark: 4 })
  t.match(await cluster.append(['e']), { baseOffset: 4, logStartOffset: 4 })
  cluster.separate(12)
  t.match(await remove(5), { error: 'REQUEST_TIMED_OUT' })
  await cluster.configure({ 'cleanup.policy': 'compact' })
  t.match(await remove(5), { error: 'POLICY_VIOLATION' })
})

t.test('retention deletes by size and by time, but only committed records', async (t) => {
  const cluster = await RecordCluster.create(
    t,
    [11, 12],
    { 'retention.bytes': 100, 'min.insync.replicas': 2 },
    often,
  )
  for (const text of ['a', 'b', 'c', 'd']) await cluster.append([text])
  await cluster.clock.advance(1_000)
  t.same(await cluster.stored(12), ['2:c', '3:d'])
  await cluster.configure({ 'retention.bytes': -1, 'retention.ms': 2_000 })
  await cluster.append(['e'])
  await cluster.clock.advance(1_500)
  t.same(await cluster.consume(), ['4:e'])
  cluster.separate(12)
  await cluster.append(['f'], { acks: 1 })
  await cluster.clock.advance(5_000)
  t.same(await cluster.stored(11), ['5:f'])
})

t.test('compaction keeps the last record of each key, and tombstones for delete.retention.ms', async (t) => {
  const cluster = await RecordCluster.create(
    t,
    [11, 12],
    { ...compacted, 'delete.retention.ms': 4_000 },
    often,
  )
  const long = 'k'.repeat(100)
  ok(await cluster.append(batchOf(['a=1', 'b=1', `${long}=1`], { compression: 'zstd' })))
  for (const records of [['a=2'], ['c=1'], ['a=3', `${long}=2`], ['c=']]) ok(await cluster.append(records))
  await cluster.clock.advance(700)
  t.equal((await cluster.consume()).length, 8, 'not before segment.ms')
  await cluster.clock.advance(2_000)
  const expected = ['1:b=1', '5:a=3', `6:${long}=2`, '7:c=']
  for (const id of [11, 12]) t.same(await cluster.stored(id), expected)
  t.same(await cluster.consume(3), expected.slice(1), 'a fetch in a gap continues after it')
  await cluster.clock.advance(4_000)
  t.same(await cluster.consume(), expected, 'the last record of a log stays')
  t.match(await cluster.append(['d=1']), { baseOffset: 8 })
  await cluster.clock.advance(8_000)
  for (const id of [11, 12]) t.same(await cluster.stored(id), [...expected.slice(0, -1), '8:d=1'])
})

t.test('compaction leaves records that are too young or not committed', async (t) => {
  const configs = { ...compacted, 'min.compaction.lag.ms': 5_000, 'min.insync.replicas': 2 }
  const cluster = await RecordCluster.create(t, [11, 12], configs, often)
  for (const text of ['a=1', 'a=2']) await cluster.append([text])
  cluster.separate(12)
  await cluster.append(['a=3'], { acks: 1 })
  await cluster.clock.advance(4_000)
  t.same(await cluster.stored(11), ['0:a=1', '1:a=2', '2:a=3'])
  await cluster.clock.advance(4_000)
  t.same(await cluster.stored(11), ['1:a=2', '2:a=3'])
})

t.test('the first check after max.compaction.lag.ms compacts', async (t) => {
  const configs = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 100 }
  const cluster = await RecordCluster.create(t, [11], configs, { compactionIntervalMs: 15_000 })
  for (const text of ['a=1', 'a=2']) ok(await cluster.append([text]))
  await cluster.clock.advance(15_200)
  t.same(await cluster.stored(11), ['1:a=2'])
})

t.test('a follower catches up across compacted gaps and epochs, and learns the producers', async (t) => {
  const cluster = await RecordCluster.create(
    t,
    [11, 12, 13],
    { ...compacted, 'min.insync.replicas': 1 },
    often,
  )
  const idempotent = (): Buffer => batchOf(['a=3'], { producerId: 7, producerEpoch: 0, baseSequence: 0 })
  await cluster.append(['a=1'])
  await cluster.clock.settle(cluster.process(13).close())
  for (const batch of [['a=2'], idempotent(), ['a=4']]) ok(await cluster.append(batch))
  await cluster.clock.settle(cluster.process(11).close())
  await cluster.untilLeader(12)
  for (const text of ['a=5', 'a=6']) ok(await cluster.append([text]))
  await cluster.clock.advance(3_000)
  t.same(await cluster.consume(), ['5:a=6'])
  await cluster.startBroker(13)
  await cluster.untilIsr(12, 13)
  await cluster.clock.settle(cluster.process(12).close())
  await cluster.untilLeader(13)
  t.match(await cluster.append(idempotent()), { baseOffset: 2 })
  t.match(await cluster.replicas().endOffsetForEpoch({ ...cluster.id, leaderEpoch: 0 }), { endOffset: 4 })
  await cluster.clock.advance(3_000)
  t.same(await cluster.consume(), ['5:a=6'])
})

import { OfflineDirectory } from '@quorate/controller'
import { LogError } from '@quorate/log'
import t from 'tap'
import { ok, RecordCluster } from '../support/record-cluster.ts'

const patient = { replicaLagTimeMaxMs: 30_000 }

t.test('a leader with a full disk hands over before any write, and returns when it has room', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12, 13], { 'min.insync.replicas': 2 }, patient)
  ok(await cluster.append(['a']))
  cluster.faults(11).isFull = true
  await cluster.clock.advance(2_000)
  t.match(cluster.replicas(11).health(), { isDiskFull: true, freeBytes: 0 })
  t.same([cluster.partition.leader, cluster.partition.isr], [12, [12, 13]])
  ok(await cluster.append(['b'], { timeoutMs: 100 }))
  cluster.faults(11).isFull = false
  await cluster.untilIsr(11, 12, 13)
  t.equal(cluster.directory(11), 'directory-11')
  t.same(await cluster.stored(11), ['0:a', '1:b'])
})

t.test('a follower with a full disk does not hold up acks=all, and still deletes records', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 1 }, patient)
  ok(await cluster.append(['a']))
  await cluster.clock.advance(1_100)
  cluster.faults(12).isFull = true
  ok(await cluster.append(['b'], { timeoutMs: 500 }))
  t.equal(cluster.directory(12), OfflineDirectory.diskFull)
  t.ok(cluster.replicas(12).health().failedWrites > 0)
  ok(await cluster.replicas().deleteRecords({ ...cluster.id, offset: 1 }))
  await cluster.until(() => cluster.status(12)!.sizeBytes === 0)
})

for (const [minimum, error] of [
  [1, 'KAFKA_STORAGE_ERROR'],
  [2, 'NOT_ENOUGH_REPLICAS'],
] as const)
  t.test(
    `if every disk is full, one replica keeps serving reads and deletions, with a minimum of ${minimum}`,
    async (t) => {
      const cluster = await RecordCluster.create(t, [11, 12, 13], { 'min.insync.replicas': minimum }, patient)
      ok(await cluster.append(['a']))
      await cluster.clock.advance(1_100)
      for (const id of [11, 12, 13]) cluster.faults(id).isFull = true
      await cluster.clock.advance(3_000)
      const { partitionEpoch } = cluster.partition
      t.same(await cluster.consume(), ['0:a'])
      t.match(await cluster.append(['b']), { error })
      ok(await cluster.clock.settle(cluster.replicas().deleteRecords({ ...cluster.id, offset: 1 })))
      await cluster.clock.advance(3_000)
      t.equal(cluster.partition.partitionEpoch, partitionEpoch, 'the leadership has settled')
    },
  )

t.test('a replica on a full disk leads again when no other can', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 2 }, patient)
  ok(await cluster.append(['a']))
  await cluster.clock.advance(6_000)
  cluster.faults(11).isFull = true
  await cluster.untilLeader(12)
  await cluster.stop(12)
  await cluster.untilLeader(11)
  t.same(await cluster.consume(), ['0:a'])
})

t.test('a broker without file descriptors logs that cause, and no full disk', async (t) => {
  const cluster = await RecordCluster.create(t, [11], {}, patient)
  const cause = Object.assign(new Error('too many open files'), { code: 'EMFILE' })
  cluster.faults(11).refusal = new LogError(
    'LOG_DISK_FULL',
    'the process lacks file descriptors',
    {},
    { cause },
  )
  t.match(await cluster.append(['a']), { error: 'KAFKA_STORAGE_ERROR' })
  t.match(cluster.logged.join(), 'the process lacks file descriptors; this broker stores no records')
  t.notMatch(cluster.logged.join(), 'the disk is full')
})

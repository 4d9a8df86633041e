import { encodeBatch } from '@quorate/kafka-protocol'
import t from 'tap'
import { decodeCheckpoint } from '../../src/records/partition/checkpoint.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'
import { crash, fetchStable, readCommitted, TestProducer } from '../support/transactions.ts'

const producersOf = async (cluster: RecordCluster) =>
  ok(await cluster.replicas().producers(cluster.id)).producers
const logOf = (cluster: RecordCluster, suffix = '') =>
  cluster.storages.get(11)!.open(`${cluster.id.topicId}-0${suffix}`)
const deleteBefore = async (cluster: RecordCluster, offset: number) =>
  ok(await cluster.clock.settle(cluster.replicas().deleteRecords({ ...cluster.id, offset })))

/** Aborts `count` transactions of producer 1, and commits every tenth other one. @returns the committed records */
async function manyAborts(cluster: RecordCluster, count: number): Promise<string[]> {
  const producer = new TestProducer(cluster, 1)
  const committed: string[] = []
  for (let index = 0; index < count; index++) {
    await producer.transact('abort', 'aborted')
    if (index % 10 > 0) continue
    committed.push(`${cluster.status()!.logEndOffset}:kept`)
    await producer.transact('commit', 'kept')
  }
  await cluster.clock.advance(6_000)
  return committed
}

t.test(
  'a restart restores transactions from the checkpoint, and a crash from the log after it',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11])
    const [one, other] = [new TestProducer(cluster, 1), new TestProducer(cluster, 2)]
    await one.transact('abort', 'a')
    ok(await other.send(['b']))
    await cluster.stop(11)
    await cluster.startBroker(11)
    await cluster.untilLeader(11)
    t.has(cluster.status(), { lastStableOffset: 2 })
    ok(await other.end('abort', { coordinatorEpoch: 4 }))
    await one.transact('commit', 'c')
    ok(await one.send(['d']))
    const before = await producersOf(cluster)
    await crash(cluster, 11)
    await cluster.startBroker(11)
    await cluster.untilLeader(11)
    t.same([await producersOf(cluster), await readCommitted(cluster)], [before, ['4:c']])
  },
)

t.test('a marker that is rolled back leaves its transaction open', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const producer = new TestProducer(cluster, 1)
  ok(await producer.send(['a']))
  cluster.faults(11).isFull = true
  const results = await Promise.all([producer.end('abort', { producerEpoch: 1 }), cluster.append(['plain'])])
  t.has(results, [{ error: 'KAFKA_STORAGE_ERROR' }, { error: 'KAFKA_STORAGE_ERROR' }])
  ok(await producer.end('commit'))
  t.same(await readCommitted(cluster), ['0:a'])
})

t.test(
  'truncating a marker reopens its transaction, removes its abort and restores the epochs',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 2 })
    const producer = new TestProducer(cluster, 1)
    await producer.transact('commit', 'a')
    ok(await producer.send(['b']))
    const before = await producersOf(cluster)
    cluster.cutOff(11)
    t.ok((await producer.end('abort', { producerEpoch: 1, coordinatorEpoch: 9 })).error)
    await cluster.untilLeader(12)
    cluster.network.heal()
    await cluster.lead(11)
    t.same([await producersOf(cluster), cluster.status()!.lastStableOffset], [before, 2])
    ok(await producer.end('commit'))
    t.same(await readCommitted(cluster), ['0:a', '2:b'])
  },
)

t.test('an unclean truncation below the high watermark reopens transactions too', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], {
    'unclean.leader.election.enable': true,
    'min.insync.replicas': 1,
  })
  const committed = await manyAborts(cluster, 140)
  const [producer, { logEndOffset }] = [new TestProducer(cluster, 2), cluster.status()!]
  ok(await producer.send(['b']))
  await cluster.kill(12)
  ok(await producer.end('abort'))
  for (let count = 0; count < 140; count++) await producer.transact('abort', 'lost')
  await cluster.clock.advance(6_000)
  await cluster.kill(11)
  await cluster.startBroker(12)
  await cluster.untilLeader(12)
  await cluster.startBroker(11)
  await cluster.lead(11)
  t.has(cluster.status(), { lastStableOffset: logEndOffset, logEndOffset: logEndOffset + 1 })
  ok(await producer.end('commit'))
  t.same(await readCommitted(cluster), [...committed, `${logEndOffset}:b`])
})

t.test('a transaction stays open when its records are deleted, also on a new replica', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  const [deleted, split] = [new TestProducer(cluster, 1), new TestProducer(cluster, 2)]
  for (const producer of [deleted, split, split]) ok(await producer.send(['aborted']))
  ok(await split.end('abort'))
  ok(await cluster.append(['plain']))
  await deleteBefore(cluster, 2)
  await cluster.stop(12)
  cluster.storages.delete(12)
  await cluster.startBroker(12)
  await cluster.lead(12)
  t.has(cluster.status(), { logStartOffset: 2, lastStableOffset: 2, highWatermark: 5 })
  t.has(await producersOf(cluster), [{ transactionStartOffset: 0 }, { transactionStartOffset: -1 }])
  ok(await deleted.end('commit'))
  t.same(await readCommitted(cluster), ['4:plain'])
})

t.test(
  'older aborts move from the checkpoint to an index, which is deleted with their records',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11])
    const committed = await manyAborts(cluster, 700)
    t.equal(decodeCheckpoint((await logOf(cluster)).checkpoint).aborts.length, 700 % 128)
    await cluster.stop(11)
    await cluster.startBroker(11)
    await cluster.untilLeader(11)
    for (const maxBytes of [1e6, 500]) t.same(await readCommitted(cluster, { maxBytes }), committed)

    const index = await logOf(cluster, '.aborts')
    const reads = t.capture(index, 'read', index.read.bind(index))
    ok(await fetchStable(cluster, 600, { maxBytes: 500 }))
    t.equal(reads().length, 1, 'a lookup reads only the page that it needs')

    await deleteBefore(cluster, 700)
    ok(await cluster.append(['plain']))
    await cluster.clock.advance(6_000)
    t.equal(index.startOffset, 700)
    t.same(
      (await readCommitted(cluster)).slice(0, -1),
      committed.filter((text) => Number.parseInt(text) >= 700),
    )
    await deleteBefore(cluster, -1)
    t.same(await cluster.logsOf(11), ['t-0'])
  },
)

t.test('an index is deleted with its topic', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  await manyAborts(cluster, 130)
  t.same(await cluster.logsOf(11), ['t-0', 't-0.aborts'])
  await cluster.stop(11)
  await cluster.clock.settle(cluster.execute.deleteTopics({ topics: [{ name: 't' }] }))
  await cluster.startBroker(11)
  t.same(await cluster.storages.get(11)!.names(), ['owner'])
})

const faults: Record<string, (cluster: RecordCluster, name: string) => Promise<void>> = {
  missing: (cluster, name) => cluster.storages.get(11)!.delete(name),
  'impossible to open': (cluster, name) => cluster.faults(11).damage(name, 'open'),
  unreadable: (cluster, name) => cluster.faults(11).damage(name, 'read'),
  async salvaged(cluster) {
    const index = await logOf(cluster, '.aborts')
    const [page] = await index.read(0, 1)
    await index.replace([{ ...page!, payload: encodeBatch([], { lastOffsetDelta: page!.count - 1 }) }])
  },
}
for (const [fault, inject] of Object.entries(faults))
  t.test(`an index that is ${fault} is rebuilt, and no aborted record is served meanwhile`, async (t) => {
    const cluster = await RecordCluster.create(t, [11])
    const committed = await manyAborts(cluster, 270)
    await cluster.stop(11)
    await inject(cluster, `${cluster.id.topicId}-0.aborts`)
    await cluster.startBroker(11)
    await cluster.untilLeader(11)
    t.equal((await fetchStable(cluster, 0)).error, fault === 'salvaged' ? 'KAFKA_STORAGE_ERROR' : undefined)
    await cluster.clock.advance(100)
    t.same([await readCommitted(cluster), cluster.replicas().health().damagedReplicas], [committed, 0])
  })

import t from 'tap'
import { ok, RecordCluster } from '../support/record-cluster.ts'
import { fetchStable, readCommitted, TestProducer } from '../support/transactions.ts'

t.test('the last stable offset is the start of the oldest open transaction, and is exclusive', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  const [one, other] = [new TestProducer(cluster, 1), new TestProducer(cluster, 2)]
  ok(await cluster.append(['plain']))
  ok(await one.send(['a']))
  await other.transact('commit', 'b')
  t.has(await fetchStable(cluster, 0), { lastStableOffset: 1, highWatermark: 4, batches: { length: 1 } })
  t.has(await fetchStable(cluster, 2), { batches: { length: 0 } })
  t.same(await cluster.consume().then((texts) => texts.slice(0, 3)), ['0:plain', '1:a', '2:b'])
  await cluster.clock.advance(1_200)
  t.has(cluster.status(12), { lastStableOffset: 1, highWatermark: 4 })
  ok(await one.end('abort'))
  t.same(await readCommitted(cluster), ['0:plain', '2:b'])
})

t.test('a transaction is unstable until its marker is committed, which ends a long poll', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], {}, { replicaLagTimeMaxMs: 30_000 })
  const producer = new TestProducer(cluster, 1)
  ok(await producer.send(['a']))
  cluster.separate(12)
  t.has(await producer.end('commit', { timeoutMs: 100 }), { error: 'REQUEST_TIMED_OUT' })
  t.has(cluster.status(), { lastStableOffset: 0, highWatermark: 1, logEndOffset: 2 })
  const startMs = cluster.clock.now()
  const polling = fetchStable(cluster, 0, { maxWaitMs: 60_000 })
  cluster.network.heal()
  t.has(await polling, { lastStableOffset: 2, batches: { length: 2 } })
  t.ok(cluster.clock.now() - startMs < 30_000)
})

t.test('a response lists the aborts of its own records, in the order of their first batches', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const [one, other] = [new TestProducer(cluster, 1), new TestProducer(cluster, 2)]
  for (const producer of [one, other, other, one]) ok(await producer.send(['aborted']))
  for (const producer of [other, one]) ok(await producer.end('abort'))
  await one.transact('commit', 'kept')
  const aborts = async (from: number, maxBytes = 1e6) =>
    ok(await fetchStable(cluster, from, { maxBytes })).abortedTransactions!.map(
      ({ producerId, firstOffset }) => `${producerId} from ${firstOffset}`,
    )
  t.same(await aborts(0), ['1 from 0', '2 from 1'])
  t.same(await aborts(0, 1), ['1 from 0'], 'also if the marker is in a later response')
  t.same(await aborts(2), ['2 from 2', '1 from 3'])
  t.same(await aborts(6), [])
  for (let from = 0; from <= 6; from++) t.same(await readCommitted(cluster, { from }), ['6:kept'])
  const partitions = [{ ...cluster.id, fetchOffset: 0, maxBytes: 1e6 }]
  const [uncommitted] = await cluster.clock.settle(cluster.replicas().fetch({ partitions, maxBytes: 1e6 }))
  t.equal(ok(uncommitted).abortedTransactions, undefined)
})

t.test(
  'every lookup of an offset can end at the last stable offset, with the results of Kafka 4.1',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11])
    const producer = new TestProducer(cluster, 1)
    const nowMs = Math.floor(cluster.clock.wallTime())
    ok(await producer.send(['a'], { timestamp: nowMs - 10 }))
    ok(await producer.end('commit'))
    ok(await producer.send(['b'], { timestamp: nowMs + 60_000 }))
    const offsets = (upTo: 'high-watermark' | 'last-stable-offset') =>
      Promise.all(
        [-1, -2, -3, nowMs - 5, nowMs + 60_000].map(
          async (timestamp) =>
            ok(await cluster.replicas().listOffset({ ...cluster.id, timestamp, upTo })).offset,
        ),
      )
    t.same(await cluster.clock.settle(offsets('high-watermark')), [3, 0, 2, 1, 2])
    t.same(await cluster.clock.settle(offsets('last-stable-offset')), [2, 0, -1, 1, -1])
  },
)

t.test('the age of the oldest open transaction survives a restart and a failover', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12])
  const producer = new TestProducer(cluster, 1)
  const ageMs = (id: number) => cluster.replicas(id).health().oldestTransactionMs
  ok(await producer.send(['a'], { timestamp: 1 }))
  const startMs = cluster.clock.now()
  const isRight = (id: number) => Math.abs(ageMs(id) - (cluster.clock.now() - startMs)) < 100
  await cluster.clock.advance(5_000)
  t.same([isRight(11), ageMs(12)], [true, 0])
  await cluster.stop(11)
  await cluster.untilLeader(12)
  t.ok(isRight(12))
  await cluster.startBroker(11)
  await cluster.lead(11)
  t.ok(isRight(11))
  ok(await producer.end('abort'))
  t.equal(ageMs(11), 0)
})

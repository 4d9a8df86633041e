import { encodeBatch, readBatchHeader, stampTimestamp } from '@quorate/kafka-protocol'
import t from 'tap'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

const often = { compactionIntervalMs: 200 }
const compacted = { 'cleanup.policy': 'compact', 'segment.ms': 1_000, 'min.cleanable.dirty.ratio': 0.01 }
const shortLived = { ...compacted, 'delete.retention.ms': 300 }

/** The number of records in each batch of one response. */
async function recordCounts(cluster: RecordCluster, fetchOffset: number, maxBytes = 1e6, maxWaitMs = 0) {
  const partitions = [{ ...cluster.id, fetchOffset, maxBytes }]
  const [result] = await cluster.clock.settle(cluster.replicas().fetch({ partitions, maxBytes, maxWaitMs }))
  return ok(result).batches.map((batch) => readBatchHeader(batch).recordCount)
}

t.test('clients do not see the empty batches that producer state refers to', async (t) => {
  const cluster = await RecordCluster.create(t, [11], compacted, often)
  for (let baseSequence = 0; baseSequence < 13; baseSequence++)
    ok(
      await cluster.append(
        batchOf([baseSequence < 12 ? 'a=1' : 'b=1'], { producerId: 7, producerEpoch: 0, baseSequence }),
      ),
    )
  await cluster.clock.advance(2_000)
  t.same(await recordCounts(cluster, 0), [1, 1])
  t.same(await recordCounts(cluster, 0, 1), [1], 'a small fetch is not used up by them')
})

t.test('clients do not see the empty batches that remain of large values', async (t) => {
  const cluster = await RecordCluster.create(t, [11], compacted, often)
  for (let count = 0; count < 6; count++) ok(await cluster.append([`a=${'v'.repeat(200_000)}`]))
  await cluster.clock.advance(2_000)
  t.same(await recordCounts(cluster, 0), [1])
})

t.test(
  'an empty batch at the end of a log, as earlier releases left it, is returned only after the wait',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11])
    for (const text of ['a=1', 'b=']) ok(await cluster.append([text]))
    const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
    const [last] = await log.read(1, 1)
    await log.replace([{ ...last!, payload: encodeBatch([], { baseOffset: 1, leaderEpoch: 0 }) }])
    t.same(await recordCounts(cluster, 0), [1])
    const startMs = cluster.clock.now()
    t.same(await recordCounts(cluster, 1, 1e6, 500), [0])
    t.equal(cluster.clock.now() - startMs, 500)
  },
)

t.test('the expiry of tombstones does not compact newer records', async (t) => {
  const cluster = await RecordCluster.create(t, [11], { ...compacted, 'delete.retention.ms': 2_000 }, often)
  for (const text of ['a=', 'b=1']) ok(await cluster.append([text]))
  await cluster.clock.advance(1_500)
  await cluster.configure({ 'segment.ms': 1_000_000 })
  for (const text of ['c=1', 'c=2']) ok(await cluster.append([text]))
  await cluster.clock.advance(3_000)
  t.same(await cluster.consume(), ['1:b=1', '2:c=1', '3:c=2'])
})

t.test('the records of the newest segment are not compacted', async (t) => {
  const configs = { ...compacted, 'segment.ms': 60_000, 'segment.bytes': 2 ** 20 }
  const cluster = await RecordCluster.create(t, [11], configs, { compactionIntervalMs: 5_000 })
  const offsets = async () => (await cluster.consume()).map((text) => Number.parseInt(text))
  for (let count = 0; count < 5; count++) ok(await cluster.append([`a=${'v'.repeat(300_000)}`]))
  await cluster.clock.advance(20_000)
  t.same(await offsets(), [2, 3, 4])
  await cluster.clock.advance(60_000)
  t.same(await offsets(), [4], 'until it is as old as segment.ms')
})

t.test('a tombstone stays on every replica until the last one has it', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12, 13], shortLived, often)
  ok(await cluster.append(['user=private']))
  await cluster.clock.settle(cluster.process(13).close())
  for (const text of ['user=', 'other=1']) ok(await cluster.append([text]))
  await cluster.clock.advance(5_000)
  for (const id of [11, 12]) t.same(await cluster.stored(id), ['1:user=', '2:other=1'])

  await cluster.clock.settle(cluster.process(11).close())
  await cluster.untilLeader(12)
  await cluster.startBroker(13)
  await cluster.startBroker(11)
  await cluster.untilIsr(11, 12, 13)
  await cluster.clock.advance(5_000)
  for (const id of [11, 12, 13]) t.same(await cluster.stored(id), ['2:other=1'])
})

t.test(
  'a batch that cannot be read stays, with the tombstones after it, and the rest is compacted',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11], shortLived, often)
    for (const text of ['a=1', 'b=1', 'a=', 'b=2']) ok(await cluster.append([text]))
    const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
    const { payload } = (await log.read(0, 1))[0]!
    payload[22] = 4
    stampTimestamp(payload, -1, false)
    await cluster.clock.advance(5_000)
    const stored = (await log.read(0, Infinity)).map((batch) => readBatchHeader(batch.payload).baseOffset)
    t.same(stored, [0, 2, 3])
  },
)

t.test('compact does at once what the configs would delay', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], { 'cleanup.policy': 'compact' })
  for (const text of ['a=1', 'a=2']) ok(await cluster.append([text]))
  await cluster.clock.advance(1_200)
  for (const id of [11, 12]) {
    t.same(await cluster.clock.settle(cluster.replicas(id).compact(cluster.id)), {})
    t.same(await cluster.stored(id), ['1:a=2'])
  }
  t.match(await cluster.replicas().compact({ ...cluster.id, partitionId: 9 }), {
    error: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
})

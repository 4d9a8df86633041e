import { readBatchHeader, verifyBatch } from '@quorate/kafka-protocol'
import t from 'tap'
import { decodeCheckpoint } from '../../src/records/partition/checkpoint.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'
import { crash, fetchStable, readCommitted, storedBatches, TestProducer } from '../support/transactions.ts'

const manual = { compactionIntervalMs: 1e9 }
const compacted = { 'cleanup.policy': 'compact', 'delete.retention.ms': 10_000 }

/** Compacts the given replicas, and lets the others hear of it. */
async function compact(cluster: RecordCluster, ...ids: readonly number[]): Promise<void> {
  await cluster.clock.advance(1_200)
  for (const id of ids) ok(await cluster.clock.settle(cluster.replicas(id).compact(cluster.id)))
  await cluster.clock.advance(1_200)
}

t.test('compaction stops at the last stable offset, and aborted records replace nothing', async (t) => {
  const cluster = await RecordCluster.create(t, [11], compacted, manual)
  const producer = new TestProducer(cluster, 1)
  await producer.transact('commit', 'a=1', 'b=1')
  await producer.transact('commit', 'b=2')
  await producer.transact('abort', 'a=aborted', 'b=')
  ok(await producer.send(['a=open']))
  ok(await cluster.append(['b=3']))
  await compact(cluster, 11)
  const decided = ['0:a=1', '2:marker', '3:b=2', '4:marker', '7:marker']
  t.same(await storedBatches(cluster, 11), [...decided, '8:a=open (transactional)', '9:b=3'])
  for (const batch of ok(await fetchStable(cluster, 0)).batches) verifyBatch(batch)
  t.same(await readCommitted(cluster), ['0:a=1', '3:b=2'])
})

t.test('a record with the key of a marker survives it', async (t) => {
  const cluster = await RecordCluster.create(t, [11], compacted, manual)
  await new TestProducer(cluster, 1).transact('commit', '\0\0\0\x01=value')
  await compact(cluster, 11)
  t.equal((await readCommitted(cluster)).length, 1)
})

t.test("markers go after delete.retention.ms, except for each producer's last", async (t) => {
  const cluster = await RecordCluster.create(t, [11], compacted, manual)
  const producer = new TestProducer(cluster, 1)
  for (let count = 0; count < 300; count++)
    await producer.transact(count % 2 ? 'commit' : 'abort', `a=${count}`)
  ok(await cluster.append(['b=1']))
  await compact(cluster, 11)
  await compact(cluster, 11)
  t.equal((await storedBatches(cluster, 11)).length, 302)
  await cluster.clock.advance(10_000)
  t.same(await cluster.logsOf(11), ['t-0', 't-0.aborts'])
  await compact(cluster, 11)
  t.same(await storedBatches(cluster, 11), ['598:a=299', '599:marker', '600:b=1'])
  t.same(await cluster.logsOf(11), ['t-0'])
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  const headers = (await log.read(0, Infinity)).map(({ payload }) => readBatchHeader(payload))
  t.same(
    headers.filter(({ recordCount, isTransactional }) => recordCount === 0 && isTransactional),
    [],
  )
})

t.test('a marker stays on every replica until the last one has compacted its records', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12, 13], compacted, manual)
  const producer = new TestProducer(cluster, 1)
  await producer.transact('abort', 'a=aborted')
  await producer.transact('commit', 'b=1')
  await compact(cluster, 11, 12)
  await cluster.clock.advance(20_000)
  await compact(cluster, 11, 12)
  for (const id of [11, 12]) t.same(await storedBatches(cluster, id), ['1:marker', '2:b=1', '3:marker'])
  await compact(cluster, 13)
  await compact(cluster, 11, 12)
  for (const id of [11, 12]) t.same(await storedBatches(cluster, id), ['2:b=1', '3:marker'])
})

t.test('a crash after a marker was dropped does not reopen its transaction', async (t) => {
  const configs = { ...compacted, 'delete.retention.ms': 0 }
  const cluster = await RecordCluster.create(t, [11], configs, { ...manual, checkpointIntervalMs: 1e9 })
  const producer = new TestProducer(cluster, 1)
  ok(await producer.send(['a=aborted']))
  await cluster.stop(11)
  await cluster.startBroker(11)
  await cluster.untilLeader(11)
  ok(await producer.end('abort'))
  await producer.transact('commit', 'b=1')
  await compact(cluster, 11, 11)
  await crash(cluster, 11)
  await cluster.startBroker(11)
  await cluster.untilLeader(11)
  t.same(await storedBatches(cluster, 11), ['2:b=1', '3:marker'])
  const { checkpoint } = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  t.same(decodeCheckpoint(checkpoint).transactions, [])
})

t.test('a fetch does not return aborted records whose abort was dropped while it read them', async (t) => {
  const cluster = await RecordCluster.create(t, [11], { ...compacted, 'delete.retention.ms': 0 }, manual)
  const producer = new TestProducer(cluster, 1)
  await producer.transact('abort', 'a=aborted')
  await producer.transact('commit', 'b=1')
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  const read = log.read.bind(log)
  log.read = async (from, maxBytes) => {
    log.read = read
    const batches = await read(from, maxBytes)
    for (let pass = 0; pass < 2; pass++) ok(await cluster.replicas().compact(cluster.id))
    return batches
  }
  t.has(await fetchStable(cluster, 0), { batches: { length: 0 } })
  t.same(await readCommitted(cluster), ['2:b=1'])
})

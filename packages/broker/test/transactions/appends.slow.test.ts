import { readBatchHeader, readRecords } from '@quorate/kafka-protocol'
import t, { type Test } from 'tap'
import { encodeMarker } from '../../src/records/partition/marker.ts'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'
import { fetchStable, readCommitted, TestProducer } from '../support/transactions.ts'

async function setUp(t: Test, replicas = [11], configs = {}) {
  const cluster = await RecordCluster.create(t, replicas, configs)
  const producers = async () => ok(await cluster.replicas().producers(cluster.id)).producers
  return { cluster, producers, producer: new TestProducer(cluster, 7) }
}

t.test('a marker has the bytes of Kafka, whatever the limits of the topic are', async (t) => {
  const { cluster, producer } = await setUp(t, [11], { 'max.message.bytes': 10, 'compression.type': 'gzip' })
  ok(await producer.end('commit', { producerEpoch: 3, coordinatorEpoch: 258 }))
  const [batch] = ok(await fetchStable(cluster, 0)).batches
  const flags = { isControl: true, isTransactional: true, compression: 'none' }
  t.has(readBatchHeader(batch!), { ...flags, producerId: 7, producerEpoch: 3, baseSequence: -1 })
  const [{ key, value } = {}] = readRecords(batch!)
  t.same([key, value], [Buffer.from('00000001', 'hex'), Buffer.from('000000000102', 'hex')])
  for (const field of [{ producerId: -1 }, { producerEpoch: 2 ** 15 }, { coordinatorEpoch: 0.5 }])
    t.has(await producer.end('abort', field), { error: 'INVALID_REQUEST' })
})

t.test('a client cannot append a marker, or a transactional batch without a transaction', async (t) => {
  const { cluster, producer } = await setUp(t)
  const transaction = { ...ok(producer.verify()), version: 1 } as const
  const marker = encodeMarker({ producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, isCommit: true }, 0)
  const results = [
    await cluster.append(marker, { transaction }),
    await cluster.append(batchOf(['a'], { isTransactional: true }), { transaction }),
    await cluster.append(producer.batch(['a'])),
  ]
  t.same(new Set(results.map(({ error }) => error)), new Set(['INVALID_RECORD']))
})

t.test('only the first batch of a transaction needs a token', async (t) => {
  const { cluster, producer } = await setUp(t)
  for (const token of [undefined, {}])
    t.has(await producer.send(['a'], { token }), { error: 'INVALID_TXN_STATE' })
  t.equal(ok(producer.verify()).token, ok(producer.verify()).token)
  ok(await producer.send(['a']))
  t.same(producer.verify(), { token: undefined, coordinatorEpoch: -1 })
  ok(await producer.send(['b'], { token: undefined }))
  const plain = batchOf(['c'], { producerId: 7, producerEpoch: 0, baseSequence: 2 })
  t.has(await cluster.append(plain), { error: 'INVALID_TXN_STATE' })
  ok(await producer.end('commit'))
  t.has(await producer.send(['c'], { token: undefined }), { error: 'INVALID_TXN_STATE' })
  producer.sequence = 1
  t.has(await producer.send(['b'], { token: undefined }), { baseOffset: 1 }, 'a duplicate needs none')
})

t.test('a marker that overtakes the verification invalidates its token', async (t) => {
  const { cluster, producer } = await setUp(t)
  const { token } = ok(producer.verify())
  const [marker, batch] = [producer.end('abort'), producer.send(['late'], { token })]
  t.has([await marker, await batch], [{ baseOffset: 0 }, { error: 'INVALID_TXN_STATE' }])
  t.has(cluster.status(), { lastStableOffset: 1 })
})

t.test('a marker of version 2 fences its own transaction, and leaves the next one its token', async (t) => {
  const { producer } = await setUp(t)
  const { token } = ok(producer.verify())
  ok(await producer.end('abort', { producerEpoch: 1, version: 2 }))
  t.has(await producer.send(['late'], { token, version: 2 }), { error: 'INVALID_PRODUCER_EPOCH' })
  producer.epoch = 1
  t.has(await producer.send(['next'], { token, version: 2 }), { baseOffset: 1 })
})

t.test('a failed write and a change of leadership invalidate a token', async (t) => {
  const { cluster, producer } = await setUp(t)
  const first = ok(producer.verify())
  cluster.faults(11).isFull = true
  t.has(await producer.send(['a'], first), { error: 'KAFKA_STORAGE_ERROR' })
  cluster.faults(11).isFull = false
  t.has(await producer.send(['a'], first), { error: 'INVALID_TXN_STATE' })

  const moved = await setUp(t, [11, 12])
  const second = ok(moved.producer.verify())
  await moved.cluster.lead(12)
  await moved.cluster.lead(11)
  t.has(await moved.producer.send(['a'], second), { error: 'INVALID_TXN_STATE' })
})

t.test('a marker keeps the sequence within an epoch, and fences earlier epochs', async (t) => {
  const { producer, producers } = await setUp(t)
  await producer.transact('commit', 'a', 'b')
  ok(await producer.send(['c']))
  const open = { producerEpoch: 0, lastSequence: 2, coordinatorEpoch: 0, transactionStartOffset: 3 }
  t.has(await producers(), [open])
  ok(await producer.end('abort', { producerEpoch: 1, coordinatorEpoch: 5 }))
  t.has(await producers(), [
    { producerEpoch: 1, lastSequence: -1, coordinatorEpoch: 5, transactionStartOffset: -1 },
  ])
  for (const result of [
    producer.verify(),
    await producer.send(['d'], { token: {} }),
    await producer.end('commit'),
  ])
    t.has(result, { error: 'INVALID_PRODUCER_EPOCH' })
  producer.epoch = 1
  t.has(await producer.end('commit', { coordinatorEpoch: 4 }), { error: 'TRANSACTION_COORDINATOR_FENCED' })
  t.has(await producer.send(['d']), { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
  producer.sequence = 0
  t.has(await producer.send(['d']), { baseOffset: 5 })
})

t.test('in version 2 a late marker does not end the next transaction', async (t) => {
  const { cluster, producer } = await setUp(t)
  const marker = { producerEpoch: 1, version: 2 } as const
  ok(await producer.send(['a'], { version: 2 }))
  ok(await producer.end('commit', marker))
  ok(await producer.end('commit', marker))
  Object.assign(producer, { epoch: 1, sequence: 0 })
  ok(await producer.send(['b'], { version: 2 }))
  t.has(await producer.end('commit', marker), { error: 'INVALID_PRODUCER_EPOCH' })
  t.same(await readCommitted(cluster), ['0:a'])
})

t.test('an unknown producer must start at 0 in version 2, and may retry in version 1', async (t) => {
  const { producer } = await setUp(t)
  producer.sequence = 5
  const attempts = async (version: 1 | 2) => [
    (await producer.send(['a'], { version })).error,
    (await producer.send(['a'], { version })).error,
  ]
  t.same(await attempts(2), ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'OUT_OF_ORDER_SEQUENCE_NUMBER'])
  ok(await producer.end('abort'))
  t.same(await attempts(1), ['NOT_LEADER_OR_FOLLOWER', undefined], 'a marker says nothing about sequences')
})

t.test('batches of committed offsets are never duplicates, and their epochs are checked', async (t) => {
  const { cluster, producer } = await setUp(t)
  const commit = (text: string) => {
    producer.sequence = 0
    return producer.send([text], {
      checksSequence: false,
      token: producer.verify().error ? {} : ok(producer.verify()).token,
    })
  }
  for (const text of ['a', 'b']) ok(await commit(text))
  ok(await producer.end('commit', { producerEpoch: 1 }))
  t.has(await commit('c'), { error: 'INVALID_PRODUCER_EPOCH' })
  t.same(await readCommitted(cluster), ['0:a', '1:b'])
})

t.test("an administrator's abort needs no earlier marker", async (t) => {
  const { cluster, producer } = await setUp(t)
  for (const coordinatorEpoch of [-1, 0]) {
    ok(await producer.send(['a']))
    ok(await producer.end('abort', { coordinatorEpoch }))
  }
  t.has(await producer.end('abort', { coordinatorEpoch: -1 }), { error: 'TRANSACTION_COORDINATOR_FENCED' })
  t.same([await readCommitted(cluster), cluster.status()!.lastStableOffset], [[], 4])
})

t.test('a full disk takes markers, and stays full', async (t) => {
  const { cluster, producer } = await setUp(t)
  ok(await producer.send(['a']))
  cluster.faults(11).isFull = true
  t.has(await producer.send(['b']), { error: 'KAFKA_STORAGE_ERROR' })
  await cluster.clock.advance(500)
  ok(await producer.end('commit'))
  t.same([await readCommitted(cluster), cluster.replicas().health().isDiskFull], [['0:a'], true])
})

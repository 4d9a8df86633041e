import { encodeBatch, readBatchHeader } from '@quorate/kafka-protocol'
import t from 'tap'
import { ProducerStates } from '../../src/records/partition/producer-states.ts'
import { ok } from '../support/record-cluster.ts'

const header = (baseSequence: number, { producerEpoch = 0, producerId = 7, count = 1 } = {}) =>
  readBatchHeader(
    encodeBatch(
      Array.from({ length: count }, () => ({ value: null })),
      { producerId, producerEpoch, baseSequence },
    ),
  )

function verdict(states: ProducerStates, ...batch: Parameters<typeof header>): string | number {
  const result = states.check(header(...batch))
  if (result === undefined) return 'append'
  return 'error' in result ? result.error : result.baseOffset
}

t.test('sequences continue, wrap around, and restart with a new epoch', async (t) => {
  const states = new ProducerStates()
  states.record(header(2 ** 31 - 2, { count: 3, producerEpoch: 1 }), 50, 0)
  t.equal(verdict(states, 1, { producerEpoch: 1 }), 'append')
  t.equal(verdict(states, 2 ** 31 - 2, { count: 3, producerEpoch: 1 }), 50)
  t.equal(verdict(states, 2 ** 31 - 2, { count: 2, producerEpoch: 1 }), 'OUT_OF_ORDER_SEQUENCE_NUMBER')
  t.equal(verdict(states, 1), 'INVALID_PRODUCER_EPOCH')
  t.equal(verdict(states, 1, { producerEpoch: 2 }), 'OUT_OF_ORDER_SEQUENCE_NUMBER')
  t.equal(verdict(states, 0, { producerEpoch: 2 }), 'append')
  t.equal(verdict(states, 0, { producerId: -1 }), 'append')
})

t.test(
  'an unknown producer above sequence 0 is accepted only when it retries its oldest batch',
  async (t) => {
    const states = new ProducerStates()
    t.same(
      [5, 6, 4, 5, 4].map((sequence) => verdict(states, sequence)),
      [
        'NOT_LEADER_OR_FOLLOWER',
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
        'NOT_LEADER_OR_FOLLOWER',
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
        'append',
      ],
    )
  },
)

t.test('five duplicates are still recognized after five batches were truncated', async (t) => {
  const states = new ProducerStates()
  for (let sequence = 0; sequence < 20; sequence++) states.record(header(sequence), 100 + sequence, 0)
  const truncated = new ProducerStates(states.before(115))
  t.same(
    [10, 14, 15].map((sequence) => verdict(truncated, sequence)),
    [110, 114, 'append'],
  )
})

t.test('producers expire, and the least recently used one is evicted at the limit', async (t) => {
  const states = new ProducerStates()
  const first = header(0)
  for (let producerId = 0; producerId <= 10_000; producerId++)
    states.record({ ...first, producerId }, producerId, producerId)
  t.same([states.describe().length, states.describe()[0]?.producerId], [10_000, 1])
  states.expire(10_000)
  t.match(states.describe(), [{ producerId: 10_000 }])
})

const transactional = (producerId: number) => ({ ...header(0), producerId, isTransactional: true })

t.test('a producer with an open transaction neither expires nor is evicted', async (t) => {
  const states = new ProducerStates()
  const first = header(0)
  states.record(transactional(0), 0, 0)
  for (let producerId = 1; producerId <= 10_000; producerId++)
    states.record({ ...first, producerId }, producerId, 0)
  t.match(states.describe(), { length: 10_000, 0: { producerId: 0 }, 1: { producerId: 2 } })
  states.expire(1)
  t.match(states.describe(), { length: 1, 0: { lastSequence: 0, transactionStartOffset: 0 } })
})

t.test('open transactions and tokens have limits, and tokens expire', async (t) => {
  const states = new ProducerStates()
  const batch = transactional(0)
  const tokenOf = (producerId: number) => ok(states.verification(producerId, 0, 0)).token
  const start = (producerId: number, token = tokenOf(producerId)) =>
    states.check({ ...batch, producerId }, { token, version: 1 })
  const evicted = tokenOf(0)
  for (let producerId = 1; producerId <= 10_000; producerId++) tokenOf(producerId)
  t.match(start(0, evicted), { error: 'INVALID_TXN_STATE' })
  const expired = tokenOf(0)
  states.expire(1)
  t.match(start(0, expired), { error: 'INVALID_TXN_STATE' })

  for (let producerId = 1; producerId <= 5_000; producerId++)
    states.record({ ...batch, producerId }, producerId, 0)
  t.match(start(0), { error: 'NOT_ENOUGH_REPLICAS' })
  states.record({ ...batch, producerId: 1 }, 5_001, 0, { isCommit: true, coordinatorEpoch: 0 })
  t.equal(start(0), undefined)
})

t.test('a transaction stays open when all batches that its producer remembers are truncated', async (t) => {
  const states = new ProducerStates()
  for (let offset = 0; offset < 20; offset++)
    states.record({ ...transactional(7), producerEpoch: 2, baseSequence: offset }, offset, 0)
  const truncated = new ProducerStates(states.before(5))
  t.match(truncated.describe(), [{ producerId: 7, producerEpoch: 2, transactionStartOffset: 0 }])
  t.equal(verdict(truncated, 5, { producerEpoch: 1 }), 'INVALID_PRODUCER_EPOCH')
})

import { given } from '@quorate/store'
import t from 'tap'
import { controller } from '../../src/definition.ts'

const broker = {
  brokerId: 1,
  brokerEpoch: 5,
  registeredAt: 5,
  incarnationId: 'i',
  endPoints: [],
  features: [],
  rack: null,
  logDirs: ['d'],
  fenced: false,
  inControlledShutdown: false,
}
const registered = { type: 'brokers', set: broker } as const

t.test('no two blocks of ids for producers share one', async (t) => {
  const request = { brokerId: 1, brokerEpoch: 5 }
  const first = given(controller, [registered]).when.allocateProducerIds(request)
  t.same(first.answer, { producerIdStart: 0, producerIdLen: 1_000 })
  const second = given(controller, [registered, ...first.records]).when.allocateProducerIds(request)
  t.same(second.answer, { producerIdStart: 1_000, producerIdLen: 1_000 })
})

t.test('a broker with a stale epoch gets no ids, and none are allocated beyond 2^53', async (t) => {
  const { when } = given(controller, [registered])
  t.match(when.allocateProducerIds({ brokerId: 1, brokerEpoch: 4 }).answer, { code: 'STALE_BROKER_EPOCH' })
  t.match(when.allocateProducerIds({ brokerId: 2, brokerEpoch: 5 }).answer, { code: 'STALE_BROKER_EPOCH' })
  const last = {
    type: 'producerIds',
    set: { brokerId: 1, brokerEpoch: 5, nextProducerId: 2 ** 53 - 1_000 },
  } as const
  const { answer, records } = given(controller, [registered, last]).when.allocateProducerIds({
    brokerId: 1,
    brokerEpoch: 5,
  })
  t.match(answer, { code: 'UNKNOWN_SERVER_ERROR' })
  t.same(records, [])
})

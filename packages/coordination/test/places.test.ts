import { given } from '@quorate/store'
import t from 'tap'
import { coordination } from '../src/records/index.ts'

const session = { id: 1, instance: 'one', opening: 1, timeoutMs: 10_000, info: {}, silentMs: 0 }
const ticket = { session: 1, name: 'lock/x', limit: 1, queuedAt: 0 }
const before = [
  { type: 'sessions', set: session },
  { type: 'tickets', set: { ...ticket, number: 1, token: 1 } },
] as const
const wanted = { number: 2, name: 'lock/x', limit: 1, waits: false }

t.test('releasing and requesting a lock again is one step, with a later token', async (t) => {
  const { answer, records } = given(coordination, before).when.changePlaces({
    session: 1,
    left: [1],
    wanted: [wanted],
  })
  t.same(answer, [])
  t.match(records, [
    { type: 'tickets', delete: [1, 1] },
    { type: 'tickets', set: { number: 2, token: 3 } },
  ])
})

t.test('of several callers that do not wait, one gets a free lock and the others are reported', async (t) => {
  const { answer, records } = given(coordination, before).when.changePlaces({
    session: 1,
    left: [1],
    wanted: [wanted, { ...wanted, number: 3 }, { ...wanted, number: 4 }],
  })
  t.same(answer, [3, 4])
  t.equal(records.length, 2)
})

t.test('a semaphore has room for as many as the strictest of them allows', async (t) => {
  const { when } = given(coordination, [
    before[0],
    { type: 'tickets', set: { ...ticket, number: 1, token: 1, limit: 2 } },
  ])
  const ask = (limits: readonly number[]) =>
    when.changePlaces({
      session: 1,
      left: [],
      wanted: limits.map((limit, index) => ({ ...wanted, number: 2 + index, limit })),
    }).answer
  t.same(ask([2, 3]), [3])
  t.same(ask([1, 3, 3]), [2, 4])
})

t.test('a request without a session is refused, and a release is not', async (t) => {
  const { when } = given(coordination, [])
  t.match(when.changePlaces({ session: 1, left: [], wanted: [wanted] }).answer, { code: 'session-over' })
  t.same(when.changePlaces({ session: 1, left: [1], wanted: [] }).answer, [])
})

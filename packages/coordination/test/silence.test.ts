import { given } from '@quorate/store'
import t from 'tap'
import { coordination } from '../src/records/index.ts'

const session = { id: 1, instance: 'one', opening: 1, timeoutMs: 10_000, info: {}, silentMs: 0 }

/** What a leader writes first, for everybody to see that it is there. */
const asked = { type: 'leaders', set: 1 }

/** What a leader writes that looks `up` milliseconds after it began, and has not heard the session. */
function written(up: number, silentMs: number): unknown {
  const { when } = given(coordination, [{ type: 'sessions', set: { ...session, silentMs } }], { up })
  return when.endSilent().records
}

t.test('missed time that earlier leaders recorded counts for the next one', async (t) => {
  t.same(written(1_250, 7_750), [asked, { type: 'sessions', delete: 1 }])
  const { when } = given(coordination, [{ type: 'sessions', set: { ...session, silentMs: 7_750 } }])
  t.same(when.renew({ id: 1 }).records, [{ type: 'sessions', set: session }], 'until it is heard again')
})

t.test('a long overdue instance may respond to a new leader before its session ends', async (t) => {
  t.same(written(1_200, 8_990), [asked])
})

t.test('a new leader soon records the sessions that have not renewed', async (t) => {
  t.same(written(1_200, 0), [asked])
  t.same(written(1_250, 0), [asked, { type: 'sessions', set: { ...session, silentMs: 1_250 } }])
  t.same(written(1_250, 700), [asked, { type: 'sessions', set: { ...session, silentMs: 1_950 } }])
})

t.test('a late request of an instance does not end the session that it opened since', async (t) => {
  const { when } = given(coordination, [{ type: 'sessions', set: { ...session, opening: 2 } }])
  const again = { instance: 'one', timeoutMs: 10_000, info: {} }
  t.match(when.open({ ...again, opening: 1 }), { answer: { code: 'late' }, records: [] })
  t.match(when.open({ ...again, opening: 3 }).records, [
    { type: 'sessions', delete: 1 },
    { type: 'sessions', set: { opening: 3 } },
  ])
})

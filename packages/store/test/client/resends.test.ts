import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { Resends } from '../../src/client/calls/resends.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test('any copy that overtakes its original proves a loss of earlier attempts only', async (t) => {
  const clock = manualClock()
  const resends = new Resends(clock)
  const call: Any = { input: new Uint8Array(1), isOver: false, attempt: 0, firstCopy: 0, lastCopy: -1 }
  const send = (): void => {
    call.attempt += 1
    resends.sent(call)
  }
  send()
  t.equal(resends.delayMs, 0)
  for (const _ of [2, 3]) {
    await clock.advance(500)
    resends.take([call], clock.now()).forEach(send)
  }
  t.equal(call.attempt, 3)
  t.equal(resends.delayMs, 50, 'a probe may be about to commit')
  t.equal(resends.answered(call, 1), false)
  t.equal(resends.answered(call, 2), true)
  t.same(resends.take([call], call.sentMs), [])
  t.same(resends.take([call], call.sentMs + 1), [call])
})

t.test('a pending call is not overdue, and its response overtakes no later call', async (t) => {
  const clock = manualClock()
  const resends = new Resends(clock)
  const [early, ...later]: Any[] = [0, 1, 2].map(() => ({
    input: new Uint8Array(4_096),
    isOver: false,
    attempt: 1,
    firstCopy: 0,
    lastCopy: -1,
  }))
  for (const call of [early, ...later]) {
    resends.sent(call)
    await clock.advance(500)
  }
  resends.renewed(early, false)
  await clock.advance(1)
  t.same(resends.take([early], clock.now()), [])
  resends.answered(early, 1)
  t.equal(resends.take(later, clock.now()).length, 1, 'only a probe is sent')
})

t.test('a deferred call waits in its own process, and is never overdue', async (t) => {
  const clock = manualClock()
  const resends = new Resends(clock)
  const call: Any = { input: new Uint8Array(1), isOver: false, attempt: 1, firstCopy: 0, lastCopy: -1 }
  resends.sent(call)
  resends.renewed(call, true)
  await clock.advance(2_000)
  t.same(resends.take([call], clock.now()), [])
})

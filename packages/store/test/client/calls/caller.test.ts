import { type ManualClock, manualClock } from '@quorate/base/testing'
import t from 'tap'
import { Caller } from '../../../src/client/calls/caller.ts'
import { StoreError } from '../../../src/errors.ts'
import type { Recipient } from '../../../src/protocol/reply.ts'

const timeoutMs = 1_000
const refuse = (attempt: Recipient): void => attempt.resolve({ kind: 'not-leader' })

/** What happens to the attempts of a command, which are numbered from 0. Without `onAttempt`, no leader is known. */
interface Situation {
  readonly name: string
  readonly mayHaveEffect: boolean
  readonly onAttempt?: (attempt: Recipient, number: number) => void
}

const situations: readonly Situation[] = [
  { name: 'was never sent', mayHaveEffect: false },
  { name: 'was always refused', mayHaveEffect: false, onAttempt: refuse },
  { name: 'is in flight', mayHaveEffect: true, onAttempt() {} },
  {
    name: 'was refused after a lost response',
    mayHaveEffect: true,
    onAttempt: (attempt, number) => (number === 0 ? attempt.reject(new Error('lost')) : refuse(attempt)),
  },
]

/** Calls a command, and runs `end` after half its timeout. @returns the code of its error */
async function codeOf(
  { onAttempt }: Situation,
  end: (caller: Caller, clock: ManualClock) => void | Promise<void>,
): Promise<string | undefined> {
  const clock = manualClock()
  let attempts = 0
  const caller = new Caller({
    clock,
    random: () => 0,
    timeoutMs,
    offset: () => 0,
    send: (_leaderId, _request, attempt) => onAttempt?.(attempt, attempts++),
  })
  if (onAttempt !== undefined) caller.leadership({ term: 1, leaderId: 1, isOwn: false })
  const called = caller.call('pay', new Uint8Array(), () => undefined).catch(({ code }: StoreError) => code)
  await clock.advance(timeoutMs / 2)
  await end(caller, clock)
  return clock.settle(called, 0)
}

for (const situation of situations) {
  const { name, mayHaveEffect } = situation
  const atClose = mayHaveEffect ? 'STORE_OUTCOME_UNKNOWN' : 'STORE_CLOSED'
  const atTimeout = mayHaveEffect ? 'STORE_OUTCOME_UNKNOWN' : 'STORE_NO_LEADER'

  t.test(`a command that ${name} fails with ${atClose} when its caller closes`, async (t) => {
    const closed = new StoreError('STORE_CLOSED', 'the client is closed')
    t.equal(await codeOf(situation, (caller) => caller.close(closed)), atClose)
  })

  t.test(`a command that ${name} fails with ${atTimeout} at its timeout`, async (t) => {
    t.equal(await codeOf(situation, (_, clock) => clock.advance(timeoutMs / 2)), atTimeout)
  })
}

import { assertInvariant } from '@quorate/base/internal'

/**
 * The life of a member, which outlasts its sessions.
 *
 * | Phase      | The member                                         | Next phases                |
 * | ---------- | -------------------------------------------------- | -------------------------- |
 * | joining    | has never been online, and `joinFleet` waits       | joined, cancelling, failed |
 * | joined     | opens another session whenever one ends            | stopping, failed           |
 * | cancelling | leaves before it was ever online                   | closed                     |
 * | stopping   | hands its work over                                | closed                     |
 * | failed     | is gone, because its store or its first join ended | closed                     |
 * | closed     | is gone, and `close` was called                    | none                       |
 */
type Phase = 'joining' | 'joined' | 'cancelling' | 'stopping' | 'failed' | 'closed'

/**
 * How far the member is in its present session. From any stage, the end of the session leads to `reading`.
 *
 * | Stage    | The member                                                      | Next stages        |
 * | -------- | --------------------------------------------------------------- | ------------------ |
 * | reading  | has no session, or lacks the rows up to its beginning           | caughtUp, admitted |
 * | caughtUp | has those rows, and has told the leader                         | admitted           |
 * | admitted | is online for the leader, and waits for a renewal that is valid | working            |
 * | working  | may run its units                                               | admitted           |
 */
type Stage = 'reading' | 'caughtUp' | 'admitted' | 'working'

/** By event, the next state for each state that the event changes. */
type Transitions<Event extends string, State extends string> = Record<Event, Partial<Record<State, State>>>

const phases: Transitions<'online' | 'close' | 'end', Phase> = {
  online: { joining: 'joined' },
  close: { joining: 'cancelling', joined: 'stopping', failed: 'closed' },
  end: { joining: 'failed', joined: 'failed', cancelling: 'closed', stopping: 'closed' },
}

const stages: Transitions<'caughtUp' | 'admitted' | 'renewed' | 'expired' | 'over', Stage> = {
  caughtUp: { reading: 'caughtUp' },
  admitted: { reading: 'admitted', caughtUp: 'admitted' },
  renewed: { admitted: 'working' },
  expired: { working: 'admitted' },
  over: { caughtUp: 'reading', admitted: 'reading', working: 'reading' },
}

/** The phase and the stage of a member. It is pure: `Member` reports the events, and acts on the transitions. */
export class MemberStates {
  #phase: Phase = 'joining'
  #stage: Stage = 'reading'

  /** Whether `joinFleet` still waits for this member. */
  get isJoining(): boolean {
    return this.#phase === 'joining' || this.#phase === 'cancelling'
  }

  /** Whether `close` was called. */
  get isClosing(): boolean {
    return this.#phase === 'cancelling' || this.#phase === 'stopping' || this.#phase === 'closed'
  }

  get isGone(): boolean {
    return this.#phase === 'failed' || this.#phase === 'closed'
  }

  /** Whether the leader has put the present session online. */
  get isAdmitted(): boolean {
    return this.#stage === 'admitted' || this.#stage === 'working'
  }

  /** @returns whether the event has changed the phase */
  onMember(event: keyof typeof phases): boolean {
    assertInvariant(event !== 'online' || this.isAdmitted, 'only the leader puts a member online')
    const next = phases[event][this.#phase]
    this.#phase = next ?? this.#phase
    return next !== undefined
  }

  /** @returns whether the event has changed the stage */
  onSession(event: keyof typeof stages): boolean {
    const next = stages[event][this.#stage]
    this.#stage = next ?? this.#stage
    return next !== undefined
  }
}

import type { Clock } from '@quorate/base'
import { Turn } from '@quorate/base/internal'
import { Refusal } from '@quorate/store'
import { CoordinationError } from '../../errors.ts'
import type { OpenedSession, SessionRequests } from '../../session/session.ts'
import { timing } from '../../session/timing.ts'
import { limits } from '../limits.ts'
import type { Outcome } from '../records/member-commands.ts'
import type { MemberState } from '../records/tables.ts'
import type { Connection } from './connection.ts'

/** Dependencies of {@link MemberRequests}. */
export interface MemberRequestsOptions {
  readonly attempt: Connection['attempt']
  readonly clock: Clock
  readonly member: string
  /** Known only to this process. */
  readonly secret: string
  readonly info: unknown
  /** What the next heartbeat says. */
  readonly progress: () => { readonly applied: number; readonly isStopping: boolean }
  readonly onState: (session: number, state: MemberState | 'behind') => void
  /** No leader has lasted long enough to end a session. */
  readonly onUnstable: () => void
  readonly onOver: (session: number) => void
  /** A request failed. It is sent again with the next heartbeat. */
  readonly onError: (error: unknown) => void
}

/** The heartbeats in a row, each answered by a leader within its grace period, after which that is reported. */
const maxNewLeaders = 10

/** The requests of one member to the leader. */
export class MemberRequests implements SessionRequests {
  readonly #options: MemberRequestsOptions
  /** The outcomes of one event-loop tick share a command. */
  readonly #turn = new Turn(() => void this.#sendOutcomes())
  /** The outcomes of one session that the leader has not acknowledged, in order. */
  #pending: { readonly session: number; readonly outcomes: Outcome[] } | undefined
  #isReporting = false
  /** When it was last refused because another process has its id, and for how long that has lasted. */
  #refused: { readonly atMs: number; readonly forMs: number } | undefined
  #newLeaders = 0

  constructor(options: MemberRequestsOptions) {
    this.#options = options
  }

  async open(): Promise<OpenedSession | Refusal> {
    const { attempt, clock, member, secret, info, onError } = this.#options
    const answer = await this.#reporting(attempt.join({ member, secret, info }))
    if (!(answer instanceof Refusal)) {
      this.#refused = undefined
      return answer
    }
    if (answer.code === 'limit-exceeded') {
      onError(new CoordinationError('COORDINATION_LIMIT_EXCEEDED', answer.details.limit, { member }))
      return answer
    }
    // The session of a process that has crashed falls silent within its timeout. A long gap between two refusals does not count:
    // this process or the leader was paused, and `isActive` may describe the time before.
    const { isActive, timeoutMs } = answer.details
    const { atMs = clock.now(), forMs = 0 } = this.#refused ?? {}
    const gapMs = Math.min(clock.now() - atMs, timing.renewedEvery * timeoutMs)
    this.#refused = { atMs: clock.now(), forMs: forMs + gapMs }
    if (isActive && this.#refused.forMs >= timeoutMs) {
      const message = `another running process is the member '${member}'; give each process its own id`
      onError(new CoordinationError('COORDINATION_MEMBER_EXISTS', message, { member }))
    }
    return answer
  }

  async renew(session: number): Promise<unknown> {
    const { attempt, member, secret, progress, onState } = this.#options
    this.#turn.touch()
    const answer = await this.#reporting(attempt.heartbeat({ member, secret, session, ...progress() }))
    if (answer instanceof Refusal) return answer
    this.#newLeaders = answer.isLeaderNew ? this.#newLeaders + 1 : 0
    if (this.#newLeaders >= maxNewLeaders) this.#options.onUnstable()
    onState(session, answer.state)
    // One such heartbeat is normal. If it lasts, the session expires, and that is reported.
    if (answer.state === 'behind') throw new Error('the member has not received its latest changes')
    return answer
  }

  report(session: number, outcome: Outcome): void {
    // The end of a session has released its units.
    if (this.#pending?.session !== session) this.#pending = { session, outcomes: [] }
    this.#pending.outcomes.push(outcome)
    this.#turn.touch()
  }

  /** Sends no further outcome. */
  close(): void {
    this.#pending = undefined
  }

  async #sendOutcomes(): Promise<void> {
    const pending = this.#pending
    if (this.#isReporting || pending === undefined || pending.outcomes.length === 0) return
    const { attempt, member, secret, onOver, onError } = this.#options
    const { session } = pending
    const outcomes = pending.outcomes.slice(0, limits.unitsPerStep)
    this.#isReporting = true
    try {
      const answer = await attempt.report({ member, secret, session, outcomes })
      pending.outcomes.splice(0, answer instanceof Refusal ? Infinity : outcomes.length)
      if (answer instanceof Refusal) onOver(session)
      this.#turn.touch()
    } catch (error) {
      onError(error)
    } finally {
      this.#isReporting = false
    }
  }

  async #reporting<Answer>(request: Promise<Answer>): Promise<Answer> {
    try {
      return await request
    } catch (error) {
      this.#options.onError(error)
      throw error
    }
  }
}

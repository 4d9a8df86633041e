import { type Clock, errorCode, type Logger, type Random, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { CoordinationError } from '../../errors.ts'
import { isPassing } from '../../passing.ts'
import { Session } from '../../session/session.ts'
import type { MemberState } from '../records/tables.ts'
import type { Connection, OwnChange } from './connection.ts'
import { MemberStates } from './member-states.ts'
import { MemberRequests } from './requests.ts'
import { Runs, type RunsOptions } from './runs.ts'

/** This process as a member of a fleet. */
export interface FleetMember extends AsyncDisposable {
  readonly id: string
  /**
   * `online` while it may run work. It is `fenced` while its session is not renewed, and then joins again by itself. It is `stopping`
   * during `close`, and `gone` afterwards, or once its store has closed or failed.
   */
  readonly state: MemberState
  /**
   * Hands the work over, and leaves the fleet. Call it before closing the store. It resolves within `closeTimeoutMs`, and never
   * rejects. Idempotent.
   *
   * The placement has half of that time to move the units. Then the member aborts the rest. If a `work` has not returned at the
   * end, the member reports COORDINATION_WORK_STUCK, and its units stay until its session expires.
   */
  close(): Promise<void>
}

/** Dependencies of a {@link Member}. */
export interface MemberOptions extends Pick<RunsOptions, 'work'> {
  readonly connection: Connection
  readonly id: string
  readonly secret: string
  readonly info: unknown
  /** @default the session timeout */
  readonly closeTimeoutMs: number | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** Paces the requests to join, at a fifth of it, until the leader has told the fleet's session timeout. */
const joiningTimeoutMs = 2_500
/** Milliseconds before a failed change feed is opened again. */
const reopenMs = 1_000
const storeEnded: ReadonlySet<string | undefined> = new Set(['STORE_CLOSED', 'STORE_FAILED', 'STORE_MOVED'])

/** The life cycle of a member: it holds a session, follows its rows, and passes them to its {@link Runs}. */
export class Member implements FleetMember {
  readonly id: string
  readonly #options: MemberOptions
  readonly #requests: MemberRequests
  readonly #session: Session
  readonly #runs: Runs
  readonly #states = new MemberStates()
  readonly #joined = Promise.withResolvers<void>()
  /** Resolves when a stopping member has nothing more to wait for from the leader. */
  readonly #released = Promise.withResolvers<void>()
  /** Ends the wait before a failed change feed is opened again. */
  readonly #gone = new AbortController()
  /** Ends the present change feed. */
  #feed = new AbortController()
  /** `#applied` when the feed was last reopened because the member was behind. */
  #reopenedAt: number | undefined
  /** The offset of the rows that this member has. */
  #applied = 0
  #closing: Promise<void> | undefined

  constructor(options: MemberOptions) {
    const { connection, clock } = options
    this.id = options.id
    this.#options = options
    this.#requests = new MemberRequests({
      ...options,
      attempt: connection.attempt,
      member: options.id,
      progress: () => ({ applied: this.#applied, isStopping: this.#states.isClosing }),
      onState: (session, state) => this.#told(session, state),
      onUnstable: () =>
        options.logger.warn(
          { code: 'COORDINATION_LEADER_UNSTABLE' },
          'the leader changes so often that the sessions of lost members end late or never; on PostgreSQL or etcd, give every process `listen`',
        ),
      onOver: (session) => this.#session.over(session),
      onError: (error) => this.#failed(error),
    })
    this.#session = new Session(
      { requests: this.#requests, clock, timeoutMs: joiningTimeoutMs },
      { renewed: () => this.#renewed(), expired: (reason) => this.#fence(reason) },
    )
    this.#runs = new Runs({
      ...options,
      session: this.#session,
      report: (outcome) => {
        const { id } = this.#session
        if (id !== undefined) this.#requests.report(id, outcome)
      },
    })
  }

  get state(): MemberState {
    if (this.#states.isGone) return 'gone'
    if (this.#states.isClosing) return 'stopping'
    return this.#session.isValid && this.#states.isAdmitted ? 'online' : 'fenced'
  }

  /** Resolves when the member is online. If it rejects, the member is gone. */
  async join(signal: AbortSignal | undefined): Promise<void> {
    this.#session.renew()
    void this.#follow()
    try {
      await raceSignal(this.#joined.promise, signal)
    } catch (error) {
      await this.close()
      throw error
    }
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(): Promise<void> {
    const { clock, logger, closeTimeoutMs = this.#session.timeoutMs } = this.#options
    const reason = new CoordinationError('COORDINATION_CLOSED', 'the member was closed')
    const ended = new AbortController()
    const after = (ms: number): Promise<void> => sleep(clock, ms, ended.signal).catch(() => undefined)
    const limit = after(closeTimeoutMs)
    this.#states.onMember('close')
    if (this.#session.isValid) this.#session.renew()
    else this.#released.resolve()
    await Promise.race([this.#released.promise, after(closeTimeoutMs / 2)])
    await Promise.race([Promise.all([this.#runs.close(reason), this.#released.promise]), limit])
    ended.abort()
    const units = this.#end(reason)
    if (units.length === 0) return
    logger.warn(
      { code: 'COORDINATION_WORK_STUCK', unit: units[0], count: units.length },
      'the work of a unit has not returned within closeTimeoutMs, so the unit moves when the session expires',
    )
  }

  /** Stops everything permanently. @returns the units whose work has not returned */
  #end(reason: CoordinationError): string[] {
    this.#states.onMember('end')
    this.#gone.abort(reason)
    this.#feed.abort(reason)
    void this.#runs.close(reason)
    this.#session.close()
    this.#requests.close()
    this.#released.resolve()
    return this.#runs.abandon()
  }

  #told(session: number, state: MemberState | 'behind'): void {
    if (state === 'gone') this.#session.over(session)
    else if (state === 'behind') this.#reopenFeed()
    else if (state === 'online' && session === this.#session.id) this.#states.onSession('admitted')
  }

  #renewed(): void {
    this.#states.onSession('renewed')
    this.#runs.resume()
    this.#announceCatchUp()
    if (this.state === 'online' && this.#states.onMember('online')) this.#joined.resolve()
  }

  #fence(reason: CoordinationError): void {
    const wasOnline = this.#states.onSession('expired')
    this.#runs.abortAll(reason)
    if (this.#session.id === undefined && !this.#states.isClosing) this.#readAfresh()
    if (this.#states.isClosing) {
      // Otherwise it would join again.
      this.#session.close()
      this.#released.resolve()
    } else if (wasOnline) {
      this.#options.logger.warn(
        { code: reason.code },
        'the member is fenced and has stopped its work, because its session was not renewed or it receives no changes',
      )
    }
  }

  /** The leader puts a member online at the first heartbeat after it has caught up, which need not wait for its turn. */
  #announceCatchUp(): void {
    const { id } = this.#session
    if (id !== undefined && this.#applied > id && this.#states.onSession('caughtUp')) this.#session.renew()
  }

  /** The next session may be in a store whose offsets have gone back, where the present ones mean nothing. */
  #readAfresh(): void {
    this.#states.onSession('over')
    if (this.#applied === 0) return
    this.#applied = 0
    this.#feed.abort()
  }

  /** The node that serves the feed may be silent, which the feed itself notices only after the session has expired. */
  #reopenFeed(): void {
    // Only once, so that a slow transfer can finish.
    if (this.#reopenedAt === this.#applied) return
    this.#reopenedAt = this.#applied
    this.#feed.abort()
  }

  async #follow(): Promise<void> {
    const { connection, clock } = this.#options
    while (!this.#states.isGone) {
      const feed = (this.#feed = new AbortController()).signal
      try {
        for await (const change of connection.changes(feed)) if (!feed.aborted) this.#apply(change)
        if (!feed.aborted) this.#giveUp(new CoordinationError('COORDINATION_CLOSED', 'the store was closed'))
      } catch (error) {
        if (storeEnded.has(errorCode(error))) return this.#giveUp(error)
        this.#failed(error)
        await sleep(clock, reopenMs, this.#gone.signal).catch(() => undefined)
      }
    }
  }

  #apply(change: OwnChange): void {
    const { offset, member } = change
    const { id } = this.#session
    this.#applied = offset
    if (id !== undefined && offset > id && (member?.session !== id || member.state === 'gone'))
      this.#session.over(id)
    this.#runs.apply(change)
    this.#announceCatchUp()
  }

  #failed(error: unknown): void {
    if (this.#states.isGone) return
    const code = errorCode(error)
    // Whether it is this member's own store that has closed or failed, only the change feed tells.
    const isLasting = this.#states.isJoining && !isPassing(error) && !storeEnded.has(code)
    if (isLasting || code === 'STORE_MOVED') return this.#giveUp(error)
    this.#options.logger.warn(
      { code: 'COORDINATION_REQUEST_FAILED', err: error },
      'a request of the member failed, and is retried',
    )
  }

  #giveUp(cause: unknown): void {
    if (this.#states.isGone) return
    const message =
      'the member is gone, because its store has closed or failed; close a member before its store'
    const { isJoining } = this.#states
    this.#end(new CoordinationError('COORDINATION_CLOSED', message, {}, { cause }))
    if (isJoining) this.#joined.reject(cause)
    else this.#options.logger.warn({ code: 'COORDINATION_CLOSED', err: cause }, message)
  }
}

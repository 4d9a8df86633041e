import { type Clock, errorCode, type Logger, silentLogger, sleep } from '@quorate/base'
import { errorMessage, limitRepeats } from '@quorate/base/internal'
import { Refusal } from '@quorate/store'
import type { Cluster } from './cluster.ts'
import { Config } from './config/config.ts'
import type { ConfigSchemas } from './config/schemas.ts'
import type { CoordinationStore } from './coordination-store.ts'
import { CoordinationError } from './errors.ts'
import type { Hold } from './locks/hold.ts'
import { type LockOptions, Locks, type Work } from './locks/locks.ts'
import { LockSession } from './locks/lock-session.ts'
import { Places } from './locks/places.ts'
import { isPassing } from './passing.ts'
import { type QueueStatus, queueStatuses } from './locks/status.ts'
import { checkInfo } from './members/check-info.ts'
import { Members } from './members/members.ts'
import { checkName } from './names.ts'
import type { CoordinationMetrics } from './observing/metrics.ts'
import { Observer } from './observing/observer.ts'
import { Session } from './session/session.ts'

/** Milliseconds before a claim is retried. */
const retryMs = 100
/** Milliseconds that a due time may be ahead of the leader's clock before that is reported. */
const maxClockLeadMs = 60_000

/** Dependencies of a {@link ClusterNode}. */
export interface ClusterNodeOptions<Info, Schemas> {
  readonly store: CoordinationStore
  readonly clock: Clock
  /** Unique among all instances, past and present. */
  readonly instance: string
  readonly info: Info
  readonly schemas: Schemas
  readonly sessionTimeoutMs: number
  /** @default silentLogger */
  readonly logger?: Logger
  /** They must not throw. */
  readonly metrics?: CoordinationMetrics | undefined
  /** Called when it is closed. */
  readonly release: () => Promise<void>
}

/** One instance of a service. */
export class ClusterNode<Info, Schemas extends ConfigSchemas> implements Cluster<Info, Schemas> {
  readonly members: Members<Info>
  readonly config: Config<Schemas>
  readonly #options: ClusterNodeOptions<Info, Schemas>
  readonly #requests: LockSession
  readonly #session: Session
  readonly #places: Places
  readonly #locks: Locks
  readonly #observer: Observer
  readonly #logger: Logger
  readonly #stop = new AbortController()
  #claims = 0
  #closing: Promise<void> | undefined

  constructor(options: ClusterNodeOptions<Info, Schemas>) {
    const { store, schemas, sessionTimeoutMs: timeoutMs } = options
    this.#options = options
    this.#observer = new Observer(options.instance, options.clock, options.metrics)
    this.#logger = limitRepeats(options.logger ?? silentLogger, options.clock)
    this.members = new Members(store)
    this.config = new Config(store, schemas)
    this.#requests = new LockSession(store, options.instance, timeoutMs, options.info)
    this.#session = new Session(
      { requests: this.#requests, clock: options.clock, timeoutMs },
      {
        renewed: () => this.#places.renewed(),
        expired: (reason) => {
          this.#places.expired(reason)
          this.#observer.sessionLost(reason)
        },
        unreachable: (reason) => this.#places.giveUp(reason),
        failed: (error) => this.#sessionFailed(error),
      },
    )
    this.#places = new Places(store, this.#session, this.#observer)
    this.#locks = new Locks(this.#places)
  }

  /** Opens the session. */
  start(): void {
    this.#session.renew()
    void this.#follow()
  }

  lock<T>(name: string, work: Work<T>, options?: LockOptions): Promise<T> {
    return this.#locks.lock(name, work, options)
  }

  semaphore<T>(
    name: string,
    limit: number,
    work: Work<T>,
    options?: Omit<LockOptions, 'shared'>,
  ): Promise<T> {
    return this.#locks.semaphore(name, limit, work, options)
  }

  lead(name: string, options?: { readonly signal?: AbortSignal }): AsyncIterable<Hold> {
    return this.#locks.lead(name, options)
  }

  barrier(name: string, parties: number, { signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    return this.#locks.barrier(name, parties, signal)
  }

  async count(name: string, by = 1): Promise<number> {
    checkName(name)
    const answer = await this.#options.store.attempt.add({ name, by })
    if (!(answer instanceof Refusal)) return answer
    const message = `adding ${by} to the counter '${name}' would exceed the safe integer range`
    throw new CoordinationError('COORDINATION_LIMIT_EXCEEDED', message, { name, by })
  }

  async claimRun(
    task: string,
    dueAt: number,
    { timeoutMs = 10_000 }: { readonly timeoutMs?: number } = {},
  ): Promise<boolean> {
    checkName(task)
    const { store, clock, instance } = this.#options
    this.#claims += 1
    const claimant = `${instance}.${this.#claims}`
    const dueMs = clock.now() + timeoutMs
    for (;;) {
      try {
        const claiming = store.attempt.claim({ task, slot: dueAt, claimant })
        const [isGranted] = await Promise.all([claiming, this.#checkDueTime(task, dueAt)])
        return isGranted
      } catch (error) {
        // A retry is safe: the claimant is unique to this call.
        if (!isPassing(error) || clock.now() >= dueMs) throw error
        await sleep(clock, retryMs)
      }
    }
  }

  async sync({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    this.#stop.signal.throwIfAborted()
    await this.#options.store.barrier(signal && { signal })
  }

  async describe(info: Info): Promise<void> {
    checkInfo('describe', info)
    this.#requests.info = info
    // The opening in flight has the previous one.
    if (this.#session.id === undefined) await this.#session.opening
    const { id } = this.#session
    if (id !== undefined) await this.#options.store.attempt.describe({ id, info: this.#requests.info })
  }

  queues(): Iterable<QueueStatus> {
    return queueStatuses(this.#options.store.image.tickets)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #sessionFailed(err: unknown): void {
    if (!this.#session.isValid) this.#places.giveUp(err)
    // The application has closed its own store first.
    if (errorCode(err) === 'STORE_CLOSED') return
    const message = `cannot open or renew the session of this instance: ${errorMessage(err)}`
    this.#logger.warn({ code: 'COORDINATION_SESSION_FAILED', err }, message)
  }

  async #checkDueTime(task: string, dueAt: number): Promise<void> {
    // The claim reports a missing leader, and an authorization may deny this command.
    const leaderMs = await this.#options.store.attempt.leaderTime({}).catch(() => Infinity)
    const aheadMs = dueAt - leaderMs
    if (aheadMs <= maxClockLeadMs) return
    this.#logger.warn(
      { code: 'COORDINATION_CLOCK_SKEW', task, dueAt, aheadMs },
      "a run was claimed more than a minute before it is due by the leader's clock, and will not be granted again. Check the clocks of this machine and the leader",
    )
  }

  async #close(): Promise<void> {
    const reason = new CoordinationError('COORDINATION_CLOSED', 'the cluster was closed')
    this.#stop.abort(reason)
    this.#places.close(reason)
    const { id } = this.#session
    this.#session.close()
    // If no leader responds, the session expires later.
    if (id !== undefined) await this.#options.store.attempt.close({ id }).catch(() => undefined)
    await this.#options.release()
  }

  /** Re-examines the queues that changed, and renews the session with each new leader. */
  async #follow(): Promise<void> {
    const { store } = this.#options
    const { signal } = this.#stop
    let { leaders } = store.image
    for await (const { image, rows } of store.changes({ signal, readLog: false })) {
      if (image.leaders !== leaders) this.#session.renew()
      leaders = image.leaders
      this.#observer.sessions(image.sessions.size)
      // Computing the changed rows is not free.
      if (!this.#places.isWaiting) continue
      const names = new Set<string>()
      for (const { before, after } of rows.tickets) {
        const name = (after ?? before)?.name
        if (name !== undefined) names.add(name)
      }
      this.#places.changed(names)
    }
  }
}

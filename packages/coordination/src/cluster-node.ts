import { type Clock, sleep } from '@quorate/base'
import { Refusal } from '@quorate/store'
import type { Cluster } from './cluster.ts'
import { Config } from './config/config.ts'
import type { ConfigSchemas } from './config/schemas.ts'
import type { CoordinationStore } from './coordination-store.ts'
import { CoordinationError } from './errors.ts'
import type { Hold } from './locks/hold.ts'
import { type LockOptions, Locks, type Work } from './locks/locks.ts'
import { Places } from './locks/places.ts'
import { isPassing } from './passing.ts'
import { type QueueStatus, queueStatuses } from './locks/status.ts'
import { Members } from './members/members.ts'
import { checkName } from './names.ts'
import type { CoordinationMetrics } from './observing/metrics.ts'
import { Observer } from './observing/observer.ts'
import { Session } from './session/session.ts'

/** Milliseconds before a claim is asked for again. */
const retryMs = 100

/** What an instance is made of. */
export interface ClusterNodeOptions<Info, Schemas> {
  readonly store: CoordinationStore
  readonly clock: Clock
  /** Unlike every other one's, and every earlier one's. */
  readonly instance: string
  readonly info: Info
  readonly schemas: Schemas
  readonly sessionTimeoutMs: number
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
  readonly #session: Session
  readonly #places: Places
  readonly #locks: Locks
  readonly #observer: Observer
  readonly #stop = new AbortController()
  #claims = 0
  #closing: Promise<void> | undefined

  constructor(options: ClusterNodeOptions<Info, Schemas>) {
    const { store, schemas, sessionTimeoutMs: timeoutMs } = options
    this.#options = options
    this.#observer = new Observer(options.instance, options.clock, options.metrics)
    this.members = new Members(store)
    this.config = new Config(store, schemas)
    this.#session = new Session(
      { ...options, timeoutMs },
      {
        renewed: () => this.#places.renewed(),
        expired: (reason) => {
          this.#places.expired(reason)
          this.#observer.sessionLost(reason)
        },
        unreachable: (reason) => this.#places.giveUp(reason),
      },
    )
    this.#places = new Places(store, this.#session, this.#observer)
    this.#locks = new Locks(this.#places)
  }

  /** Takes part from now on. */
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
    const message = `the counter '${name}' would leave the whole numbers that JavaScript can hold`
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
        return await store.attempt.claim({ task, slot: dueAt, claimant })
      } catch (error) {
        // To ask again does no harm: the claim is this call's own.
        if (!isPassing(error) || clock.now() >= dueMs) throw error
        await sleep(clock, retryMs)
      }
    }
  }

  describe(info: Info): Promise<void> {
    return this.#session.describe(info)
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

  async #close(): Promise<void> {
    this.#stop.abort()
    this.#places.close(new CoordinationError('COORDINATION_CLOSED', 'the cluster was left'))
    // Where nobody answers, the leader ends the session by itself.
    await this.#session.close().catch(() => undefined)
    await this.#options.release()
  }

  /** Looks at the queues that others have left, and tells new leaders that this instance is there. */
  async #follow(): Promise<void> {
    const { store } = this.#options
    const { signal } = this.#stop
    let { leaders } = store.image
    for await (const { image, rows } of store.changes({ signal })) {
      if (image.leaders !== leaders) this.#session.renew()
      leaders = image.leaders
      this.#observer.sessions(image.sessions.size)
      // To look at what changed costs as much as the change.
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

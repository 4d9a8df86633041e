import type { Config } from './config/config.ts'
import type { ConfigSchemas } from './config/schemas.ts'
import type { Hold } from './locks/hold.ts'
import type { LockOptions, Work } from './locks/locks.ts'
import type { QueueStatus } from './locks/status.ts'
import type { Members } from './members/members.ts'

/** One instance's handle on the locks, members and configuration that a service shares. */
export interface Cluster<
  Info = unknown,
  Schemas extends ConfigSchemas = ConfigSchemas,
> extends AsyncDisposable {
  /**
   * Runs `work` while holding the lock `name`, and returns its result. Callers are served in order of arrival.
   *
   * Unless `awaitRelease` is false, the call settles after the release is committed, so the lock is then free on every instance.
   * If this process dies or is cut off, the lock is released earlier, and the signal aborts before another caller can get it. If
   * the call rejects with one of the codes below, `work` has not started.
   *
   * @throws what `work` throws; COORDINATION_LOCK_HELD, COORDINATION_LOCK_NESTED, COORDINATION_NAME_INVALID,
   *   COORDINATION_LIMIT_EXCEEDED, COORDINATION_UNREACHABLE, COORDINATION_CLOSED, or the reason of `options.signal`
   */
  lock<T>(name: string, work: Work<T>, options?: LockOptions): Promise<T>

  /** Like {@link lock}, for up to `limit` holders. A lock and a semaphore of one name share a queue. @throws what {@link lock} throws */
  semaphore<T>(name: string, limit: number, work: Work<T>, options?: Omit<LockOptions, 'shared'>): Promise<T>

  /**
   * Elects one leader among the callers. Each iteration is a term, which lasts until the loop body ends or the term's signal
   * aborts. The caller then rejoins the end of the queue.
   *
   *     for await (const { signal } of cluster.lead('scheduler')) await schedule(signal)
   *
   * The loop ends when the cluster is closed or `options.signal` aborts.
   */
  lead(name: string, options?: { readonly signal?: AbortSignal }): AsyncIterable<Hold>

  /**
   * Resolves for all waiting callers once there are `parties` of them. Later callers form the next group.
   *
   * @throws what {@link lock} throws
   */
  barrier(name: string, parties: number, options?: { readonly signal?: AbortSignal }): Promise<void>

  /** Adds `by` to a counter exactly once, and returns the new value. Counters start at 0. @default by 1 */
  count(name: string, by?: number): Promise<number>

  /**
   * Returns true to at most one caller for each `dueAt` of `task`; that caller runs it. If it dies first, the run is missed.
   *
   * A due time older than the 16 latest past ones is refused, and so is one beyond 256 future ones. One that is more than a
   * minute ahead of the leader's clock is logged as COORDINATION_CLOCK_SKEW.
   *
   * @param dueAt - the scheduled time in milliseconds since 1970, the same on every instance
   * @throws COORDINATION_NAME_INVALID; what a store's `execute` throws, if no leader responds within `timeoutMs` (default 10_000)
   */
  claimRun(task: string, dueAt: number, options?: { readonly timeoutMs?: number }): Promise<boolean>

  /**
   * Makes the next reads linearizable: afterwards `config`, `members` and `queues()` include every write that was acknowledged
   * on any instance before the call.
   *
   * @throws STORE_NO_LEADER, COORDINATION_CLOSED, or the signal's reason
   */
  sync(options?: { readonly signal?: AbortSignal }): Promise<void>

  /** The live instances, with their `info`. */
  readonly members: Members<Info>
  /** Replaces the `info` of this instance. Without a session, the next one gets it. @throws TypeError unless it is plain data; what `execute` of a store throws */
  describe(info: Info): Promise<void>

  /** Small shared values. */
  readonly config: Config<Schemas>

  /** The holders and waiters of every lock, election and barrier. */
  queues(): Iterable<QueueStatus>

  /**
   * Releases everything. The signals of running work abort, and waiting calls reject with COORDINATION_CLOSED. Other instances
   * may take the locks before that work has stopped, so await your `lock` calls first. Idempotent.
   */
  close(): Promise<void>
}

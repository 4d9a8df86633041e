import type { Replica } from '../replicas/replica.ts'

/** The followed replicas that do not advance. */
export interface Stalls {
  readonly count: number
  /** Names one of them, and the cause. */
  readonly reason: string | undefined
}

/** Longer than a failover, and than one timeout of a fetch. */
const stalledAfterMs = 15_000
const noResponse = 'no fetch has completed'

/** Decides which replicas of one fetcher are stalled. It is pure: the caller gives the time. */
export class FetchProgress {
  readonly #leaderId: number
  readonly #longestSilenceMs: number
  /** Replicas whose last answer did not advance them, each with the time from which that counts as a stall. */
  readonly #troubled = new Map<Replica, { readonly stalledMs: number; readonly cause: string }>()
  /** When the session last worked. */
  #workedMs: number
  /** Why a request has failed since then. */
  #failure: string | undefined

  /** @param maxWaitMs - how long the leader may hold a request */
  constructor(leaderId: number, maxWaitMs: number, nowMs: number) {
    this.#leaderId = leaderId
    this.#longestSilenceMs = Math.max(stalledAfterMs, 1.5 * maxWaitMs)
    this.#workedMs = nowMs
  }

  /** @param isProof - after a failure, only records or a quiet session show that it works: small responses may pass where large ones fail */
  responded(isProof: boolean, nowMs: number): void {
    if (isProof) this.#failure = undefined
    if (this.#failure === undefined) this.#workedMs = nowMs
  }

  failed(cause: string): void {
    this.#failure = cause
  }

  /** An answer has not advanced a replica. @param isLasting - repeating the fetch will not help */
  troubled(replica: Replica, cause: string, isLasting: boolean, nowMs: number): void {
    const stalledMs = isLasting ? nowMs : (this.#troubled.get(replica)?.stalledMs ?? nowMs + stalledAfterMs)
    this.#troubled.set(replica, { stalledMs, cause })
  }

  /** A replica has advanced, is up to date, or is no longer fetched. */
  clear(replica: Replica): void {
    this.#troubled.delete(replica)
  }

  isTroubled(replica: Replica): boolean {
    return this.#troubled.has(replica)
  }

  /** Why a replica is stalled, if it is. */
  reasonOf(replica: Replica, nowMs: number): string | undefined {
    const trouble = this.#troubled.get(replica)
    const own = trouble !== undefined && nowMs >= trouble.stalledMs ? trouble.cause : undefined
    const cause = this.#isSessionStalled(nowMs) ? (this.#failure ?? noResponse) : own
    return cause && `${replica.name} cannot fetch from broker ${this.#leaderId}: ${cause}`
  }

  /** @param replicas - all that the fetcher has */
  stalls(replicas: ReadonlyMap<string, Replica>, nowMs: number): Stalls {
    const isAll = this.#isSessionStalled(nowMs)
    const own = Array.from(this.#troubled).flatMap(([replica, { stalledMs }]) =>
      nowMs >= stalledMs ? [replica] : [],
    )
    const [first] = isAll ? replicas.values() : own
    return { count: isAll ? replicas.size : own.length, reason: first && this.reasonOf(first, nowMs) }
  }

  #isSessionStalled(nowMs: number): boolean {
    return nowMs - this.#workedMs >= this.#longestSilenceMs
  }
}

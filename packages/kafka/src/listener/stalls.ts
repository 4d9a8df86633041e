import type { Cancel, Clock } from '@quorate/base'
import type { MemoryLease, MemoryPool } from '@quorate/broker'

/** Memory that a client can hold for as long as it likes, by not sending, not reading, or asking for a long wait. */
export interface Holding {
  readonly pool: MemoryPool
  readonly lease: MemoryLease
  /** After this many checks without progress, it counts as stalled. */
  readonly patience: number
  /** Checks since the last progress. The holder resets it. */
  idleChecks: number
  /** Makes the holder release the memory. */
  readonly evict: () => void
}

/** A late check counts for more, but for at most half of any limit, so that a pause of the broker is not blamed on its clients. */
export const stallCheckMs = 250
/** Checks in a row at which a pool had waiters, before anything is evicted from it. */
const starvedChecks = 4

/** Keeps half of each pool moving. Stalled clients are left alone until they hold more than that and others have to wait. */
export class Stalls {
  readonly #clock: Clock
  readonly #holdings = new Set<Holding>()
  #starved = new Map<MemoryPool, number>()
  #cancelTimer: Cancel | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  add(holding: Holding): void {
    this.#holdings.add(holding)
    this.#schedule()
  }

  delete(holding: Holding): void {
    this.#holdings.delete(holding)
    if (this.#holdings.size > 0) return
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }

  #schedule(): void {
    if (this.#holdings.size === 0 || this.#cancelTimer !== undefined) return
    const startMs = this.#clock.now()
    const check = (): void => this.#check(Math.max(1, (this.#clock.now() - startMs) / stallCheckMs))
    this.#cancelTimer = this.#clock.setTimer(stallCheckMs, check)
  }

  #check(elapsed: number): void {
    this.#cancelTimer = undefined
    const before = this.#starved
    this.#starved = new Map()
    for (const holding of this.#holdings) holding.idleChecks += Math.min(elapsed, holding.patience / 2)
    for (const [pool, holdings] of Map.groupBy(this.#holdings, (holding) => holding.pool)) {
      const checks = pool.waiting > 0 ? (before.get(pool) ?? 0) + Math.min(elapsed, starvedChecks / 2) : 0
      this.#starved.set(pool, checks)
      if (checks >= starvedChecks) this.#relieve(pool, holdings)
    }
    this.#schedule()
  }

  /** Evicts the longest stalls first. */
  #relieve(pool: MemoryPool, holdings: readonly Holding[]): void {
    const stalled = holdings.filter(({ idleChecks, patience }) => idleChecks > patience)
    let bytes = stalled.reduce((sum, { lease }) => sum + lease.bytes, 0)
    for (const holding of stalled.toSorted((a, b) => b.idleChecks - a.idleChecks)) {
      if (bytes <= pool.maxBytes / 2) return
      bytes -= holding.lease.bytes
      holding.evict()
    }
  }
}

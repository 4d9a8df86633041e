import type { Cancel, Clock } from '@quorate/base'
import type { MemoryBudget, MemoryLease, MemoryPool } from '@quorate/broker'
import type { ConnectionState } from './connection-state.ts'
import type { Holding, Stalls } from './stalls.ts'

/** What the requests of one connection share. */
export interface ConnectionAccount {
  /** What is left of the bytes that a connection may use without the budget. */
  ownBytes: number
  readonly state: ConnectionState
  readonly stalls: Stalls
  /** The connection's next request may start. */
  passTurn(request: RequestMemory): void
}

/** A waiting request that holds memory may be answered early after a second. */
const waitPatience = 4

const giveWayMs = 100

/** The memory of one request, from its first bytes until its response is queued. */
export class RequestMemory {
  readonly budget: MemoryBudget
  readonly #account: ConnectionAccount
  readonly #leases: { readonly pool: MemoryPool; readonly lease: MemoryLease }[] = []
  #holdings: readonly Holding[] = []
  #ownBytes = 0
  #isFinished = false

  constructor(budget: MemoryBudget, account: ConnectionAccount) {
    this.budget = budget
    this.#account = account
  }

  get connection(): ConnectionState {
    return this.#account.state
  }

  /** Takes `bytes` from the connection's own memory or from `pool`, if that needs no wait. */
  tryReserve(pool: MemoryPool, bytes: number): boolean {
    if (bytes <= this.#account.ownBytes && !this.#isFinished) {
      this.#account.ownBytes -= bytes
      this.#ownBytes += bytes
      return true
    }
    const lease = pool.tryAcquire(bytes)
    if (lease !== undefined) this.keep(pool, lease)
    return lease !== undefined
  }

  /** Like {@link RequestMemory.tryReserve}, but waits its turn. It reserves nothing if the signal aborts first. */
  async reserve(pool: MemoryPool, bytes: number, signal?: AbortSignal): Promise<void> {
    const lease = this.tryReserve(pool, bytes) ? undefined : await pool.acquire(bytes, signal)
    if (lease !== undefined) this.keep(pool, lease)
  }

  /** Releases `lease` with the request. */
  keep(pool: MemoryPool, lease: MemoryLease): void {
    if (this.#isFinished) lease.resize(0)
    else this.#leases.push({ pool, lease })
  }

  /** Reports what the request holds now as held by its client, in place of any earlier report. */
  watch(patience: number, evict: () => void): void {
    this.unwatch()
    this.#holdings = this.#leases.map(({ pool, lease }) => ({ pool, lease, patience, evict, idleChecks: 0 }))
    for (const holding of this.#holdings) this.#account.stalls.add(holding)
  }

  unwatch(): void {
    for (const holding of this.#holdings) this.#account.stalls.delete(holding)
    this.#holdings = []
  }

  progressed(): void {
    for (const holding of this.#holdings) holding.idleChecks = 0
  }

  /** A signal for a wait whose length the client chooses. It also aborts when others need the memory of this request. */
  waitSignal(closed: AbortSignal): AbortSignal {
    if (this.#leases.length === 0) return closed
    const needed = new AbortController()
    this.watch(waitPatience, () => needed.abort())
    return AbortSignal.any([closed, needed.signal])
  }

  /** The same for a wait that cannot be cancelled. It resolves with `fallback` when others need the memory. */
  unlessNeeded<Result>(wait: Promise<Result>, fallback: Result): Promise<Result> {
    if (this.#leases.length === 0) return wait
    return new Promise((resolve, reject) => {
      this.watch(waitPatience, () => resolve(fallback))
      wait.then(resolve, reject)
    })
  }

  /** For a wait that is normally short. Once it is not, it resolves with `fallback` as soon as any other request waits for the memory. */
  unlessWanted<Result>(wait: Promise<Result>, fallback: Result, clock: Clock): Promise<Result> {
    if (this.#leases.length === 0) return wait
    let cancel: Cancel
    return new Promise<Result>((resolve, reject) => {
      const check = (): void => {
        if (this.#leases.some(({ pool }) => pool.waiting > 0)) resolve(fallback)
        else cancel = clock.setTimer(giveWayMs, check)
      }
      cancel = clock.setTimer(giveWayMs, check)
      wait.then(resolve, reject)
    }).finally(() => cancel())
  }

  /** Lets the connection's next request start. */
  passTurn(): void {
    this.#account.passTurn(this)
  }

  /** Releases everything. Idempotent. */
  finish(): void {
    this.#isFinished = true
    this.unwatch()
    this.#account.ownBytes += this.#ownBytes
    this.#ownBytes = 0
    for (const { lease } of this.#leases.splice(0)) lease.resize(0)
  }
}

import type { Cancel, Clock } from '@quorate/base'

/** Milliseconds between two looks at the clock. */
const tickMs = 100

/** The most that one look counts: what is beyond it, the process was stopped. */
const longestTickMs = 2 * tickMs

/** Milliseconds that count without confirmation: longer than a working quorum needs to confirm. */
const unconfirmedMs = 1_000

/**
 * How long a node has been the leader and able to respond. A process that was paused or partitioned received no heartbeats in
 * that time, and must not count it against their senders. Nor must one whose commits stall: a client that waits for its
 * response sends nothing more.
 */
export class LeaderUptime {
  readonly #clock: Clock
  readonly #confirm: () => Promise<unknown>
  /** Until the last look. */
  #awakeMs = 0
  #lookedMs: number
  /** Until it was last confirmed, and how long it had been awake then. */
  #confirmed = { upMs: 0, awakeMs: 0 }
  #isAsking = false
  #cancel: Cancel | undefined

  /** @param confirm - resolves once this node is confirmed as the leader and its writes are committed */
  constructor(clock: Clock, confirm: () => Promise<unknown>) {
    this.#clock = clock
    this.#confirm = confirm
    this.#lookedMs = clock.now()
    this.#tickLater()
  }

  /** It never decreases, never advances faster than the clock, and stops when nothing has been confirmed for a second. */
  get upMs(): number {
    const { upMs, awakeMs } = this.#confirmed
    return upMs + Math.min(this.#awakeNowMs - awakeMs, unconfirmedMs)
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
  }

  get #awakeNowMs(): number {
    return this.#awakeMs + Math.min(this.#clock.now() - this.#lookedMs, longestTickMs)
  }

  #tickLater(): void {
    this.#cancel = this.#clock.setTimer(tickMs, () => {
      this.#awakeMs = this.#awakeNowMs
      this.#lookedMs = this.#clock.now()
      this.#tickLater()
      if (!this.#isAsking) void this.#ask()
    })
  }

  async #ask(): Promise<void> {
    this.#isAsking = true
    try {
      await this.#confirm()
      this.#confirmed = { upMs: this.upMs, awakeMs: this.#awakeNowMs }
    } catch {
      // The next tick retries.
    } finally {
      this.#isAsking = false
    }
  }
}

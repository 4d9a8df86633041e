import type { Clock } from '@quorate/base'

/** Adds up the time in which any write waits for background work. */
export class WaitTime {
  readonly #clock: Clock
  #waiters = 0
  #sinceMs = 0
  #endedMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Includes a wait that has not ended. */
  get totalMs(): number {
    return this.#endedMs + (this.#waiters > 0 ? this.#clock.now() - this.#sinceMs : 0)
  }

  async during(wait: Promise<void>): Promise<void> {
    if (this.#waiters++ === 0) this.#sinceMs = this.#clock.now()
    try {
      await wait
    } finally {
      if (--this.#waiters === 0) this.#endedMs += this.#clock.now() - this.#sinceMs
    }
  }
}

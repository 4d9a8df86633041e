import { type Cancel, type Clock, EarliestTimer } from '@quorate/base'

/** At most 25 waits end each second, in groups that share a response. */
const renewalMs = 40
const renewalsAtOnce = 32

/**
 * The timers of idle subscriptions. When one fires, its subscription is authorized again, compares new tags and confirms its node
 * with the leader. They fire late if they are many, so that idle subscriptions take a constant share of the processor.
 */
export class Renewals implements Pick<Clock, 'setTimer'> {
  readonly #clock: Clock
  readonly #timer: EarliestTimer
  /** In the order in which they were set. */
  readonly #waiting = new Set<{ readonly dueMs: number; readonly callback: () => void }>()
  #notBeforeMs = -Infinity

  constructor(clock: Clock) {
    this.#clock = clock
    this.#timer = new EarliestTimer(clock, () => this.#fire())
  }

  setTimer(delayMs: number, callback: () => void): Cancel {
    const renewal = { dueMs: this.#clock.now() + delayMs, callback }
    this.#waiting.add(renewal)
    if (this.#waiting.size === 1) this.#timer.arm(Math.max(renewal.dueMs, this.#notBeforeMs))
    return () => {
      if (this.#waiting.delete(renewal) && this.#waiting.size === 0) this.#timer.cancel()
    }
  }

  #fire(): void {
    const nowMs = this.#clock.now()
    let count = 0
    for (const renewal of this.#waiting) {
      if (renewal.dueMs > nowMs || count === renewalsAtOnce)
        return this.#timer.arm(Math.max(renewal.dueMs, this.#notBeforeMs))
      this.#notBeforeMs = nowMs + ++count * renewalMs
      this.#waiting.delete(renewal)
      renewal.callback()
    }
  }
}

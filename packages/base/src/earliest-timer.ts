import type { Cancel, Clock } from './clock.ts'

/** One timer for many deadlines, where a timer for each would cost more than the operation that it guards. */
export class EarliestTimer {
  readonly #clock: Clock
  readonly #onDue: () => void
  #timer: { readonly deadlineMs: number; readonly cancel: Cancel } | undefined

  /** @param onDue - called at the earliest deadline armed since its last call, even if that deadline is obsolete */
  constructor(clock: Clock, onDue: () => void) {
    this.#clock = clock
    this.#onDue = onDue
  }

  /** Ensures that `onDue` is called no later than `deadlineMs`, on the clock's `now`. `Infinity` has no effect. */
  arm(deadlineMs: number): void {
    if (deadlineMs === Infinity) return
    if (this.#timer !== undefined && this.#timer.deadlineMs <= deadlineMs) return
    this.#timer?.cancel()
    const delayMs = Math.max(0, Math.ceil(deadlineMs - this.#clock.now()))
    const cancel = this.#clock.setTimer(delayMs, () => {
      this.#timer = undefined
      this.#onDue()
    })
    this.#timer = { deadlineMs, cancel }
  }

  /** Discards all deadlines. The timer can be armed again. */
  cancel(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }
}

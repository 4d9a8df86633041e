import type { Cancel, Clock } from '@quorate/base'

/** Measures one period in which a follower is not equal. It can be stopped, because time in the queue of copies is not lag. */
export class LagTimer {
  readonly #clock: Clock
  readonly #onExpiry: () => void
  #remainingMs: number
  #running: { readonly sinceMs: number; readonly cancel: Cancel } | undefined
  #hasExpired = false

  /** It is created stopped. */
  constructor(clock: Clock, remainingMs: number, onExpiry: () => void) {
    this.#clock = clock
    this.#remainingMs = remainingMs
    this.#onExpiry = onExpiry
  }

  run(): void {
    if (this.#running !== undefined || this.#hasExpired) return
    const sinceMs = this.#clock.now()
    const cancel = this.#clock.setTimer(Math.max(0, this.#remainingMs), () => {
      this.#hasExpired = true
      this.#onExpiry()
    })
    this.#running = { sinceMs, cancel }
  }

  stop(): void {
    if (this.#running === undefined) return
    this.#running.cancel()
    this.#remainingMs -= this.#clock.now() - this.#running.sinceMs
    this.#running = undefined
  }
}

import type { Clock } from '@quorate/base'

/** Measures how long something takes to reach the offsets that it follows. It needs no call for each change. */
export class Lag {
  readonly #clock: Clock
  /** The offset that it had not reached at `sinceMs`. */
  #behind: { readonly target: number; readonly sinceMs: number } | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** @returns the milliseconds for which an earlier `target` has been waiting, at least */
  measure(offset: number, target: number): number {
    if (offset >= target) this.#behind = undefined
    else if (this.#behind === undefined || offset >= this.#behind.target)
      this.#behind = { target, sinceMs: this.#clock.now() }
    return this.#behind === undefined ? 0 : this.#clock.now() - this.#behind.sinceMs
  }
}

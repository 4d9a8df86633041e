import type { Clock } from '@quorate/base'

/**
 * Measures how long a follower takes to reach a moving target offset. It works from samples, and needs no
 * call for each change.
 */
export class Lag {
  readonly #clock: Clock
  /** The target that the follower had not reached at `sinceMs`. */
  #behind: { readonly target: number; readonly sinceMs: number } | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Takes a sample.
   *
   * @returns a lower bound on the milliseconds for which a target has been waiting; 0 if `offset` has reached
   * `target`
   */
  measure(offset: number, target: number): number {
    if (offset >= target) this.#behind = undefined
    else if (this.#behind === undefined || offset >= this.#behind.target)
      this.#behind = { target, sinceMs: this.#clock.now() }
    return this.#behind === undefined ? 0 : this.#clock.now() - this.#behind.sinceMs
  }
}

/** Bad checks in a row after which a lapse lasts. */
const lastingChecks = 10
/** Lapses that make a pattern, unless this many good checks come between two of them. */
const repeated = { lapses: 5, calmChecks: 15 }
/** Good checks that each recent lapse takes to make up for. */
const steadyChecks = 3

/**
 * The recent history of one condition, which a node samples at its check every second. A good moment does not erase it.
 *
 * It counts checks and not time, so that a node does not blame its own pause on a peer or a disk.
 */
export class Lapses {
  #badChecks = 0
  #goodChecks = 0
  #count = 0

  /** @param isNew - whether a bad check begins another lapse. By default it does after a good one */
  sample(isBad: boolean, isNew: boolean = this.#badChecks === 0): void {
    this.#badChecks = isBad ? this.#badChecks + 1 : 0
    this.#goodChecks = isBad ? 0 : this.#goodChecks + 1
    if (isBad && isNew) this.#count += 1
    if (this.#goodChecks >= repeated.calmChecks) this.#count = 0
  }

  get lasts(): boolean {
    return this.#badChecks >= lastingChecks
  }

  /** Whether no lapse is recent. */
  get isCalm(): boolean {
    return this.#count === 0
  }

  get repeats(): boolean {
    return this.#count >= repeated.lapses
  }

  /** Whether the condition has been good for long enough to rely on it. */
  get isSteady(): boolean {
    return !this.repeats && this.#goodChecks >= steadyChecks * Math.max(1, this.#count)
  }
}

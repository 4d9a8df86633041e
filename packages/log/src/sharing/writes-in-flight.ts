/** The writes that were in flight at one moment. */
export interface Overlap extends Disposable {
  /** How many of them have not ended. */
  readonly left: number
  readonly ended: Promise<void>
}

interface Waiter {
  /** It awaits the writes from this number on, and before `end`. */
  readonly first: number
  readonly end: number
  left: number
  readonly resolve: () => void
}

/** Counts the writes to a database that have started and not ended. A write that is not awaited costs no allocation. */
export class WritesInFlight {
  readonly #waiters = new Set<Waiter>()
  #first = 0
  #next = 0
  #size = 0

  get size(): number {
    return this.#size
  }

  /** @returns the write's number, for {@link end} */
  start(): number {
    this.#size += 1
    return this.#next++
  }

  end(write: number): void {
    if (write >= this.#first) this.#size -= 1
    if (this.#waiters.size === 0) return
    for (const waiter of this.#waiters)
      if (write >= waiter.first && write < waiter.end && (waiter.left -= 1) === 0) waiter.resolve()
  }

  /** Later overlaps omit the writes that are in flight now. */
  forget(): void {
    this.#first = this.#next
    this.#size = 0
  }

  /** Call it only while a write is in flight. */
  overlap(): Overlap {
    const { promise: ended, resolve } = Promise.withResolvers<void>()
    const waiter = { first: this.#first, end: this.#next, left: this.#size, resolve }
    this.#waiters.add(waiter)
    return Object.assign(waiter, { ended, [Symbol.dispose]: () => void this.#waiters.delete(waiter) })
  }
}

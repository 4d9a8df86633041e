import { afterOthers } from '@quorate/base'

/** About 130 ms on a network disk, and a millisecond or two from the page cache. */
const readsPerTurn = 256

/**
 * Limits the file reads that commands and `load` make in one turn of the event loop. Each reads little, and synchronously, but a
 * burst of them on a cold disk would keep a leader from its followers. Calls that are served from memory cause no wait.
 */
export class ReadTurns {
  readonly #reads: () => number
  readonly #waiting: (() => void)[] = []
  #spent = 0
  #isScheduled = false

  /** @param reads - see `EventIndex.reads` */
  constructor(reads: () => number) {
    this.#reads = reads
  }

  /** Whether further calls must go through {@link later}. */
  get isSpent(): boolean {
    return this.#spent >= readsPerTurn
  }

  /** Counts the reads of `action`. */
  count<Result>(action: () => Result): Result {
    const before = this.#reads()
    try {
      return action()
    } finally {
      // A damaged index is dropped with its count.
      this.#spent += Math.max(0, this.#reads() - before)
      if (this.isSpent) this.#schedule()
    }
  }

  /** Calls `resume` in a later turn, after those that already wait. */
  later(resume: () => void): void {
    this.#waiting.push(resume)
  }

  /** Resumes all calls now, because the index is about to close. */
  flush(): void {
    for (const resume of this.#waiting.splice(0)) {
      this.#spent = 0
      resume()
    }
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    void afterOthers().then(() => {
      this.#isScheduled = false
      this.#spent = 0
      while (this.#waiting.length > 0 && !this.isSpent) this.#waiting.shift()!()
    })
  }
}

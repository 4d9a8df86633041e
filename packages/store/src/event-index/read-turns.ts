import type { Clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'

/** About 256 reads of a network disk. A limit on their number would starve a busy process whose reads the page cache serves. */
const msPerTurn = 128

/**
 * Limits the time for which commands and `load` read files in one turn of the event loop. Each reads little, and synchronously, but a
 * burst of them on a cold disk would keep a leader from its followers. Calls that are served from memory cause no wait.
 */
export class ReadTurns {
  readonly #reads: () => number
  readonly #clock: Pick<Clock, 'now'>
  readonly #waiting: { readonly place: number; readonly resume: () => void }[] = []
  /** The calls before this index have been resumed in the present turn. */
  #head = 0
  #places = 0
  #spentMs = 0
  #isScheduled = false

  /** @param reads - see `EventIndex.reads` */
  constructor(reads: () => number, clock: Pick<Clock, 'now'>) {
    this.#clock = clock
    this.#reads = reads
  }

  /** Whether further calls must go through {@link later}. */
  get isSpent(): boolean {
    return this.#spentMs >= msPerTurn
  }

  /** Counts the time of `action`, if it reads a file. */
  count<Result>(action: () => Result): Result {
    const before = this.#reads()
    const startMs = this.#clock.now()
    try {
      return action()
    } finally {
      if (this.#reads() > before) this.#spentMs += this.#clock.now() - startMs
      if (this.isSpent) this.#schedule()
    }
  }

  /** The place of a call that arrives now. */
  nextPlace(): number {
    return this.#places++
  }

  /** Calls `resume` in a later turn, in the order of the places. A call that has waited for something else thus stays ahead of later ones. */
  later(resume: () => void, place: number = this.nextPlace()): void {
    let low = this.#head
    let high = this.#waiting.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#waiting[middle]!.place < place) low = middle + 1
      else high = middle
    }
    this.#waiting.splice(low, 0, { place, resume })
  }

  /** Resumes all calls now, because the index is about to close. */
  flush(): void {
    for (const { resume } of this.#waiting.splice(this.#head)) {
      this.#spentMs = 0
      resume()
    }
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    void afterOthers().then(() => {
      this.#isScheduled = false
      this.#spentMs = 0
      // `shift` copies a long array, which would make a burst quadratic.
      while (this.#head < this.#waiting.length && !this.isSpent) this.#waiting[this.#head++]!.resume()
      this.#waiting.splice(0, this.#head)
      this.#head = 0
    })
  }
}

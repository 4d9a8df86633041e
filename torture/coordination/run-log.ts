/** What came of the runs of one second. */
interface Second {
  /** Instances that asked for it and were not told yet. */
  readonly waiting: Set<number>
  ran: number
  /** A process ended or timed out before it had a result, so it may have won the claim. */
  isLost: boolean
}

/** Who ran when. Each second is one instance's. */
export class RunLog {
  readonly #seconds = new Map<number, Second>()

  asks(instance: number, dueAt: number): void {
    this.#second(dueAt).waiting.add(instance)
  }

  told(instance: number, dueAt: number, what: 'ran' | 'refused' | 'gave up'): void {
    const second = this.#second(dueAt)
    second.waiting.delete(instance)
    if (what === 'ran') second.ran += 1
    if (what === 'gave up') second.isLost = true
  }

  /** The process of `instance` is gone. */
  ended(instance: number): void {
    for (const second of this.#seconds.values()) if (second.waiting.delete(instance)) second.isLost = true
  }

  /** How many seconds had one run, several or none, and how many of the last cannot be explained by a lost claim. */
  count(): { runs: number; twice: number; missed: number; unexplained: number } {
    // Of the last ones the answers are still to come.
    const seconds = [...this.#seconds.values()].filter(({ waiting }) => waiting.size === 0)
    const missed = seconds.filter(({ ran }) => ran === 0)
    return {
      runs: seconds.length - missed.length,
      twice: seconds.filter(({ ran }) => ran > 1).length,
      missed: missed.length,
      unexplained: missed.filter(({ isLost }) => !isLost).length,
    }
  }

  #second(dueAt: number): Second {
    return this.#seconds.getOrInsertComputed(dueAt, () => ({ waiting: new Set(), ran: 0, isLost: false }))
  }
}

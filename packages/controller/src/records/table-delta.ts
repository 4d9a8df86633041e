/** A delta that is never iterated retains at most this many rows of a table. */
const maxKeptChanges = 128

/** The changes of one table. It can be iterated any number of times, and no two iterations share a change. */
export class TableDelta<Change> implements Iterable<Change> {
  readonly #compare: () => Iterable<Change>
  #kept: Change[] | undefined

  constructor(compare: () => Iterable<Change>) {
    this.#compare = compare
  }

  /** Calls `check` for each change. If they are few, the next iteration takes them over instead of comparing again. */
  static checkEach<Change>(changes: Iterable<Change>, check: (change: Change) => void): void {
    let kept: Change[] | undefined = []
    for (const change of changes) {
      check(change)
      if (kept !== undefined && kept.push(change) > maxKeptChanges) kept = undefined
    }
    if (changes instanceof TableDelta) changes.#kept = kept
  }

  [Symbol.iterator](): Iterator<Change> {
    const changes = this.#kept ?? this.#compare()
    this.#kept = undefined
    return changes[Symbol.iterator]()
  }
}

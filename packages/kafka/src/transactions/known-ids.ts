import type { Transaction } from './transaction.ts'

/** An id of this many characters takes about as much memory as the rest of its state. */
const lengthPerUnit = 256

/**
 * The transactional ids of one partition, in the order in which they are forgotten.
 *
 * Some applications take a new id for every transaction. Their ids must not push out that of a producer which pauses between its
 * transactions, so an id that has begun a second one is regular, and the others go first. Regular ids keep that advantage for up
 * to half of the limit, or a new id could be forgotten before its first transaction.
 */
export class KnownIds {
  /** Both start with the least recently used. */
  readonly #others = new Map<string, Transaction>()
  readonly #regular = new Map<string, Transaction>()
  #units = 0
  #regularUnits = 0

  get size(): number {
    return this.#others.size + this.#regular.size
  }

  get(id: string): Transaction | undefined {
    return this.#regular.get(id) ?? this.#others.get(id)
  }

  *values(): Generator<Transaction, void, undefined> {
    yield* this.#regular.values()
    yield* this.#others.values()
  }

  /** Adds an id, or makes it the most recently used. */
  use(transaction: Transaction, isRepeat = false): void {
    const { id } = transaction
    const isRegular = isRepeat || this.#regular.has(id)
    this.delete(id)
    ;(isRegular ? this.#regular : this.#others).set(id, transaction)
    this.#count(id, isRegular, 1)
  }

  delete(id: string): void {
    if (this.#regular.delete(id)) this.#count(id, true, -1)
    else if (this.#others.delete(id)) this.#count(id, false, -1)
  }

  /** The idle id to forget before another is added, if any. Half of the limit is always left to idle ids. */
  surplus(limit: number, activeCount: number): Transaction | undefined {
    if (this.#units < limit || this.#units - activeCount < limit / 2) return undefined
    const order =
      this.#regularUnits > limit / 2 ? [this.#regular, this.#others] : [this.#others, this.#regular]
    for (const ids of order) {
      let left = ids.size
      for (const transaction of ids.values()) {
        if (transaction.isIdle) return transaction
        if (--left === 0) break
        // It is in use, and the next search need not pass it again.
        this.use(transaction)
      }
    }
    return undefined
  }

  #count(id: string, isRegular: boolean, sign: 1 | -1): void {
    const units = sign * Math.ceil(id.length / lengthPerUnit)
    this.#units += units
    if (isRegular) this.#regularUnits += units
  }
}

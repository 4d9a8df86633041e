import type { Offset } from '@quorate/base'
import { orNone, pushed } from '../lists.ts'

/** A transaction that has records in a partition, and holds back its last stable offset. */
export interface Transaction {
  readonly producerId: number
  readonly producerEpoch: number
  readonly firstOffset: Offset
  /** Wall-clock time at which a broker appended its first batch. */
  readonly startedMs: number
  /** -1 while it is open. */
  markerOffset: Offset
}

/** An aborted transaction that had records. */
export interface Abort {
  readonly producerId: number
  readonly firstOffset: Offset
  readonly markerOffset: Offset
  /** No transaction that ends later starts below it, so a search for records below it ends here. */
  readonly stableOffset: Offset
}

/** The stored form of {@link Transactions}. */
export interface TransactionSnapshot {
  /** Ordered by first offset. */
  readonly transactions: readonly Readonly<Transaction>[]
  /** The aborts whose marker is at or after `indexedOffset`, in marker order. The abort index has the earlier ones. */
  readonly aborts: readonly Abort[]
  readonly indexedOffset: Offset
  /** The log has no marker at or after it. */
  readonly markerEndOffset: Offset
}

const noneOpen: ReadonlyMap<number, Transaction> = new Map()

export const noTransactions: TransactionSnapshot = {
  transactions: [],
  aborts: [],
  indexedOffset: 0,
  markerEndOffset: 0,
}

/**
 * The transactions of a partition. One that has ended is kept until the high watermark passes its marker, because a truncation can
 * reopen it until then.
 */
export class Transactions {
  aborts: readonly Abort[]
  indexedOffset: Offset
  markerEndOffset: Offset
  /** By producer id, ordered by first offset. Absent until the first transaction. */
  #open: Map<number, Transaction> | undefined
  #unstable: readonly Transaction[]
  /** The first marker among `#unstable`. */
  #firstMarkerOffset = Infinity

  constructor({ transactions, aborts, indexedOffset, markerEndOffset }: TransactionSnapshot) {
    this.aborts = orNone([...aborts])
    this.indexedOffset = indexedOffset
    this.markerEndOffset = markerEndOffset
    this.#unstable = orNone(transactions.map((transaction) => ({ ...transaction })))
    for (const transaction of this.#unstable)
      if (transaction.markerOffset < 0) (this.#open ??= new Map()).set(transaction.producerId, transaction)
      else this.#firstMarkerOffset = Math.min(this.#firstMarkerOffset, transaction.markerOffset)
  }

  /** The open transactions by producer id, oldest first. */
  get open(): ReadonlyMap<number, Readonly<Transaction>> {
    return this.#open ?? noneOpen
  }

  /** Opens a transaction, unless its producer has one. */
  begin(producerId: number, producerEpoch: number, firstOffset: Offset, startedMs: number): void {
    this.#open ??= new Map()
    if (this.#open.has(producerId)) return
    const transaction = { producerId, producerEpoch, firstOffset, startedMs, markerOffset: -1 }
    this.#open.set(producerId, transaction)
    this.#unstable = pushed(this.#unstable, transaction)
  }

  end(producerId: number, markerOffset: Offset, isCommit: boolean): void {
    this.markerEndOffset = markerOffset + 1
    const transaction = this.#open?.get(producerId)
    if (transaction === undefined) return
    this.#open!.delete(producerId)
    transaction.markerOffset = markerOffset
    this.#firstMarkerOffset = Math.min(this.#firstMarkerOffset, markerOffset)
    if (isCommit) return
    const stableOffset = this.open.values().next().value?.firstOffset ?? markerOffset + 1
    const { firstOffset } = transaction
    this.aborts = pushed(this.aborts, { producerId, firstOffset, markerOffset, stableOffset })
  }

  /** Forgets the transactions whose marker is below the high watermark. */
  settle(highWatermark: Offset): void {
    if (highWatermark <= this.#firstMarkerOffset) return
    this.#firstMarkerOffset = Infinity
    this.#unstable = this.#unstable.filter(({ markerOffset }) => {
      if (markerOffset < highWatermark) return markerOffset < 0
      this.#firstMarkerOffset = Math.min(this.#firstMarkerOffset, markerOffset)
      return true
    })
  }

  /** The offset below which every transaction has a committed marker. */
  stableOffset(highWatermark: Offset): Offset {
    this.settle(highWatermark)
    return this.#unstable.length === 0
      ? highWatermark
      : Math.min(highWatermark, this.#unstable[0]!.firstOffset)
  }

  /** Drops the aborts before `offset`, which the abort index has now, or which nothing needs any more. */
  indexed(offset: Offset): void {
    this.indexedOffset = offset
    this.aborts = this.aborts.filter(({ markerOffset }) => markerOffset >= offset)
  }

  /** The state of a log that ends at `endOffset`. It lacks the transactions that were settled by a later high watermark. */
  before(endOffset: Offset): TransactionSnapshot {
    return {
      transactions: this.#unstable
        .filter(({ firstOffset }) => firstOffset < endOffset)
        .map((each) => Object.assign({}, each, each.markerOffset >= endOffset && { markerOffset: -1 })),
      aborts: this.aborts.filter(({ markerOffset }) => markerOffset < endOffset),
      indexedOffset: this.indexedOffset <= endOffset ? this.indexedOffset : 0,
      markerEndOffset: Math.min(this.markerEndOffset, endOffset),
    }
  }
}

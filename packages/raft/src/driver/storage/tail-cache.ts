import { type Batch, batchHeaderBytes, nextOffset, type Offset } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'

/** The estimated memory overhead of a batch, beside its payload. */
const batchOverheadBytes = 100

/** The number of batches at the end that are searched first. */
const recentBatches = 4

interface Entry {
  readonly batch: Batch
  /** Total size of everything appended before it since the cache was created. */
  readonly position: number
}

/**
 * The latest batches of the log in memory: all that are not yet durable or applied, and as many older ones as fit, which
 * followers are about to fetch.
 */
export class TailCache {
  readonly #maxBytes: number
  #entries: Entry[] = []
  /** Index of the first live entry; earlier ones are evicted. */
  #first = 0
  #endPosition = 0
  #endOffset: Offset

  constructor(endOffset: Offset, maxBytes: number) {
    this.#endOffset = endOffset
    this.#maxBytes = maxBytes
  }

  /** Offset of the first batch held; the end of the log if none is. */
  get startOffset(): Offset {
    return this.#entries[this.#first]?.batch.baseOffset ?? this.#endOffset
  }

  append(batches: readonly Batch[]): void {
    for (const batch of batches) {
      assertInvariant(batch.baseOffset === this.#endOffset, 'a cached batch begins where the cache ends')
      this.#entries.push({ batch, position: this.#endPosition })
      this.#endPosition += weight(batch)
      this.#endOffset = nextOffset(batch)
    }
  }

  truncate(endOffset: Offset): void {
    let last = this.#entries.at(-1)
    while (last !== undefined && this.#entries.length > this.#first && last.batch.baseOffset >= endOffset) {
      this.#entries.pop()
      this.#endPosition = last.position
      last = this.#entries.at(-1)
    }
    this.#endOffset = endOffset
  }

  /** Empties the cache, which continues at `endOffset`. */
  restart(endOffset: Offset): void {
    this.#entries = []
    this.#first = 0
    this.#endOffset = endOffset
  }

  /** Evicts the oldest batches while the cache is too large, but nothing at or after `needed`. */
  evict(needed: Offset): void {
    let entry = this.#entries[this.#first]
    while (
      entry !== undefined &&
      this.#endPosition - entry.position > this.#maxBytes &&
      nextOffset(entry.batch) <= needed
    ) {
      this.#first += 1
      entry = this.#entries[this.#first]
    }
    // Shifting one by one would cost the length of the array each time.
    if (this.#first * 2 > this.#entries.length) {
      this.#entries = this.#entries.slice(this.#first)
      this.#first = 0
    }
  }

  /** Total size of the cached batches from `offset` on. */
  bytesFrom(offset: Offset): number {
    const entry = this.#entries[this.#indexOf(offset)]
    return entry === undefined ? 0 : this.#endPosition - entry.position
  }

  /**
   * Batches from `from` up to `to`, within `maxBytes` but at least one if there is one.
   *
   * @returns `undefined` if `from` is before the cache, so that the log must be read
   */
  read(from: Offset, to: Offset, maxBytes: number): readonly Batch[] | undefined {
    if (from < this.startOffset) return undefined
    const batches: Batch[] = []
    let bytes = 0
    for (let index = this.#indexOf(from); index < this.#entries.length; index += 1) {
      const { batch } = this.#entries[index] as Entry
      bytes += batchHeaderBytes + batch.payload.byteLength
      if (nextOffset(batch) > to || (batches.length > 0 && bytes > maxBytes)) break
      batches.push(batch)
    }
    return batches
  }

  /** Index of the batch that begins at `offset` or after it. */
  #indexOf(offset: Offset): number {
    let low = this.#first
    let high = this.#entries.length
    // Most offsets are among the last batches, and a search would read entries that have left the processor's cache.
    const recent = high - recentBatches
    if (recent > low && (this.#entries[recent] as Entry).batch.baseOffset < offset) low = recent
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#entries[middle] as Entry).batch.baseOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

function weight(batch: Batch): number {
  return batch.payload.byteLength + batchOverheadBytes
}

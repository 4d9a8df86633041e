import type { Batch, Offset } from '@quorate/base'
import { batchIndex, batchOverheadBytes, sliceBatches } from './batch-list.ts'

/** The newest batches of one log, contiguous up to its end. */
export type Tail = Batch[]

interface CachedWrite {
  readonly tail: Tail
  readonly lastOffset: Offset
  readonly bytes: number
}

/** Keeps the most recent writes of all logs, so that followers and consumers that keep up do not read the disk. */
export class TailCache {
  readonly #maxBytes: number
  /** Oldest first. */
  readonly #writes = new Set<CachedWrite>()
  /** A payload is a view that keeps its whole buffer alive, so each buffer is counted once, in full. */
  readonly #counted = new WeakSet<ArrayBufferLike>()
  #bytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  add(tail: Tail, batches: readonly Batch[]): void {
    let bytes = 0
    for (const batch of batches) {
      const { buffer } = batch.payload
      bytes += batchOverheadBytes + (this.#counted.has(buffer) ? 0 : buffer.byteLength)
      this.#counted.add(buffer)
      tail.push(batch)
    }
    this.#writes.add({ tail, lastOffset: batches.at(-1)!.baseOffset, bytes })
    this.#bytes += bytes
    if (this.#bytes > this.#maxBytes) this.#evict()
  }

  /** Returns `undefined` if `from` is before the tail. */
  read(tail: Tail, from: Offset, maxBytes: number): Batch[] | undefined {
    return from >= (tail[0]?.baseOffset ?? Infinity) ? sliceBatches(tail, from, maxBytes) : undefined
  }

  /** Frees an eighth at a time, because removing from the front of a tail costs its length. */
  #evict(): void {
    const evicted = new Map<Tail, Offset>()
    for (const write of this.#writes) {
      if (this.#bytes <= (this.#maxBytes * 7) / 8) break
      this.#writes.delete(write)
      this.#bytes -= write.bytes
      evicted.set(write.tail, write.lastOffset)
    }
    for (const [tail, lastOffset] of evicted) {
      const count = batchIndex(tail, lastOffset) + 1
      // Unlike `splice`, this frees the capacity of an idle log's array.
      if (count >= tail.length) tail.length = 0
      else tail.splice(0, count)
    }
  }
}

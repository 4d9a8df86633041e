import type { Offset } from '@quorate/base'
import type { Extent } from '../storage/extent.ts'

const maxRemembered = 2048

/**
 * A fetch estimates its number of chunks from their average size, but the chunks of one extent can differ a thousandfold. This
 * remembers the large ones that made a fetch exceed its limit, so that later fetches stop in time.
 *
 * A size that a truncation has made stale only shortens a fetch.
 */
export class LargeChunks {
  /** Stored bytes, by end offset. */
  #sizes: Map<Offset, number> | undefined

  /** `ends`, up to the one at which the remembered chunks exceed `maxBytes`. */
  limit(ends: readonly Offset[], maxBytes: number): readonly Offset[] {
    const sizes = this.#sizes
    if (sizes === undefined) return ends
    const count = countToExceed(ends, maxBytes, (end) => sizes.get(end) ?? 0)
    return ends.slice(0, count)
  }

  /** Returns `fetched` without its surplus. If there is one, it remembers the large chunks. */
  trim<Fetched extends { readonly end: Offset; readonly value: Uint8Array }>(
    extent: Extent,
    fetched: Fetched[],
    maxBytes: number,
  ): Fetched[] {
    const usualBytes = (2 * extent.bytes) / extent.chunks
    const largeBytes = ({ value }: Fetched): number => (value.byteLength > usualBytes ? value.byteLength : 0)
    const count = countToExceed(fetched, maxBytes, largeBytes)
    if (count === fetched.length) return fetched
    const large = fetched.filter((chunk) => largeBytes(chunk) > 0)
    if (this.#sizes === undefined || this.#sizes.size + large.length > maxRemembered) this.#sizes = new Map()
    for (const { end, value } of large) this.#sizes.set(end, value.byteLength)
    return fetched.slice(0, count)
  }
}

function countToExceed<Item>(
  items: readonly Item[],
  maxBytes: number,
  bytesOf: (item: Item) => number,
): number {
  let sum = 0
  const last = items.findIndex((item) => (sum += bytesOf(item)) > maxBytes)
  return last < 0 ? items.length : last + 1
}

import type { Offset } from '@quorate/base'
import type { Extent } from '../storage/extent.ts'

/** A page covers the offsets of about this many chunks. It is searched linearly, so it keeps at most {@link maxEndsOfPage}. */
const chunksOfPage = 8
const maxEndsOfPage = 32
/** Enough for 16 GB of bulk appends, in about 6 MB. */
const maxEnds = 65_536

/** No chunk ends after `from` and before `end`. */
interface KnownEnd {
  from: Offset
  readonly end: Offset
}

/**
 * The keys that small reads of a volume have looked up, so that later reads of the same chunks need only one `get`.
 *
 * The chunks of a segment and run never change. Those that a truncation or reclamation writes have another run, and so other pages.
 */
export class KnownEnds {
  readonly #pages = new Map<string, KnownEnd[]>()
  /** The number of ends. */
  size = 0

  /** The end of the chunk that holds `offset`, if it is known. */
  find(log: number, extent: Extent, offset: Offset): Offset | undefined {
    return this.#pages
      .get(pageOf(log, extent, offset))
      ?.find(({ from, end }) => from <= offset && offset < end)?.end
  }

  /** The chunk that holds `offset` ends at `end`. */
  add(log: number, extent: Extent, offset: Offset, end: Offset): void {
    if (this.size >= maxEnds) this.clear()
    const name = pageOf(log, extent, offset)
    const page = this.#pages.get(name) ?? []
    const known = page.find((each) => each.end === end)
    if (known !== undefined) known.from = Math.min(known.from, offset)
    else if (page.length < maxEndsOfPage) {
      this.#pages.set(name, [...page, { from: offset, end }])
      this.size += 1
    }
  }

  /** The chunk that holds `offset` and ends at `end` begins at `from`. A read that goes backwards would otherwise never find it. */
  widen(log: number, extent: Extent, offset: Offset, end: Offset, from: Offset): void {
    const known = this.#pages.get(pageOf(log, extent, offset))?.find((each) => each.end === end)
    if (known !== undefined) known.from = from
  }

  clear(): void {
    this.#pages.clear()
    this.size = 0
  }
}

function pageOf(log: number, { segment, run, storedFrom, storedTo, chunks }: Extent, offset: Offset): string {
  // A power of two rarely changes while the extent grows.
  const span = 2 ** Math.floor(Math.log2((chunksOfPage * (storedTo - storedFrom)) / chunks))
  return `${log} ${segment} ${run} ${offset - (offset % span)}`
}

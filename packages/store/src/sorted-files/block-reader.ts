import { type ReadAt, verify } from './files.ts'
import { blockMayHave, filterBlockBytes } from './filter.ts'

/** A file whose blocks a {@link BlockReader} reads. */
export interface Source {
  readonly name: string
  readonly id: number
  /** Identifies it in the cache. Files of different directories may have the same id. */
  readonly key: number
  readonly read: ReadAt
}

const ways = 4

/** Reads and verifies the blocks of sorted files. It caches filters and index pages; the operating system caches the rest. */
export class BlockReader {
  /** Counts the reads from files. */
  reads = 0
  #lastKey = 0
  readonly #filterSets: number
  readonly #maxPageBytes: number
  /** Each block of a filter has a set of {@link ways} possible slots, so that a miss allocates nothing. */
  #filters: { readonly bytes: Buffer; readonly places: Float64Array } | undefined
  /** Oldest first. */
  readonly #pages: { readonly owner: (Buffer | undefined)[]; readonly index: number }[] = []
  #pageBytes = 0

  /** Takes the bytes to cache of filters, and of index pages. */
  constructor(filterBytes: number, pageBytes = filterBytes) {
    this.#filterSets = Math.ceil(filterBytes / filterBlockBytes / ways)
    this.#maxPageBytes = pageBytes
  }

  sourceOf({ name, id }: Pick<Source, 'name' | 'id'>, read: ReadAt): Source {
    return { name, id, key: ++this.#lastKey, read }
  }

  /** @param room - holds the page if it fits @throws DamagedError */
  page({ name, id, read }: Source, position: number, length: number, room?: Buffer): Buffer {
    const bytes =
      room !== undefined && length <= room.length ? room.subarray(0, length) : Buffer.allocUnsafe(length)
    this.reads += 1
    read(position, bytes)
    verify(bytes, 0, length, id + position, name)
    return bytes
  }

  /** Puts a copy of `page` into `owner`, and removes it again when the cache is full. */
  keep(owner: (Buffer | undefined)[], index: number, page: Buffer): Buffer {
    while (this.#pageBytes > this.#maxPageBytes) {
      const oldest = this.#pages.shift()!
      this.#pageBytes -= oldest.owner[oldest.index]!.length
      oldest.owner[oldest.index] = undefined
    }
    this.#pages.push({ owner, index })
    this.#pageBytes += page.length
    // A page from the pool would retain its neighbours.
    const copy = (owner[index] = Buffer.allocUnsafeSlow(page.length))
    copy.set(page)
    return copy
  }

  /** Frees the slots of a file that was replaced, so that new blocks take those before any that is in use. */
  forget({ key }: Source): void {
    const places = this.#filters?.places ?? []
    for (let at = 0; at < places.length; at += 2) if (places[at] === key) places[at] = 0
  }

  /** False if the filter with a block at `position` was built without `hash`. @throws DamagedError */
  mayHave({ name, id, key, read }: Source, position: number, hash: number): boolean {
    const slots = ways * this.#filterSets
    const { bytes, places } = (this.#filters ??= {
      bytes: Buffer.alloc(slots * filterBlockBytes),
      places: new Float64Array(2 * slots),
    })
    const first = ways * (((id + position / filterBlockBytes) >>> 0) % this.#filterSets)
    // By chance, unless one is free.
    let slot = first + (this.reads % ways)
    for (let way = first; way < first + ways; way++) {
      if (places[2 * way] === key && places[2 * way + 1] === position)
        return blockMayHave(bytes, way * filterBlockBytes, hash)
      if (places[2 * way] === 0) slot = way
    }
    const start = slot * filterBlockBytes
    const end = (slot + 1) * filterBlockBytes
    places[2 * slot] = 0
    this.reads += 1
    read(position, bytes.subarray(start, end))
    verify(bytes, start, end, id + position, name)
    places[2 * slot] = key
    places[2 * slot + 1] = position
    return blockMayHave(bytes, start, hash)
  }
}

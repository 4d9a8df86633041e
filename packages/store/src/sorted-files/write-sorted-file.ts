import { assertInvariant } from '@quorate/base/internal'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import type { Files } from './files.ts'
import { filterHash, writeFilter } from './filter.ts'
import { type Entries, type Entry, PageBuilder } from './page.ts'
import type { FileLayout } from './sorted-file.ts'

/** How to write a sorted file. */
export interface WriteOptions extends Pick<FileLayout, 'name' | 'id' | 'prefixBytes'> {
  /** Entries for which it returns false are left out. */
  readonly keeps: (entry: Entry) => boolean
  /** Where the part of a key ends by which the filters know it. @default after `prefixBytes` */
  readonly filteredEnd?: ((entry: Entry) => number) | undefined
  /** By how much to lengthen the next step. @default 1 */
  readonly haste?: (() => number) | undefined
  readonly signal?: AbortSignal | undefined
}

/** A lookup reads and verifies a whole page. Node.js allocates buffers of this size from a pool. */
const pageBytes = 2_000
const pagesPerPartition = 256
/** Bytes of entries that are handled in one turn of the event loop: a few milliseconds. */
const stepBytes = 262_144
/** An entry counts as at least this many bytes of a step, because `keeps` may look it up in other files. */
const minEntryBytes = 48
/** One sync of a whole large file would delay the syncs of the log. */
const syncBytes = 16_777_216

/** Writes `entries` in short steps, and syncs the file. Its memory does not depend on their number, except for the directory. */
export async function writeSortedFile(
  files: Files,
  entries: Entries,
  { name, id, prefixBytes, keeps, filteredEnd, haste, signal }: WriteOptions,
): Promise<FileLayout> {
  const prefixEnd = ({ keyStart, valueStart }: Entry): number => Math.min(valueStart, keyStart + prefixBytes)
  const builder = new FileBuilder(id, filteredEnd ?? prefixEnd)
  const step = (): boolean => {
    const limit = stepBytes * (haste?.() ?? 1)
    for (let bytes = 0; bytes < limit; bytes += Math.max(minEntryBytes, entries.end - entries.keyStart)) {
      if (!entries.next()) return false
      if (keeps(entries)) builder.add(entries)
    }
    return true
  }
  let directoryBytes = 0
  let synced = 0
  while (directoryBytes === 0) {
    signal?.throwIfAborted()
    if (!step()) directoryBytes = builder.finish()
    await builder.drain((position, bytes) => files.write(name, position, bytes))
    if (directoryBytes === 0 && builder.position - synced < syncBytes) continue
    await files.sync(name)
    synced = builder.position
  }
  return { name, id, prefixBytes, bytes: builder.position, directoryBytes }
}

/** Lays out partitions, each of data pages, an index page and a filter, and then the directory of the partitions. */
class FileBuilder {
  readonly #id: number
  readonly #filteredEnd: (entry: Entry) => number
  readonly #out = new ByteWriter(16_384)
  readonly #page = new PageBuilder()
  readonly #index = new PageBuilder()
  readonly #directory = new PageBuilder()
  #hashes: number[] = []
  #drained = 0
  #isEmpty = true

  constructor(id: number, filteredEnd: (entry: Entry) => number) {
    this.#id = id
    this.#filteredEnd = filteredEnd
  }

  get position(): number {
    return this.#drained + this.#out.length
  }

  add(entry: Entry): void {
    assertInvariant(this.#isEmpty || this.#page.compareToLast(entry) > 0, 'the keys of a sorted file ascend')
    this.#isEmpty = false
    const hash = filterHash(entry.bytes, entry.keyStart, this.#filteredEnd(entry))
    if (hash !== this.#hashes[this.#hashes.length - 1]) this.#hashes.push(hash)
    this.#page.add(entry)
    if (this.#page.length < pageBytes) return
    this.#finishPage()
    if (this.#index.count === pagesPerPartition) this.#finishPartition()
  }

  /** @returns the length of the directory */
  finish(): number {
    if (this.#page.count > 0) this.#finishPage()
    if (this.#index.count > 0) this.#finishPartition()
    return this.#directory.finish(this.#out, this.#id + this.position)
  }

  async drain(write: (position: number, bytes: Uint8Array) => Promise<void>): Promise<void> {
    await write(this.#drained, this.#out.written())
    this.#drained = this.position
    this.#out.length = 0
  }

  #finishPage(): void {
    const { position } = this
    this.#index.addParentOf(this.#page, [position, this.#page.finish(this.#out, this.#id + position)])
  }

  #finishPartition(): void {
    const { position } = this
    const length = this.#index.finish(this.#out, this.#id + position)
    assertInvariant(this.#hashes.length > 0, 'every partition has a filter')
    const blocks = writeFilter(this.#out, this.#hashes, this.#id + position + length)
    this.#directory.addParentOf(this.#index, [position, length, blocks])
    this.#hashes = []
  }
}

import { VarintReader } from '../schema/bytes/varint.ts'
import type { BlockReader, Source } from './block-reader.ts'
import type { ReadAt } from './files.ts'
import { filterBlockBytes, filterBlockOf, filterHash } from './filter.ts'
import { compareKey, type Entries, type Entry, PageCursor } from './page.ts'

/** What a manifest records about a sorted file. */
export interface FileLayout {
  readonly name: string
  /** A random number that is part of every checksum. */
  readonly id: number
  /** The filters know keys by this many of their first bytes; 0 if the owner of the file decides for each key. */
  readonly prefixBytes: number
  readonly bytes: number
  readonly directoryBytes: number
}

/** The caller's numbers for the oldest and the newest change in a file. */
export interface Span {
  readonly first: number
  readonly last: number
  /** The estimated bytes that those changes have deleted or replaced. A merge with the oldest file frees them. @default 0 */
  readonly obsoleteBytes?: number
}

const found = new PageCursor()
const foundPage = Buffer.alloc(8_192)

/** An immutable file of entries. Only its directory is in memory: about 60 bytes for each 500 KiB. Reads throw `DamagedError`. */
export class SortedFile {
  readonly layout: FileLayout & Span
  readonly blocks: BlockReader
  readonly source: Source
  readonly #directory: PageCursor
  /** For each partition, the position and the length of its index page, and the number of its filter's blocks. */
  readonly #partitions: Float64Array
  readonly #indexPages: (Buffer | undefined)[] = []

  constructor(blocks: BlockReader, layout: FileLayout & Span, read: ReadAt) {
    const { bytes, directoryBytes } = layout
    const source = (this.source = blocks.sourceOf(layout, read))
    const directory = new PageCursor().open(blocks.page(source, bytes - directoryBytes, directoryBytes))
    this.layout = layout
    this.blocks = blocks
    this.#directory = directory
    this.#partitions = new Float64Array(3 * directory.count)
    for (let index = 0; directory.moveTo(index); index++) {
      const from = new VarintReader(directory.bytes, directory.valueStart)
      this.#partitions.set([from.varint(), from.varint(), from.varint()], 3 * index)
    }
  }

  get partitions(): number {
    return this.#directory.count
  }

  /** False if no key starts with `prefix`, which is the part by which the filters know such keys. */
  mayHave(prefix: Uint8Array, hash = filterHash(prefix, 0, prefix.length)): boolean {
    // The first key with that prefix is in this partition.
    const partition = this.partitionOf(prefix)
    return partition < this.partitions && this.#mayHaveIn(partition, hash)
  }

  /**
   * The entry with `key`, which is valid until the next call on any file.
   *
   * @param hash - of `key`, to ask the filter first. It must know the whole key
   */
  find(key: Uint8Array, hash: number | undefined): Entry | undefined {
    const partition = this.partitionOf(key)
    if (partition === this.partitions || (hash !== undefined && !this.#mayHaveIn(partition, hash)))
      return undefined
    found.open(this.indexPage(partition, true)).seek(key)
    const from = new VarintReader(found.bytes, found.valueStart)
    found.open(this.blocks.page(this.source, from.varint(), from.varint(), foundPage))
    return found.seek(key) && compareKey(found, key, 0, key.length) === 0 ? found : undefined
  }

  /** The first partition with a key that is not below `key`; {@link partitions} if there is none. */
  partitionOf(key: Uint8Array): number {
    return this.#directory.seek(key) ? this.#directory.index : this.partitions
  }

  /** @param isKept - whether to cache it */
  indexPage(partition: number, isKept: boolean): Buffer {
    const cached = this.#indexPages[partition]
    if (cached !== undefined) return cached
    const numbers = this.#partitions
    const page = this.blocks.page(this.source, numbers[3 * partition]!, numbers[3 * partition + 1]!)
    return isKept ? this.blocks.keep(this.#indexPages, partition, page) : page
  }

  #mayHaveIn(partition: number, hash: number): boolean {
    const numbers = this.#partitions
    const at = 3 * partition
    const block = filterBlockOf(hash, numbers[at + 2]!)
    return this.blocks.mayHave(this.source, numbers[at]! + numbers[at + 1]! + block * filterBlockBytes, hash)
  }
}

/** A position in a sorted file. It starts before the first entry. After a move has returned false, only a seek is valid. */
export class FileCursor extends PageCursor implements Entries {
  readonly file: SortedFile
  readonly #index = new PageCursor()
  #partition = -1
  #position = -1

  constructor(file: SortedFile) {
    super()
    this.file = file
  }

  /** The position of the current page in the file. */
  get position(): number {
    return this.#position
  }

  /** Moves to the first entry whose key is not below `key`. @returns false if there is none */
  override seek(key: Uint8Array): boolean {
    // Most seeks of one cursor are close to each other.
    if (super.seek(key) && (this.index > 0 || compareKey(this, key, 0, key.length) === 0)) return true
    if (!this.#openPartition(this.file.partitionOf(key), true)) return false
    this.#index.seek(key)
    this.#openPage()
    return super.seek(key)
  }

  /** Moves to the last entry whose key is below `key`. @returns false if there is none */
  seekBefore(key: Uint8Array): boolean {
    const isFound = this.seek(key)
    return isFound ? this.previous() : this.#openLastOf(this.file.partitions - 1)
  }

  previous(): boolean {
    if (this.moveTo(this.index - 1)) return true
    if (!this.#index.moveTo(this.#index.index - 1)) return this.#openLastOf(this.#partition - 1)
    this.#openPage()
    return this.moveTo(this.count - 1)
  }

  next(): boolean {
    if (this.moveTo(this.index + 1)) return true
    if (!this.#index.moveTo(this.#index.index + 1)) {
      if (!this.#openPartition(this.#partition + 1, false)) return false
      this.#index.moveTo(0)
    }
    this.#openPage()
    return this.moveTo(0)
  }

  #openLastOf(partition: number): boolean {
    if (!this.#openPartition(partition, true)) return false
    this.#index.moveTo(this.#index.count - 1)
    this.#openPage()
    return this.moveTo(this.count - 1)
  }

  #openPartition(partition: number, isKept: boolean): boolean {
    if (partition < 0 || partition >= this.file.partitions) return false
    this.#partition = partition
    this.#index.open(this.file.indexPage(partition, isKept))
    return true
  }

  #openPage(): void {
    const from = new VarintReader(this.#index.bytes, this.#index.valueStart)
    const position = from.varint()
    if (position !== this.#position)
      this.open(this.file.blocks.page(this.file.source, position, from.varint()))
    this.#position = position
  }
}

import type { Files } from '../sorted-files/files.ts'

export { DamagedError as IndexDamagedError } from '../sorted-files/files.ts'

/** A key-value database for the index, as release 0.4 keeps it. It need not detect damage. */
export interface IndexStorage {
  get(key: string): Uint8Array | undefined
  /** Reads without blocking the event loop. */
  getMany(keys: string[]): Promise<readonly (Uint8Array | undefined)[]>
  /** The keys that start with `prefix`, in order. @default absent: checkpoints do not outlast a rewrite of the history */
  keys?(prefix: string): Promise<string[]>
  /** Writes all entries or none. @returns when they are durable */
  write(entries: ReadonlyMap<string, Uint8Array>): Promise<void>
  close(): Promise<void>
}

/** The sizes of an index in files. A simulator makes them small. */
export interface IndexTuning {
  /** Postings that are kept in memory before they become a sorted file. */
  readonly postingsPerFile: number
  /** Bytes of events or receipts after which a new file may begin. */
  readonly segmentBytes: number
  /** Bytes of cached filters. As many again are used for index pages. */
  readonly cacheBytes: number
  /** Bits of the hash of a tag or a key that are used, up to 46. It takes effect in a new index. */
  readonly hashBits: number
}

/** A directory for the index. It need not detect damage. */
export interface IndexDirectory extends Files {
  readonly tuning?: Partial<IndexTuning>
}

/** During a rewrite of the history, a node has two indexes. */
export type IndexSlot = 0 | 1

/** Where a node keeps its index. */
export interface IndexPlace {
  /** @param isFresh - deletes what is there first @throws IndexDamagedError if that would help */
  open(isFresh: boolean, slot?: IndexSlot): Promise<IndexDirectory | IndexStorage>
  /** False if the slot is certainly empty. */
  has?(slot: IndexSlot): Promise<boolean>
  /** Deletes a closed index. @default absent: there is only slot 0, and reads wait while a new index is built */
  remove?(slot: IndexSlot): Promise<void>
  /** The free space of its disk. @default unlimited */
  freeBytes?(): Promise<number>
  /** Called last, when the store closes. */
  release?(): Promise<void>
}

/** A key-value database for the index. It need not detect damage. */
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

/** During a rewrite of the history, a node has two indexes. */
export type IndexSlot = 0 | 1

/** Where a node keeps its index. */
export interface IndexPlace {
  /** @param isFresh - deletes what is there first @throws {@link IndexDamagedError} if that would help */
  open(isFresh: boolean, slot?: IndexSlot): Promise<IndexStorage>
  /** False if the slot is certainly empty. */
  has?(slot: IndexSlot): Promise<boolean>
  /** Deletes a closed index. @default absent: there is only slot 0, and reads wait while a new index is built */
  remove?(slot: IndexSlot): Promise<void>
  /** The free space of its disk. @default unlimited */
  freeBytes?(): Promise<number>
  /** Called last, when the store closes. */
  release?(): Promise<void>
}

/** The index cannot be trusted, and must be built again from the log. */
export class IndexDamagedError extends Error {
  override readonly name = 'IndexDamagedError'
}

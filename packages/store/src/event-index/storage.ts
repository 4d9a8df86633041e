/** A key-value database for the index. It need not detect damage. */
export interface IndexStorage {
  get(key: string): Uint8Array | undefined
  /** Reads without blocking the event loop. */
  getMany(keys: string[]): Promise<readonly (Uint8Array | undefined)[]>
  /** Writes all entries or none. @returns when they are durable */
  write(entries: ReadonlyMap<string, Uint8Array>): Promise<void>
  close(): Promise<void>
}

/** Where a node keeps its index. */
export interface IndexPlace {
  /** @param isFresh - deletes what is there first @throws {@link IndexDamagedError} if that would help */
  open(isFresh: boolean): Promise<IndexStorage>
  /** Called last, when the store closes. */
  release?(): Promise<void>
}

/** The index cannot be trusted, and must be built again from the log. */
export class IndexDamagedError extends Error {
  override readonly name = 'IndexDamagedError'
}

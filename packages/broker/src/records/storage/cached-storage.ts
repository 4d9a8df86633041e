import { type Batch, type EpochStart, nextOffset, type Offset } from '@quorate/base'
import { sliceBatches } from './batch-list.ts'
import type { PartitionLog, PartitionStorage, PartitionWrite } from './partition-log.ts'
import { ReadAhead } from './read-ahead.ts'
import { type Tail, TailCache } from './tail-cache.ts'

/** Smaller reads are lookups, or the last bytes of a full response. */
const minReadAheadBytes = 64 * 1024
const maxReadAheadBytes = 4 * 1024 * 1024

/** Adds a cache of the newest `cacheBytes` to a storage on disk, and reads ahead by half as much. Releases `lock` after it closes. */
export function cachedStorage(
  storage: PartitionStorage,
  cacheBytes: number,
  lock: AsyncDisposable,
): PartitionStorage {
  const [cache, ahead] = [new TailCache(cacheBytes), new ReadAhead(cacheBytes / 2)]
  let closed: Promise<void> | undefined
  const closeBoth = async (): Promise<void> => {
    await using _lock = lock
    await storage.close()
  }
  const close = (): Promise<void> => (closed ??= closeBoth())
  return {
    names: () => storage.names(),
    open: async (name) => new CachedLog(await storage.open(name), cache, ahead),
    delete: (name) => storage.delete(name),
    ...(storage.rename && { rename: storage.rename.bind(storage) }),
    ...(storage.space && { space: storage.space.bind(storage) }),
    ...(storage.isForeign && { isForeign: storage.isForeign.bind(storage) }),
    get writeWaitMs() {
      return storage.writeWaitMs
    },
    get doubt() {
      return storage.doubt
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}

class CachedLog implements PartitionLog {
  readonly #log: PartitionLog
  readonly #cache: TailCache
  readonly #ahead: ReadAhead
  /** Replaced by every change other than an append. */
  #tail: Tail = []

  constructor(log: PartitionLog, cache: TailCache, ahead: ReadAhead) {
    this.#log = log
    this.#cache = cache
    this.#ahead = ahead
  }

  get startOffset(): Offset {
    return this.#log.startOffset
  }

  get endOffset(): Offset {
    return this.#log.endOffset
  }

  get epochs(): readonly EpochStart[] {
    return this.#log.epochs
  }

  get sizeBytes(): number {
    return this.#log.sizeBytes
  }

  get checkpoint(): Uint8Array | undefined {
    return this.#log.checkpoint
  }

  async write(change: PartitionWrite): Promise<void> {
    const { truncateTo, batches = [] } = change
    const writing = this.#log.write(change)
    await (truncateTo === undefined ? writing : this.#invalidate(writing))
    if (batches.length > 0) this.#cache.add(this.#tail, batches)
  }

  setStartOffset(offset: Offset): Promise<void> {
    return this.#log.setStartOffset(offset).finally(() => this.#ahead.drop(this))
  }

  reset(offset: Offset, checkpoint: Uint8Array): Promise<void> {
    return this.#invalidate(this.#log.reset(offset, checkpoint))
  }

  replace(batches: readonly Batch[]): Promise<void> {
    return this.#invalidate(this.#log.replace(batches))
  }

  async read(from: Offset, maxBytes: number, isAnnounced = false): Promise<readonly Batch[]> {
    return this.#cache.read(this.#tail, from, maxBytes) ?? this.#readStored(from, maxBytes, isAnnounced)
  }

  expectRead(from: Offset, maxBytes: number): boolean {
    return this.#readAhead(from, maxBytes, 0, false)
  }

  offsetForTimestamp(timestampMs: number): Promise<Offset | undefined> {
    return this.#log.offsetForTimestamp(timestampMs)
  }

  offsetForSize(bytes: number): Offset {
    return this.#log.offsetForSize(bytes)
  }

  close(): Promise<void> {
    this.#ahead.drop(this)
    return this.#log.close()
  }

  async #readStored(from: Offset, maxBytes: number, isAnnounced: boolean): Promise<readonly Batch[]> {
    const early = await this.#ahead.find(this, from)
    const batches = early ? sliceBatches(early, from, maxBytes) : await this.#log.read(from, maxBytes)
    if (batches.length === 0 || (early && batches.at(-1) !== early.at(-1))) return batches
    if (early) this.#ahead.drop(this)
    // A read returns at least one batch, and the next is probably as large as this one.
    if (!isAnnounced) this.#readAhead(nextOffset(batches.at(-1)!), maxBytes, batches[0]!.payload.length, true)
    return batches
  }

  #readAhead(from: Offset, maxBytes: number, batchBytes: number, replaces: boolean): boolean {
    if (maxBytes < minReadAheadBytes || from >= (this.#tail[0]?.baseOffset ?? this.endOffset)) return true
    const bytes = Math.min(maxBytes, maxReadAheadBytes)
    const read = (): Promise<readonly Batch[]> => this.#log.read(from, bytes)
    return this.#ahead.start(this, from, Math.max(bytes, batchBytes), read, replaces)
  }

  /** Forgets the cached batches, which `change` removes or replaces. */
  #invalidate(change: Promise<void>): Promise<void> {
    this.#tail = []
    return change.finally(() => this.#ahead.drop(this))
  }
}

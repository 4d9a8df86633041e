import {
  type Batch,
  checkedOptions,
  type EpochStart,
  errorCode,
  integer,
  type Logger,
  loggerOption,
  nextOffset,
  type Offset,
  onlyFields,
  optional,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import { createLogSet, type DiskSpace, type Log, type LogSet, openLogSet } from '@quorate/log'
import { sliceBatches } from './batch-list.ts'
import type { PartitionLog, PartitionStorage, PartitionWrite } from './partition-log.ts'
import { ReadAhead } from './read-ahead.ts'
import { type Tail, TailCache } from './tail-cache.ts'

/** Options of {@link openPartitionStorage}. */
export interface PartitionStorageOptions {
  /** A directory for the partitions alone. It is created if it does not exist, and locked while it is open. */
  readonly path: string
  /** Bytes of recent batches that are kept in memory for followers and consumers. Half as much again is read ahead. @default 32 MiB */
  readonly cacheBytes?: number
  /** Appends fail with KAFKA_STORAGE_ERROR while the disk has fewer free bytes. @default 64 MiB */
  readonly minFreeBytes?: number
  /** Reports the free space. @default the file system of `path` */
  readonly diskSpace?: DiskSpace
  /** Receives the errors of background work, such as freeing space. @default silentLogger */
  readonly logger?: Logger
}

const mebibyte = 1024 * 1024
/** Smaller reads are lookups, or the last bytes of a full response. */
const minReadAheadBytes = 64 * 1024
const maxReadAheadBytes = 4 * mebibyte

const optionsCheck = onlyFields({
  path: text(4_096),
  cacheBytes: withDefault(integer(0), 32 * mebibyte),
  minFreeBytes: withDefault(integer(0), 64 * mebibyte),
  diskSpace: optional(withMethods<DiskSpace>('freeBytes')),
  logger: loggerOption,
})

/**
 * Opens storage that keeps all partitions of a broker in one LevelDB. Every write is synced before it is acknowledged, and every
 * batch is verified when it is read.
 *
 * @throws LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DAMAGED, LOG_IO; TypeError for invalid options
 */
export async function openPartitionStorage(options: PartitionStorageOptions): Promise<PartitionStorage> {
  const { cacheBytes, logger, ...place } = checkedOptions('openPartitionStorage', optionsCheck, options)
  const settings = {
    ...place,
    // The broker limits what waits for the disk, and a rejected write would stop it.
    maxQueueBytes: Number.MAX_SAFE_INTEGER,
    // Segments only set the granularity of `retention.bytes`. Producers choose the timestamps, so those must not roll them.
    segmentBytes: 4 * mebibyte,
    segmentMs: Number.MAX_SAFE_INTEGER,
    onError: (err: Error) => logger.error({ err }, 'background work of the partition storage failed'),
  }
  const set = await orCreated(
    () => openLogSet(settings),
    () => createLogSet({ path: place.path }),
  )
  return logSetStorage(set, new TailCache(cacheBytes), new ReadAhead(cacheBytes / 2))
}

function logSetStorage(set: LogSet, cache: TailCache, ahead: ReadAhead): PartitionStorage {
  return {
    names: () => set.names(),
    async open(name) {
      const log = await orCreated(
        () => set.open(name),
        () => set.create(name),
      )
      return new DiskPartitionLog(log, cache, ahead)
    },
    delete: (name) => set.delete(name),
    close: () => set.close(),
    [Symbol.asyncDispose]: () => set.close(),
  }
}

async function orCreated<Opened>(
  open: () => Promise<Opened>,
  create: () => Promise<unknown>,
): Promise<Opened> {
  try {
    return await open()
  } catch (error) {
    if (errorCode(error) !== 'LOG_NOT_FOUND') throw error
    await create()
    return open()
  }
}

class DiskPartitionLog implements PartitionLog {
  readonly #log: Log
  readonly #cache: TailCache
  readonly #ahead: ReadAhead
  /** Replaced by every change other than an append. */
  #tail: Tail = []

  constructor(log: Log, cache: TailCache, ahead: ReadAhead) {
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
    return this.#log.segments.reduce((sum, { bytes }) => sum + bytes, 0)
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
    return this.#invalidate(this.#log.reset(offset, 0, { force: true, checkpoint }))
  }

  replace(batches: readonly Batch[]): Promise<void> {
    return this.#invalidate(this.#log.replace(batches))
  }

  async read(from: Offset, maxBytes: number): Promise<readonly Batch[]> {
    return this.#cache.read(this.#tail, from, maxBytes) ?? this.#readStored(from, maxBytes)
  }

  async offsetForTimestamp(timestampMs: number): Promise<Offset | undefined> {
    return (await this.#log.offsetForTimestamp(timestampMs))?.offset
  }

  offsetForSize(bytes: number): Offset {
    let left = this.sizeBytes
    for (const segment of this.#log.segments) {
      left -= segment.bytes
      if (left < bytes) return segment.baseOffset
    }
    return this.endOffset
  }

  close(): Promise<void> {
    this.#ahead.drop(this)
    return this.#log.close()
  }

  async #readStored(from: Offset, maxBytes: number): Promise<readonly Batch[]> {
    const early = await this.#ahead.take(this, from)
    const batches = early
      ? sliceBatches(early, from, maxBytes)
      : await this.#log.read(from, { maxBytes: Math.max(1, maxBytes) })
    const next = batches.length > 0 ? nextOffset(batches.at(-1)!) : from
    if (maxBytes >= minReadAheadBytes && next < (this.#tail[0]?.baseOffset ?? this.endOffset)) {
      const bytes = Math.min(maxBytes, maxReadAheadBytes)
      // A read returns at least one batch, and the next is probably as large as this one.
      const expected = Math.max(bytes, batches[0]?.payload.length ?? 0)
      this.#ahead.start(this, next, expected, async () => this.#log.read(next, { maxBytes: bytes }))
    }
    return batches
  }

  /** Forgets the cached batches, which `change` removes or replaces. */
  #invalidate(change: Promise<void>): Promise<void> {
    this.#tail = []
    return change.finally(() => this.#ahead.drop(this))
  }
}

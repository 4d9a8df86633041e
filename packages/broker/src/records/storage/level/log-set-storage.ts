import { errorCode, type Logger } from '@quorate/base'
import { type Log, openLogSet } from '@quorate/log'
import { Admission } from '../admission.ts'
import type { PartitionLog, PartitionStorage, StorageSpace } from '../partition-log.ts'

/** Options of {@link openLogSetStorage}. */
export interface LogSetStorageOptions {
  readonly path: string
  readonly minFreeBytes: number
  readonly measure: () => Promise<Omit<StorageSpace, 'isFull'>>
  readonly logger: Logger
  /** Opens it even if a table has a damaged block, which then fails the reads that need it. */
  readonly skipsAudit?: boolean
}

/** Opens a storage of version 1, which keeps all logs in one LevelDB. */
export async function openLogSetStorage(options: LogSetStorageOptions): Promise<PartitionStorage> {
  const { path, minFreeBytes, measure, logger } = options
  const set = await openLogSet({
    path,
    minFreeBytes,
    ...(options.skipsAudit && { maxAuditBytes: 0 }),
    diskSpace: { freeBytes: async () => (await measure()).freeBytes },
    // The broker limits what waits for the disk, and a rejected write would stop it.
    maxQueueBytes: Number.MAX_SAFE_INTEGER,
    // Segments only set the granularity of `retention.bytes`. Producers choose the timestamps, so those must not roll them.
    segmentBytes: 4 * 1024 * 1024,
    segmentMs: Number.MAX_SAFE_INTEGER,
    onError: (err: Error) => logger.error({ err }, 'background work of the partition storage failed'),
  })
  // The set admits its own writes, and wants room for the largest batch twice.
  const admission = new Admission({ measure, minFreeBytes, unwrittenBytes: () => 16 * 1024 * 1024 })
  return {
    names: () => set.names(),
    async open(name) {
      const existing = await set.open(name).catch((error: unknown) => {
        if (errorCode(error) !== 'LOG_NOT_FOUND') throw error
      })
      return partitionLog(existing ?? (await set.create(name).then(() => set.open(name))))
    },
    delete: (name) => set.delete(name),
    space: () => admission.space(),
    close: () => set.close(),
    [Symbol.asyncDispose]: () => set.close(),
  }
}

function partitionLog(log: Log): PartitionLog {
  return {
    get startOffset() {
      return log.startOffset
    },
    get endOffset() {
      return log.endOffset
    },
    get epochs() {
      return log.epochs
    },
    get sizeBytes() {
      return log.segments.reduce((sum, { bytes }) => sum + bytes, 0)
    },
    get checkpoint() {
      return log.checkpoint
    },
    // The log has no reserve, and refuses an option that it does not know.
    write: ({ usesReserve: _usesReserve, ...change }) => log.write(change),
    setStartOffset: (offset) => log.setStartOffset(offset),
    reset: (offset, checkpoint) => log.reset(offset, 0, { force: true, checkpoint }),
    replace: (batches) => log.replace(batches),
    read: async (from, maxBytes) => log.read(from, { maxBytes: Math.max(1, maxBytes) }),
    offsetForTimestamp: async (timestampMs) => (await log.offsetForTimestamp(timestampMs))?.offset,
    offsetForSize(bytes) {
      let left = this.sizeBytes
      for (const segment of log.segments) {
        left -= segment.bytes
        if (left < bytes) return segment.baseOffset
      }
      return log.endOffset
    },
    close: () => log.close(),
  }
}

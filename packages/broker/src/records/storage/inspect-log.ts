import { type Batch, type Offset, silentLogger } from '@quorate/base'
import { onThisMachine } from './disk-storage.ts'
import { ifLost, ioError } from './files/disk-errors.ts'
import { Entry } from './files/layout.ts'
import { openReadOnly } from './read-only-storage.ts'

/** One log of a partition storage that is not open, as a start would find it. */
export interface InspectedLog extends AsyncDisposable {
  readonly startOffset: Offset
  readonly endOffset: Offset
  /** It may have lost records. */
  readonly isDamaged: boolean
  /** Reads verified batches, at least one. @throws LOG_CORRUPT, LOG_IO */
  read(from: Offset, options?: { readonly maxBytes?: number }): Promise<readonly Batch[]>
}

/**
 * Opens a log for reading, and writes nothing.
 *
 * @returns `undefined` unless `path` is a partition storage of version 2
 * @throws LOG_NOT_FOUND, LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DAMAGED, LOG_IO
 */
export async function inspectPartitionLog(path: string, name: string): Promise<InspectedLog | undefined> {
  const options = onThisMachine({ path, minFreeBytes: 0, logger: silentLogger })
  const entries = await options.disk
    .list(options.path)
    .catch(ifLost)
    .catch((error: unknown) => Promise.reject(ioError('read', path, error)))
  if (!entries?.some((entry) => entry.name === Entry.level && !entry.isDirectory)) return undefined
  const storage = await openReadOnly(options)
  try {
    const { state, reader } = storage.stored(name)
    const { startOffset, endOffset, isDamaged } = state
    return {
      startOffset,
      endOffset,
      isDamaged,
      read: (from, { maxBytes = 1024 * 1024 } = {}) => reader.read(from, maxBytes),
      [Symbol.asyncDispose]: () => storage[Symbol.asyncDispose](),
    }
  } catch (error) {
    await storage[Symbol.asyncDispose]()
    throw error
  }
}

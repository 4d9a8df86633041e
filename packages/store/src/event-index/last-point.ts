import { CheckedStorage } from './checked-storage.ts'
import { FlushLog } from './flush-log.ts'
import type { LogPoint, Progress } from './log-cursor.ts'
import { IndexDamagedError, type IndexPlace } from './storage.ts'

/** The last batch in a stored index, and the history that it belongs to. */
export interface IndexedPoint extends LogPoint {
  readonly historyId: number
}

/**
 * Reads how far the stored index has got. Call it before the indexer starts.
 *
 * @returns undefined if the index is empty or damaged
 * @throws if the place cannot be created or locked
 */
export async function readLastPoint(place: IndexPlace): Promise<IndexedPoint | undefined> {
  try {
    const storage = await place.open(false)
    try {
      const saved = new FlushLog(new CheckedStorage(storage)).saved as { progress: Progress } | undefined
      return saved && { ...saved.progress.last, historyId: saved.progress.begin.id }
    } finally {
      await storage.close()
    }
  } catch (error) {
    if (error instanceof IndexDamagedError) return undefined
    throw error
  }
}

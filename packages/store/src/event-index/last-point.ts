import type { LogPoint, Progress } from './log-cursor.ts'
import { savedIn } from './open-contents.ts'
import { IndexDamagedError, type IndexPlace, type IndexSlot } from './storage.ts'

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
  const first = await lastPointOf(place, 0)
  const second = place.remove && (await lastPointOf(place, 1))
  return (second?.offset ?? -Infinity) > (first?.offset ?? -Infinity) ? second : first
}

async function lastPointOf(place: IndexPlace, slot: IndexSlot): Promise<IndexedPoint | undefined> {
  if ((await place.has?.(slot)) === false) return undefined
  try {
    const storage = await place.open(false, slot)
    try {
      const saved = (await savedIn(storage)) as { progress: Progress; historyId?: number } | undefined
      return saved && { ...saved.progress.last, historyId: saved.historyId ?? saved.progress.begin.id }
    } finally {
      await storage.close()
    }
  } catch (error) {
    if (error instanceof IndexDamagedError) return undefined
    throw error
  }
}

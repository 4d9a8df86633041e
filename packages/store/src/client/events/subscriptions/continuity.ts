import type { Clock } from '@quorate/base'
import { StoreError } from '../../../errors.ts'
import type { HistoryEntry } from '../../../protocol/history/history-entry.ts'
import type { PageRequest, PageSource } from '../../../protocol/history/pages.ts'

type Stamp = Pick<HistoryEntry, 'offset' | 'timeMs'>

/**
 * Guards one subscription of a client that may move to another store, where its offset means nothing. The subscription continues
 * only if that store has the same history, as after `moveStore`.
 *
 * @param moves - changes when the client moves
 * @returns a source that also throws STORE_HISTORY_LOST
 */
export function continuous(source: PageSource, moves: () => number, clock: Clock): PageSource {
  let known: number | undefined
  let last: Stamp | undefined
  const startedMs = clock.wallTime()
  return async (request, signal) => {
    known ??= moves()
    const page = await source(request, signal)
    const current = moves()
    if (current !== known) {
      const found = await lastBefore(source, request, last, signal)
      // A subscription that has got no event yet has nothing to compare, but it would skip one that is newer than itself.
      const isSame = last
        ? found?.offset === last.offset && found.timeMs === last.timeMs
        : (found?.timeMs ?? 0) <= startedMs
      if (!isSame) throw otherHistory(request.after)
    }
    known = current
    const entry = page.entries.at(-1)
    if (entry !== undefined) last = { offset: entry.offset, timeMs: entry.timeMs }
    return page
  }
}

/** The newest event of the query that `request` would skip. */
async function lastBefore(
  source: PageSource,
  { query, after: reached }: PageRequest,
  last: Stamp | undefined,
  signal: AbortSignal | undefined,
): Promise<Stamp | undefined> {
  const after = last === undefined ? 0 : last.offset - 1
  const request = { query, after, limit: 1, waitMs: 0, backwards: true, isLinearizable: true }
  for (let until = Math.max(reached, last?.offset ?? 0); until > after;) {
    const page = await source({ ...request, until }, signal)
    if (page.entries.length > 0) return page.entries[0]
    until = page.reached
  }
  return undefined
}

function otherHistory(after: number): StoreError {
  const message = `offset ${after} is not in the history: the client now uses another store; discard what was derived from the earlier one`
  return new StoreError('STORE_HISTORY_LOST', message, { offset: 0 })
}

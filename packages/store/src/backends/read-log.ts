import { type Batch, errorCode, nextOffset, type Offset, type RaftLog } from '@quorate/base'
import type { OrderedBatch } from '../protocol/ordering.ts'

/** Bytes per read, unless a batch is larger: a few milliseconds of decoding. */
const readBytes = 262_144

/** A batch of a log, for a store. */
export function orderedBatch({ baseOffset, payload }: Batch): OrderedBatch {
  return { position: baseOffset, bytes: payload }
}

/**
 * Whole batches of `log`, a few at a time, from the one that holds `from` up to `end`. Batches that are compacted meanwhile are
 * skipped.
 */
export async function* readLog(
  log: Pick<RaftLog, 'startOffset' | 'read'>,
  from: Offset,
  end: Offset,
): AsyncGenerator<readonly Batch[], void, undefined> {
  let next = from
  for (;;) {
    next = Math.max(next, log.startOffset)
    if (next >= end) return
    try {
      const batches = await log.read(next, { maxBytes: readBytes })
      const last = batches.at(-1)
      // The log ends early while it is being reset to a snapshot that is already loaded.
      if (last === undefined) return
      yield batches.filter(({ baseOffset }) => baseOffset < end)
      next = nextOffset(last)
    } catch (error) {
      // Dropped since the last look.
      if (log.startOffset <= next && errorCode(error) === 'LOG_OFFSET_OUT_OF_RANGE') return
      if (log.startOffset <= next) throw error
    }
  }
}

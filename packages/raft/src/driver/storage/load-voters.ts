import { nextOffset, type Offset, type RaftLog } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { votersIn } from '../../core/control-records.ts'
import type { VoterHistoryStart, VotersAt } from '../../core/voters/voter-history.ts'

/** Bytes read at a time. */
const readBytes = 4 * 1_048_576

/**
 * Scans `log` from `from` for voter sets and passes them to `begin`, synchronously if there is nothing to read.
 *
 * Any of them may take effect again, because a truncation undoes the latest.
 *
 * @param base - the set at `from`: a snapshot's, or the bootstrap voters
 * @throws what `log.read` and `begin` throw; InvariantError for an unreadable voters record
 */
export async function loadVoters(
  log: RaftLog,
  from: Offset,
  base: VoterHistoryStart,
  begin: (voters: VoterHistoryStart) => void,
): Promise<void> {
  const records: VotersAt[] = []
  const { endOffset } = log
  let offset = from
  while (offset < endOffset) {
    const batches = await log.read(offset, { maxBytes: readBytes })
    assertInvariant(batches.length > 0, 'a log holds everything before its end')
    for (const batch of batches) {
      const named = votersIn(batch)
      if (named !== undefined) records.push({ offset: batch.baseOffset, ...named })
      offset = nextOffset(batch)
    }
  }
  begin({ ...base, records })
}

import type { SnapshotId } from '@quorate/base'
import type { FetchResponse } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'

/*
 * With `skipsRetainedLog`, a node that starts behind the leader's latest snapshot loads that snapshot instead of applying the
 * retained log before it:
 *
 * 1. It fetches the log as usual, but commits none of it. If the leader's log starts at an older snapshot, it stores that one
 *    and does not load it.
 * 2. Once its log reaches the latest snapshot, it fetches that. Stored any earlier, it would replace the log after a crash.
 * 3. It loads the snapshot, and commits again.
 *
 * After a crash in steps 1 and 2, the node has committed no more than before, and starts over with the log that it has.
 */

/** Decides from a valid fetch response whether this node skips, and to which snapshot. */
export function noteLatestSnapshot(replica: Replica, { snapshotId, latestSnapshot }: FetchResponse): void {
  if (snapshotId !== undefined) replica.maySkip = replica.config.skipsRetainedLog === true
  if (!replica.maySkip) return
  const from = snapshotId?.endOffset ?? replica.highWatermark
  if (latestSnapshot !== undefined && latestSnapshot.endOffset > from) replica.skipTo = latestSnapshot
  else if (snapshotId !== undefined) replica.skipTo = undefined
  else replica.stopSkipping()
}

/** The snapshot to skip to, once the log durably holds its end. */
export function reachedSnapshot({ skipTo, log }: Replica): SnapshotId | undefined {
  if (skipTo === undefined || skipTo.endOffset > log.durableEndOffset) return undefined
  return log.epochBefore(skipTo.endOffset) === skipTo.epoch ? skipTo : undefined
}

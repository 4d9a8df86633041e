import type { Epoch, Offset, RaftLog, SnapshotInfo, Snapshots } from '@quorate/base'
import type { LogStart } from '../../core/state/log-view.ts'
import { RaftError } from '../../errors.ts'

/** The initial state of a node, from its disk. */
export interface StartPoint {
  /** The log as the core is to see it. It begins at 0 or at the end of a snapshot. */
  readonly log: LogStart
  /** Snapshots to load, in order of preference. The later ones are fallbacks for a damaged one. */
  readonly snapshots: readonly SnapshotInfo[]
  /** Whether the log starts at 0, so that the state machine can start empty. */
  readonly isLogWhole: boolean
  /** The node crashed while installing the first snapshot, so the log is older and must be reset. */
  readonly isLogBehind: boolean
}

/**
 * Chooses the start of a node from its `log` and `snapshots`.
 *
 * The state machine starts from the newest snapshot. If the log does not reach it or diverges there, the node crashed between
 * storing an installed snapshot and resetting the log. The snapshot then applies, because it is committed.
 *
 * @throws RAFT_SNAPSHOT_MISSING: the log starts after the end of every snapshot
 */
export function startPoint(log: RaftLog, snapshots: Snapshots | undefined): StartPoint {
  const { startOffset, endOffset, epochs } = log
  const all = (snapshots?.all ?? []).filter((snapshot) => snapshot.endOffset >= startOffset)
  const newest = all.at(-1)
  if (newest !== undefined && !leadsUpTo(log, newest)) {
    const start = { startOffset: newest.endOffset, startEpoch: newest.epoch, endOffset: newest.endOffset }
    return {
      log: { ...start, epochs: [] },
      snapshots: [newest],
      isLogWhole: false,
      isLogBehind: true,
    }
  }
  const usable = all.filter((snapshot) => leadsUpTo(log, snapshot)).toReversed()
  const isLogWhole = startOffset === 0
  const oldest = usable.at(-1)
  if (isLogWhole || oldest === undefined) {
    if (!isLogWhole) throw missing(startOffset, snapshots)
    return { log: { startOffset, endOffset, epochs }, snapshots: usable, isLogWhole, isLogBehind: false }
  }
  const start = { startOffset: oldest.endOffset, startEpoch: oldest.epoch, endOffset }
  return { log: { ...start, epochs }, snapshots: usable, isLogWhole, isLogBehind: false }
}

/**
 * Whether the node stopped while it was skipping ahead, before it loaded the snapshot at which its log starts. This also holds
 * after a crash in an ordinary install, which then merely waits for the leader.
 */
export function wasSkipping(
  { hardState, startOffset }: RaftLog,
  { snapshots, isLogBehind }: StartPoint,
): boolean {
  const [only, other] = snapshots
  if (only === undefined || other !== undefined) return false
  const isCommitted = (hardState?.highWatermark ?? Infinity) >= only.endOffset
  return !isCommitted && (isLogBehind || startOffset === only.endOffset)
}

/** Whether the log holds the end of the snapshot, or begins there, so that it can be applied on top of it. */
export function leadsUpTo(
  log: RaftLog,
  snapshot: { readonly endOffset: Offset; readonly epoch: Epoch },
): boolean {
  const { endOffset, epoch } = snapshot
  if (endOffset === log.startOffset) return true
  if (endOffset > log.endOffset) return false
  return log.epochs.findLast((start) => start.startOffset < endOffset)?.epoch === epoch
}

function missing(startOffset: Offset, snapshots: Snapshots | undefined): RaftError {
  const why =
    snapshots === undefined
      ? 'the node was opened without snapshot support'
      : `the newest snapshot ends at ${snapshots.latest?.endOffset ?? 'no offset: there is none'}`
  return new RaftError(
    'RAFT_SNAPSHOT_MISSING',
    `the log begins at offset ${startOffset}, and ${why}: the earlier records are lost on this node; give it a new directory`,
    { startOffset, snapshotEndOffset: snapshots?.latest?.endOffset, damaged: snapshots?.damaged },
  )
}

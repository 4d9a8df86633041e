import type { Epoch, EpochStart, Offset } from '@quorate/base'
import { uncleanEpochs } from '@quorate/controller/internal'

/** The offsets and leader epochs of a log. */
export interface LogShape {
  readonly startOffset: Offset
  readonly endOffset: Offset
  readonly epochs: readonly EpochStart[]
}

/** The end of a follower's log. */
export interface FollowerPosition {
  readonly fetchOffset: Offset
  /** The epoch of its last batch, or -1 if it has none. */
  readonly lastFetchedEpoch: Epoch
  readonly logStartOffset: Offset
}

/** Where an epoch ends in a log. */
export interface EpochEnding {
  readonly epoch: Epoch
  readonly endOffset: Offset
}

/** The largest epoch at or below `epoch` and its end offset, or `undefined` if the log has none. */
export function epochEnding({ epochs, endOffset }: LogShape, epoch: Epoch): EpochEnding | undefined {
  const index = epochs.findLastIndex((start) => start.epoch <= epoch)
  if (index < 0) return undefined
  return { epoch: epochs[index]!.epoch, endOffset: epochs[index + 1]?.startOffset ?? endOffset }
}

/**
 * Compares a follower's log with the leader's (KIP-101, KIP-279).
 *
 * @param epochStartOffset - where the leader's own epoch starts
 * @returns `undefined` if the follower's log is a prefix of the leader's; the epoch ending that it must truncate by; or
 *   `'reset'` if it must start again at the leader's start offset
 */
export function divergence(
  leader: LogShape,
  epochStartOffset: Offset,
  { fetchOffset, lastFetchedEpoch, logStartOffset }: FollowerPosition,
): EpochEnding | 'reset' | undefined {
  if (fetchOffset < leader.startOffset) return 'reset'
  // After an unclean election, the follower may have deleted offsets that this leader uses for new records.
  if (logStartOffset > Math.max(leader.startOffset, epochStartOffset)) return 'reset'
  if (lastFetchedEpoch < 0) return fetchOffset > leader.endOffset ? 'reset' : undefined
  const ending = epochEnding(leader, lastFetchedEpoch)
  if (ending === undefined) return 'reset'
  return ending.epoch < lastFetchedEpoch || ending.endOffset < fetchOffset ? ending : undefined
}

/** Whether a leader may have been elected uncleanly since the last batch of a log. Such an election skips epochs. */
export function followsUncleanElection(
  { leaderEpoch }: { readonly leaderEpoch: Epoch },
  { epochs }: LogShape,
): boolean {
  return leaderEpoch - (epochs.at(-1)?.epoch ?? leaderEpoch) >= uncleanEpochs
}

/** The offset that a follower truncates to. Its next fetch verifies what is left. */
export function truncationOffset(follower: LogShape, leaderEnding: EpochEnding): Offset {
  const ownEnd = epochEnding(follower, leaderEnding.epoch)?.endOffset ?? follower.startOffset
  return Math.max(follower.startOffset, Math.min(ownEnd, leaderEnding.endOffset))
}

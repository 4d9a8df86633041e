import { type Batch, nextOffset } from '@quorate/base'
import { payloadBytes } from '../batch-list.ts'
import { deletedBytes, type LogState, type Segment, segmentBytes, segmentIndex } from './log-state.ts'
import type { Tuning } from './tuning.ts'

/** The size at which a segment ends. It follows the size of the log, so that deleting whole segments is precise enough. */
export function segmentLimit(logBytes: number, { minSegmentBytes, maxSegmentBytes }: Tuning): number {
  return Math.min(Math.max(logBytes / 16, minSegmentBytes), maxSegmentBytes)
}

/** The segments that hold replaced batches, and the small ones before them, which a rewrite merges. */
export function replacedSegments({ segments, replacements }: LogState, tuning: Tuning): Segment[] {
  if (replacements.length === 0) return []
  const first = segmentIndex(segments, replacements[0]!.baseOffset)
  let from = first
  const to = segmentIndex(segments, nextOffset(replacements.at(-1)!) - 1) + 1
  while (from > 0 && totalBytes(segments.slice(from - 1, first)) < tuning.minSegmentBytes) from--
  return segments.slice(from, to)
}

/** Whether `batches` can join the replacements that wait, without making them or their rewrite too large. */
export function canJoinReplacements(state: LogState, batches: readonly Batch[], tuning: Tuning): boolean {
  const { segments, replacements } = state
  if (replacements.length === 0) return true
  if (batches[0]!.baseOffset < replacements[0]!.baseOffset) return false
  const from = segmentIndex(segments, replacements[0]!.baseOffset)
  const others = segments.slice(from + 1, segmentIndex(segments, batches[0]!.baseOffset) + 1)
  return (
    payloadBytes(replacements) < tuning.maxReplacementBytes && totalBytes(others) < tuning.maxSegmentBytes / 2
  )
}

/** Whether a segment of the log holds batches that are deleted, truncated or replaced. */
export function isUntidy({ deletedSinceMs, segments, replacements }: LogState): boolean {
  return deletedSinceMs >= 0 || replacements.length > 0 || segments.some(({ isTruncated }) => isTruncated)
}

/**
 * A segment that is due to be rewritten without its truncated or deleted batches. Deleted ones usually leave with their whole
 * segment, so a rewrite waits for that unless they take much room or it costs little.
 */
export function dueSegment(
  state: LogState,
  sizeBytes: number,
  wallTimeMs: number,
  tuning: Tuning,
): Segment | undefined {
  const { segments, startOffset, deletedSinceMs } = state
  const truncated = segments.find(({ isTruncated }) => isTruncated)
  const [first] = segments
  if (truncated !== undefined || first === undefined || deletedSinceMs < 0) return truncated
  const isLarge = deletedBytes(state) > Math.max(tuning.minSegmentBytes, sizeBytes / 10)
  const isCheap =
    segmentBytes(first) <= 2 * tuning.minSegmentBytes &&
    startOffset - first.baseOffset >= first.endOffset - startOffset
  return isLarge || wallTimeMs - deletedSinceMs >= (isCheap ? tuning.cheapTrimMs : tuning.trimMs)
    ? first
    : undefined
}

export function totalBytes(segments: readonly Segment[]): number {
  return segments.reduce((sum, segment) => sum + segmentBytes(segment), 0)
}

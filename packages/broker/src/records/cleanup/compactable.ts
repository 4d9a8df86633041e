import type { Offset } from '@quorate/base'
import type { TopicConfig } from '../partition/topic-config.ts'
import type { ReplicaLog } from '../replicas/replica-log.ts'

/** When a log is checked for compaction. */
export interface Check {
  /** Wall-clock time. */
  readonly nowMs: number
  /** Time between two checks of one log. */
  readonly intervalMs: number
  /** Lets other work run. */
  readonly pause: () => Promise<void>
}

/**
 * The end of the records that are due for compaction; `cleanOffset` if none are. Kafka never compacts the segment that it is writing
 * to, and applications count on that delay, so this finds where that segment would start.
 */
export async function compactableEnd(log: ReplicaLog, config: TopicConfig, check: Check): Promise<Offset> {
  const { cleaner, lastStableOffset } = log
  const { nowMs, intervalMs } = check
  const { segmentBytes, segmentMs } = config
  const from = Math.max(cleaner.cleanOffset, log.startOffset)
  if (from >= lastStableOffset) return cleaner.cleanOffset
  const ageMs = nowMs - cleaner.dirtySinceMs
  // The oldest uncompacted record may have arrived a whole interval before the check that noticed it.
  if (ageMs + intervalMs >= config.maxCompactionLagMs) return lastStableOffset
  const sizeBytes = log.stored?.sizeBytes ?? 0
  const dirtyBytes = sizeBytes > cleaner.cleanBytes ? sizeBytes - cleaner.cleanBytes : sizeBytes
  const hasRolled = dirtyBytes >= segmentBytes || ageMs >= segmentMs
  if (!hasRolled || dirtyBytes < sizeBytes * config.minCleanableDirtyRatio) return cleaner.cleanOffset

  let segment: { readonly offset: Offset; readonly timestampMs: number; bytes: number } | undefined
  for await (const batches of log.scan(from, lastStableOffset)) {
    for (const { baseOffset: offset, timestampMs, payload } of batches) {
      if (
        segment === undefined ||
        segment.bytes + payload.length > segmentBytes ||
        timestampMs - segment.timestampMs > segmentMs
      )
        segment = { offset, timestampMs, bytes: 0 }
      segment.bytes += payload.length
    }
    await check.pause()
  }
  // Unlike in Kafka, an old segment counts as rolled without a further write, so that an idle topic is compacted too.
  if (segment === undefined || segment.offset <= from || nowMs - segment.timestampMs >= segmentMs)
    return lastStableOffset
  return segment.offset
}

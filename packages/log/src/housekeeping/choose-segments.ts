import { isWhole, liveShare } from '../storage/extent.ts'
import { extentsOf } from '../storage/log-state.ts'
import { recordOverheadBytes } from '../volume/volume.ts'
import type { Volume } from '../volume/volume.ts'

const mebibyte = 1024 * 1024

/** Which segments a pass frees. */
export interface ReclaimPolicy {
  /** Segments in which at most this share is still needed. The rest of them is copied to the active segment. */
  readonly maxLiveShare: number
  /** The pass does nothing unless it frees this much, or the volume exceeds its bound. */
  readonly minBytes: number
  readonly includesActive: boolean
  /** Leaves the segments that are known to hold no removed batch. @default false */
  readonly skipsWhole?: boolean
  /** After each step that has delayed appends, they alone get this multiple of its time. @default 0 */
  readonly pauseShare?: number
}

/** Under load, only nearly dead segments are worth it: retention will probably drop the rest of the others soon. */
export const policies = {
  underLoad: { maxLiveShare: 0.1, minBytes: 96 * mebibyte, includesActive: false },
  periodic: { maxLiveShare: 0.6, minBytes: 0, includesActive: true },
  requested: { maxLiveShare: 0.9, minBytes: 0, includesActive: true },
  // The sizes are estimates, so they cannot show that a segment has no dead batch. Only the count of its chunks can.
  everything: { maxLiveShare: 1, minBytes: 0, includesActive: true, skipsWhole: true, pauseShare: 2 },
} as const satisfies Record<string, ReclaimPolicy>

/** Under every policy, the dead bytes stay below this share of the live ones plus this slack. */
const bound = { share: 0.5, slackBytes: 96 * mebibyte }

/** A storage segment, and how much of it is still needed. */
export interface SegmentUse {
  readonly segment: number
  readonly bytes: number
  readonly liveBytes: number
}

/** The segments to free, those that are cheapest to copy first. */
export function chooseSegments(volume: Volume, policy: ReclaimPolicy): SegmentUse[] {
  const shareOf = ({ bytes, liveBytes }: SegmentUse): number => liveBytes / Math.max(1, bytes)
  const all = usesOf(volume, policy.includesActive).toSorted((a, b) => shareOf(a) - shareOf(b))
  const live = all.reduce((sum, { liveBytes }) => sum + liveBytes, 0)
  let dead = all.reduce((sum, { bytes }) => sum + bytes, 0) - live
  // Going well below the bound keeps the passes apart.
  const target = dead > bound.share * live + bound.slackBytes ? (bound.share * live) / 2 : Infinity
  const chosen: SegmentUse[] = []
  const skipped = policy.skipsWhole === true ? wholeSegments(volume) : undefined
  for (const use of all) {
    if (skipped?.has(use.segment) === true) continue
    if (shareOf(use) > policy.maxLiveShare && dead <= target) break
    chosen.push(use)
    dead -= use.bytes - use.liveBytes
  }
  const isWorthIt = target < Infinity || chosen.reduce((sum, { bytes }) => sum + bytes, 0) >= policy.minBytes
  return isWorthIt ? chosen : []
}

/**
 * Each opening that writes leaves a segment and a table, which every later opening reads. The newest ones are merged once there are
 * `atCount` of them. `maxBytes` bounds the time of a merge, in which an extent costs as much as `extentBytes` of batches.
 */
export const merging = { atCount: 24, minCount: 16, maxBytes: 4 * mebibyte, extentBytes: 1024 } as const

/** The small segments to merge, oldest first. */
export function chooseSmallSegments(volume: Volume): SegmentUse[] {
  if (volume.sealed.size < merging.atCount) return []
  const extents = Map.groupBy(
    [...volume.logs.values()].flatMap(({ planned }) => extentsOf(planned)),
    ({ segment }) => segment,
  )
  const newest = usesOf(volume, false).toReversed()
  let small = 0
  let chosen = 0
  let total = 0
  for (const { segment, bytes, liveBytes } of newest) {
    const cost = liveBytes + merging.extentBytes * (extents.get(segment)?.length ?? 0)
    if (bytes > merging.maxBytes || total + cost > merging.maxBytes) break
    small += 1
    // The result of an earlier merge waits until it would double, so that each batch is copied only a few times.
    if (small <= merging.minCount || cost <= total) chosen = small
    total += cost
  }
  return small < merging.atCount ? [] : newest.slice(0, chosen).toReversed()
}

/** The segments in which every chunk that was written is still part of a log, with all its batches. */
function wholeSegments({ logs, chunkCounts }: Volume): Set<number> {
  const missing = new Map(chunkCounts)
  for (const { planned } of logs.values())
    for (const { segment, chunks } of extentsOf(planned).filter(isWhole))
      if (missing.has(segment)) missing.set(segment, missing.get(segment)! - chunks)
  return new Set([...missing.keys()].filter((segment) => missing.get(segment) === 0))
}

function usesOf(volume: Volume, includesActive: boolean): SegmentUse[] {
  const live = new Map<number, number>()
  const add = (segment: number, bytes: number): unknown => live.set(segment, (live.get(segment) ?? 0) + bytes)
  for (const { planned, checkpointHome } of volume.logs.values()) {
    add(checkpointHome, planned.tail.checkpoint?.byteLength ?? 0)
    for (const extent of extentsOf(planned))
      add(extent.segment, (extent.bytes + extent.chunks * recordOverheadBytes) * liveShare(extent))
  }
  const all = Array.from(volume.sealed, ([segment, { bytes }]) => ({ segment, bytes }))
  if (includesActive && volume.segmentBytes > 0)
    all.push({ segment: volume.segment, bytes: volume.segmentBytes })
  return all.map(({ segment, bytes }) => ({
    segment,
    bytes,
    liveBytes: Math.min(bytes, live.get(segment) ?? 0),
  }))
}

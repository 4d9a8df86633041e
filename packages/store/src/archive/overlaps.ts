/* Records where a corrected clock has put the times of a log out of order, so that a restore by time does not stop too early. */
import { StoreError } from '../errors.ts'
import { maxSkewMs } from '../problems/problem.ts'
import type { Head, Point } from './format/documents.ts'

type Moment = Pick<Point, 'offset' | 'timeMs'>

/** Older ones are forgotten. */
const maxOverlaps = 16

/** Notes that the time was `nowMs` after the write `earlier`. @returns the same head, unless that is out of order and new */
export function withOverlap(head: Head, earlier: Moment, nowMs: number): Head {
  const { overlaps = [] } = head
  const isKnown = overlaps.some(({ fromMs, toMs }) => fromMs <= nowMs && toMs === earlier.timeMs)
  if (earlier.timeMs - nowMs <= maxSkewMs || isKnown) return head
  // The clock was corrected a little before this was noticed.
  const overlap = { offset: earlier.offset, fromMs: Math.max(0, nowMs - maxSkewMs), toMs: earlier.timeMs }
  return { ...head, overlaps: [...overlaps, overlap].slice(-maxOverlaps) }
}

/**
 * @param reached - where a restore has stopped, because the next write is after `untilMs`
 * @param known - other points of the lineage. Release 84fcca8f records no overlaps, so only these show them
 * @throws STORE_ARCHIVE_TIME_AMBIGUOUS if a later write may have been made before `untilMs`
 */
export function assertLastBefore(
  untilMs: number,
  reached: Moment,
  head: Head | undefined,
  known: readonly Moment[],
): void {
  const offsets = [
    ...known.filter(({ timeMs }) => timeMs <= untilMs),
    ...(head?.overlaps ?? []).filter(({ fromMs, toMs }) => fromMs <= untilMs && untilMs < toMs),
  ].map(({ offset }) => offset)
  const laterOffset = Math.max(...offsets)
  if (laterOffset <= reached.offset) return
  const message =
    `a clock was corrected, so ${new Date(untilMs).toISOString()} does not name one point: the write after offset ${reached.offset} has a later time, ` +
    `but writes up to offset ${laterOffset} or beyond may have been made before. Restore to an offset`
  throw new StoreError('STORE_ARCHIVE_TIME_AMBIGUOUS', message, { offset: reached.offset, laterOffset })
}

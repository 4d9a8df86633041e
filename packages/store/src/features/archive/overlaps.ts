/* Records where a corrected clock has put the times of a log out of order, so that a restore by time stops neither too early nor too late. */
import { StoreError } from '../../errors.ts'
import { maxSkewMs } from '../../problems/problem.ts'
import type { Head, Overlap, Point } from './format/documents.ts'

type Moment = Pick<Point, 'offset' | 'timeMs'>

/** Older ones are forgotten. */
const maxOverlaps = 16

/** Notes that the time was `nowMs` after the write `earlier`. @returns the same head, unless that is out of order and new */
export function withOverlap(head: Head, earlier: Moment, nowMs: number): Head {
  // The clock was corrected a little before this was noticed.
  return earlier.timeMs - nowMs <= maxSkewMs ? head : noted(head, earlier, Math.max(0, nowMs - maxSkewMs))
}

/** Compares the clock with the last write. @param oldestMs - the time at which the archive begins */
export function withClock(head: Head, nowMs: number, oldestMs: number): Head {
  const { last, overlaps = [] } = head
  const ends = ({ toMs, endMs }: Overlap): boolean => endMs === undefined && toMs - nowMs <= maxSkewMs
  const ended = overlaps.some(ends)
    ? {
        ...head,
        overlaps: overlaps.map((each) => (ends(each) ? Object.assign({}, each, { endMs: nowMs }) : each)),
      }
    : head
  // A clock that is behind the whole archive is wrong, so it puts no earlier write in doubt.
  const isWrong = nowMs < oldestMs && last.timeMs - nowMs > maxSkewMs
  return isWrong ? noted(ended, last, last.timeMs) : withOverlap(ended, last, nowMs)
}

function noted(head: Head, { offset, timeMs: toMs }: Moment, fromMs: number): Head {
  const { overlaps = [] } = head
  const isKnown = overlaps.some(
    (known) => known.toMs === toMs && known.fromMs <= fromMs + maxSkewMs && known.endMs === undefined,
  )
  return isKnown ? head : { ...head, overlaps: [...overlaps, { offset, fromMs, toMs }].slice(-maxOverlaps) }
}

/**
 * @param reached - where a restore has stopped, because the next write is after `untilMs`
 * @param known - other points of the lineage. Release 0.6 records no overlaps, so only these show them
 * @throws STORE_ARCHIVE_TIME_AMBIGUOUS if a later write may have been made before `untilMs`, or an earlier one after it
 */
export function assertLastBefore(
  untilMs: number,
  reached: Moment,
  head: Head | undefined,
  known: readonly Moment[],
): void {
  const stood = head?.overlaps?.find(
    ({ toMs, endMs = Infinity }) => toMs === reached.timeMs && untilMs < endMs,
  )
  if (stood !== undefined) {
    const why = `the time of the log stood still, so the writes up to offset ${reached.offset} may have been made later`
    throw ambiguous(untilMs, why, Math.min(stood.offset, reached.offset), reached.offset)
  }
  const offsets = [
    ...known.filter(({ timeMs }) => timeMs <= untilMs),
    ...(head?.overlaps ?? []).filter(({ fromMs, toMs }) => fromMs <= untilMs && untilMs < toMs),
  ].map(({ offset }) => offset)
  const laterOffset = Math.max(...offsets)
  if (laterOffset <= reached.offset) return
  const why = `the write after offset ${reached.offset} has a later time, but writes up to offset ${laterOffset} or beyond may have been made before`
  throw ambiguous(untilMs, why, reached.offset, laterOffset)
}

function ambiguous(untilMs: number, why: string, offset: number, laterOffset: number): StoreError {
  const message = `a clock was wrong, so ${new Date(untilMs).toISOString()} does not name one point: ${why}. Restore to an offset`
  return new StoreError('STORE_ARCHIVE_TIME_AMBIGUOUS', message, { offset, laterOffset })
}

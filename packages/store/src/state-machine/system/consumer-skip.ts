import { StoreError } from '../../errors.ts'
import { bounds } from '../../problems/problem.ts'
import { longestFailing } from './consumer-failing.ts'
import type { ConsumerRows } from './consumer-rows.ts'

/**
 * Parks the event that the problem names, or else the one that has failed last, or ends its replay. If no event is failing, it parks the
 * oldest that is unhandled.
 *
 * @param unread - the first matching event that is not handled, parked or pending
 * @returns the offset of the event
 * @throws STORE_CONSUMER_MOVED, STORE_CONSUMER_FAILED
 */
export function parkSkipped(
  rows: ConsumerRows,
  name: string,
  unread: number | undefined,
  nowMs: number,
): number {
  const offset = chosen(rows, unread, nowMs)
  if (typeof offset === 'string')
    throw new StoreError(
      'STORE_CONSUMER_MOVED',
      `the consumer ${JSON.stringify(name)} has no event to skip: ${offset}. Nothing was changed`,
    )
  const isReplay = rows.parked.due.includes(offset)
  const isCatchUp = !isReplay && offset <= rows.row!.position
  rows.advance(
    { offset, isReplay, ...(rows.pending.has(offset) ? { pending: [offset] } : { isCatchUp }) },
    true,
  )
  return offset
}

/** @returns the offset of the event, or why there is none */
function chosen(rows: ConsumerRows, unread: number | undefined, nowMs: number): number | string {
  const { pending, row } = rows
  const longest = row!.isPausedByFailure === true ? undefined : longestFailing(rows)
  const failure = longest !== undefined && nowMs - longest.sinceMs >= bounds.stallMs ? longest : rows.failure
  if (failure !== undefined) {
    const { offset, isBatch, isReplay } = failure
    const isFailing =
      rows.isWaiting(offset) && (offset === unread || pending.has(offset) || rows.parked.due.includes(offset))
    if (isFailing && isBatch === true)
      return `a batch from offset ${offset} has stalled, and the holder has yet to find the event that causes it`
    if (isFailing) return offset
    // The position does not show that this event has stopped waiting, so the caller may still mean it.
    if (isReplay === true || offset > rows.settled) return gone(offset)
  }
  const { first } = pending
  const oldest = first ?? unread
  const dueMs = first === undefined ? undefined : pending.dueMsOf(first)!
  if (oldest === undefined || !rows.isWaiting(oldest) || (dueMs ?? 0) > nowMs)
    return 'the oldest that is unhandled must be due'
  // Another event has failed while this one was due. A third may still be failing, and this one be healthy.
  return failure !== undefined && failure.timeMs >= (dueMs ?? Infinity) ? gone(failure.offset) : oldest
}

function gone(offset: number): string {
  return `the event at offset ${offset}, which has failed last, is handled, parked or erased`
}

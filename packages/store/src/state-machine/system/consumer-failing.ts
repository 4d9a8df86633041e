/** With `key` or `dueAt`, several events can be failing at once. The problem and `skip` both choose among them here, so they agree. */
import { bounds } from '../../problems/problem.ts'
import type { ConsumerRows, Failing, FailureRow } from './consumer-rows.ts'

/** The most events that are remembered beside the last failure. One that is left out is added when it next fails and there is room. */
const maxEarlier = 16

/** The events that were failing at the last failure, whose own event comes last. Release 0.6 has stored only that failure. */
export function failingOf({ failure, failing }: ConsumerRows): readonly Failing[] {
  if (failure === undefined) return []
  return failing.at(-1)?.timeMs === failure.timeMs ? failing : [{ ...failure, sinceMs: failure.timeMs }]
}

/** The pending event or the replay that has been failing for the longest time. */
export function longestFailing(rows: ConsumerRows): Failing | undefined {
  return failingOf(rows)
    .toSorted(byAge)
    .find((each) => isFailing(rows, each))
}

/** Stores `reported` as the last failure. */
export function recordFailure(rows: ConsumerRows, reported: FailureRow): void {
  const { offset, timeMs } = reported
  const { parked, due } = rows.parked
  const failure = { ...reported, ...(due.includes(offset) && { isReplay: true }) }
  const before = failingOf(rows)
  const last = before.at(-1)
  const own = before.find((each) => each.offset === offset && each.isReplay === failure.isReplay)
  // An event that fails just after another was parked continues that failure. The problem would otherwise clear during an outage.
  const isParked = last !== undefined && parked.includes(last.offset) && !due.includes(last.offset)
  const continues = isParked && timeMs - last.timeMs < bounds.stallMs
  const sinceMs = own?.sinceMs ?? (continues ? last.sinceMs : timeMs)
  const earlier = before.filter((each) => each.offset !== offset && isFailing(rows, each)).toSorted(byAge)
  rows.setFailure(failure, [...earlier.slice(0, maxEarlier), { ...failure, sinceMs }])
}

function isFailing({ pending, parked }: ConsumerRows, { offset, timeMs, isReplay }: Failing): boolean {
  // A later deadline or a narrower query has made the event wait again.
  return isReplay === true ? parked.due.includes(offset) : (pending.dueMsOf(offset) ?? Infinity) <= timeMs
}

function byAge(a: Failing, b: Failing): number {
  return a.sinceMs - b.sinceMs || a.offset - b.offset
}

import { timing } from './timing.ts'

/** The stored part of a session that decides when it ends. */
interface Timed {
  readonly timeoutMs: number
  /** The time without a renewal that leaders have recorded; 0 if it was renewed since. */
  readonly silentMs: number
}

/** What the leader does about a session: end it, or record `silentMs` for its successors. */
type Verdict = { readonly isOver: true } | { readonly isOver: false; readonly silentMs: number }

/**
 * Decides whether a session was renewed in time. It returns undefined if the leader has nothing to write.
 *
 * Time counts only while a leader is active and has a majority, because no renewal is possible otherwise. Time recorded in the
 * log carries over to the next leader; otherwise crashed clients would keep their sessions while leaders change often.
 *
 * @param heardMs - this leader's `up` when it last heard from the session or recorded its silence
 * @param graceMs - how long a new leader waits for the first renewal. A process that was partitioned may be back
 */
export function judgeSilence(
  { timeoutMs, silentMs }: Timed,
  heardMs: number | undefined,
  up: number,
  graceMs: number,
): Verdict | undefined {
  // A session that this leader has not heard from is overdue since its term began.
  const newMs = up - (heardMs ?? 0)
  if (heardMs === undefined && newMs < graceMs) return undefined
  if (silentMs + newMs >= timing.endedAfter * timeoutMs) return { isOver: true }
  const isSilent = silentMs > 0 || heardMs === undefined
  if (newMs < (isSilent ? timing.notedEvery : timing.notedAfter) * timeoutMs) return undefined
  return { isOver: false, silentMs: silentMs + newMs }
}

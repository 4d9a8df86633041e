/**
 * The deadlines of a session, as fractions of its timeout.
 *
 * A process stops, by its own clock, before the leader reassigns its locks, by another. Both may run 10 % fast or slow, so the
 * process acts for at most 0.7 / 0.9 = 0.78 of the timeout, and the leader waits at least 0.9 / 1.1 = 0.82.
 */
export const timing = {
  /** How often a session is renewed. */
  renewedEvery: 0.2,
  /** How long a process acts on a renewal, counted from when it was sent. */
  actsFor: 0.7,
  /** The time without a renewal after which the leader ends a session. */
  endedAfter: 0.9,
  /** The missed time after which the leader records it for its successors. It exceeds the renewal interval. */
  notedAfter: 0.3,
  /** The same for a session that has not responded to a new leader's prompt. */
  unansweredAfter: 0.1,
  /** The increase after which the missed time is recorded again. */
  notedEvery: 0.05,
} as const

/** Milliseconds between two checks for overdue sessions. */
export const lookEveryMs = 250

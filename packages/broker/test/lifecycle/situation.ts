import type { Situation } from '../../src/lifecycle/catch-ups.ts'

export const sessionMs = 9_000

/** By default, of a fenced broker that would block partitions. */
export function situationOf(given: Partial<Situation> = {}): Situation {
  return {
    nowMs: 0,
    sessionTimeoutMs: sessionMs,
    isFencedInImage: true,
    toleratesFailures: false,
    blocksPartitions: 'if-slow',
    ...given,
  }
}

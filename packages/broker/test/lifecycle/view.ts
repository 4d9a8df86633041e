import type { LocalView } from '../../src/lifecycle/catch-ups.ts'

export const sessionMs = 9_000

/** By default, of a fenced broker that would block partitions. */
export function viewOf(given: Partial<LocalView> = {}): LocalView {
  return {
    sessionTimeoutMs: () => sessionMs,
    isFenced: () => true,
    toleratesFailures: () => false,
    blocksPartitions: () => true,
    ...given,
  }
}

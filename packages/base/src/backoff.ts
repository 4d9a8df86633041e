import type { Random } from './clock.ts'

/** Bounds of {@link backoffMs}. */
export interface BackoffLimits {
  /** The shortest delay, in milliseconds. Above 0. */
  readonly minMs: number
  /** The longest delay, in milliseconds. At least `minMs`. */
  readonly maxMs: number
}

/**
 * Returns the delay before a retry. `attempt` counts consecutive failures from 0.
 *
 * The ceiling doubles with each attempt up to `maxMs`. The delay is uniform in its upper half, so that nodes that lost the same
 * peer do not retry in lockstep.
 */
export function backoffMs(attempt: number, random: Random, { minMs, maxMs }: BackoffLimits): number {
  const ceiling = Math.min(maxMs, minMs * 2 ** (attempt + 1))
  return Math.max(minMs, ceiling * (0.5 + random() / 2))
}

import type { SeededRandom } from '@quorate/base/testing'

const modes = ['order', 'batch', 'key', 'dueAt', 'dueAt in batches'] as const

/** The consumer of one run. */
export interface Plan {
  readonly name: string
  readonly mode: (typeof modes)[number]
  /** It has `key` or `dueAt`. */
  readonly isScheduled: boolean
  /** How many calls run at once. */
  readonly concurrency: number
  /** Whether the effect of its handler is a command. Otherwise it is outside the store. */
  readonly commits: boolean
  /** The run only parks events until the consumer ends. */
  readonly overflows: boolean
  /** The backoff is the default. */
  readonly options: {
    readonly leaseMs: number
    readonly stallMs: number
    readonly drainMs: number
    readonly retries: number
    readonly onFailure: 'park' | 'pause'
    readonly maxPending?: number
  }
  readonly keyOf: (id: number) => number
  /** Milliseconds from an event to its deadline. */
  readonly delayOf: (id: number) => number
}

/** Choices that a test makes instead of the seed. */
export type ForcedPlan = Partial<Pick<Plan, 'mode' | 'commits'>>

/** Consecutive seeds go through all modes. */
export function planOf(seed: number, random: SeededRandom, forced: ForcedPlan = {}): Plan {
  const mode = forced.mode ?? modes[seed % modes.length]!
  const isScheduled = mode !== 'order' && mode !== 'batch'
  const overflows = mode === 'order' && random.chance(0.25)
  const keys = random.pick([12, 1_000])
  return {
    name: 'tasks',
    mode,
    isScheduled,
    concurrency: mode === 'key' ? 4 : mode === 'dueAt' ? random.pick([1, 4, 4]) : 1,
    commits: forced.commits ?? random.chance(0.5),
    overflows,
    options: {
      leaseMs: 6_000,
      stallMs: random.pick([4_000, 8_000]),
      drainMs: random.pick([0, 0, 3_000]),
      retries: overflows ? 0 : 10,
      onFailure: overflows ? 'park' : random.pick(['park', 'park', 'pause'] as const),
      ...(isScheduled && random.chance(0.3) && { maxPending: 40 }),
    },
    keyOf: (id) => id % keys,
    delayOf: (id) => (mode.startsWith('dueAt') ? 1_000 * (id % 4) : 0),
  }
}

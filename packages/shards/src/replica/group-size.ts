interface Sample {
  readonly changes: number
  readonly ms: number
}

/** A synchronous storage stops the heartbeats for as long as one group takes. */
const maxTargetMs = 1_000
/** Of a group before anything is measured, and of the one that shows whether a slow call was mostly its sync. */
const probeChanges = 100
/** Two groups separate the sync from the changes if their sizes differ by this factor. */
const spread = 8
/** A difference of less than this share of a call's time may be noise. */
const noiseShare = 1 / 32
/** A clock may not resolve less. */
const minMs = 0.1

/**
 * Limits the changes in one call of `apply`, so that a follower has applied them long before `maxLagMs`. It is pure: the caller measures.
 *
 * A call takes a fixed time, mostly its sync, and a time for each change. Only the second counts, because smaller groups would not
 * shorten the first, and would lower the rate. One call cannot tell them apart, so it counts whole until a call of another size follows.
 */
export class GroupSize {
  /** What the changes of one group may take. */
  readonly targetMs: number
  readonly #maxLagMs: number
  #changes = probeChanges
  #reference: Sample | undefined
  #syncMs: number | undefined

  constructor(maxLagMs: number) {
    this.targetMs = Math.min(maxLagMs / 10, maxTargetMs)
    this.#maxLagMs = maxLagMs
  }

  /** The limit of the next group. With fewer than two, the size could not grow again. */
  get changes(): number {
    return Math.max(2, Math.floor(this.#changes))
  }

  record(changes: number, elapsedMs: number): void {
    if (changes === 0) return
    const sample = { changes, ms: Math.max(elapsedMs, minMs) }
    const reference = (this.#reference ??= sample)
    const [small, large] = changes < reference.changes ? [sample, reference] : [reference, sample]
    if (large.changes >= spread * small.changes && !this.#contradicts(sample)) {
      const workMs = Math.max(Math.abs(large.ms - small.ms), noiseShare * large.ms)
      const msPerChange = workMs / (large.changes - small.changes)
      this.#syncMs = Math.max(0, Math.min(small.ms, large.ms) - msPerChange * small.changes)
      this.#changes = this.targetMs / msPerChange
      this.#reference = sample
    } else if (this.#syncMs === undefined || this.#contradicts(sample)) this.#probe(sample)
    else this.#changes = Math.max(this.#changes, this.#fitting(sample, this.targetMs))
  }

  /** Even with twice the known sync, a full group at this sample's rate would take twice the target. */
  #contradicts({ changes, ms }: Sample): boolean {
    if (this.#syncMs === undefined) return false
    return ((ms - 2 * this.#syncMs) / changes) * this.#changes > 2 * this.targetMs
  }

  /** Chooses a size that is safe without an estimate of the sync, and that leads to one. */
  #probe(sample: Sample): void {
    const fitting = this.#fitting(sample, this.targetMs)
    const shrinks = sample.ms > this.targetMs / 2 && sample.changes >= 2 * spread
    if (shrinks || this.#syncMs !== undefined) this.#reference = sample
    this.#syncMs = undefined
    this.#changes = shrinks
      ? Math.min(fitting, sample.changes / spread)
      : Math.max(fitting, Math.min(probeChanges, this.#fitting(sample, this.#maxLagMs / 2)))
  }

  /** The changes that take at most `budgetMs`, even if none of the sample's time was the sync. */
  #fitting({ changes, ms }: Sample, budgetMs: number): number {
    return (changes * budgetMs) / ms
  }
}

interface Sample {
  readonly changes: number
  readonly ms: number
}

/** A synchronous storage stops the heartbeats for as long as one group takes. */
const maxTargetMs = 1_000
/** Before anything is measured. */
const firstChanges = 100
/** With fewer, the size could not grow again. */
const minChanges = 2
/** Two groups separate the sync from the changes if their sizes differ by this factor. */
const spread = 8
/** A sync may take this many times as long as the known ones. */
const jitter = 4
/** Each faster call lowers the estimate of the sync by this factor at most. */
const decay = 0.9
/** A clock may not resolve less. */
const minMs = 0.1

/**
 * Limits the changes in one call of `apply`, so that a follower has applied them long before `maxLagMs`. It is pure: the caller measures.
 *
 * A call takes a fixed time, mostly its sync, and a time for each change. Only the second counts towards the target, because smaller
 * groups would not shorten the first, and would lower the rate. A pause can look like a sync, so the size never grows further than would
 * fit `maxLagMs` even if none of the measured time was the sync.
 */
export class GroupSize {
  readonly #targetMs: number
  readonly #maxLagMs: number
  #changes = firstChanges
  /** The call with which the next one of another size is compared. */
  #reference: Sample | undefined
  /** Of the slower recent syncs. It is 0 until it is known. */
  #syncMs = 0

  constructor(maxLagMs: number) {
    this.#targetMs = Math.min(maxLagMs / 10, maxTargetMs)
    this.#maxLagMs = maxLagMs
  }

  /** The limit of the next group. */
  get changes(): number {
    return Math.max(minChanges, Math.ceil(this.#changes))
  }

  record(changes: number, elapsedMs: number): void {
    if (changes === 0) return
    const ms = Math.max(elapsedMs, minMs)
    const exceedsSync = ms > jitter * this.#syncMs
    this.#estimateSync({ changes, ms })
    const within = (budgetMs: number): number => (changes * budgetMs) / ms
    const safe = within(this.#safeMs)
    if (ms > this.#toleratedMs) return void (this.#changes = within(this.#toleratedMs))
    // Its changes may have become slower, which an earlier large group cannot show.
    if (exceedsSync) this.#changes = Math.min(this.#changes, safe)
    const fitting = (changes * this.#targetMs) / Math.max(ms - this.#syncMs, minMs)
    // While the sync is unknown, a group of another size shows it.
    const probe = this.#syncMs === 0 ? Math.min(firstChanges, spread * this.#reference!.changes) : 0
    this.#changes = Math.max(this.#changes, Math.min(safe, Math.max(fitting, probe)))
  }

  /** Half way from the sync to `maxLagMs`. */
  get #safeMs(): number {
    return (this.#maxLagMs + Math.min(this.#syncMs, decay * this.#maxLagMs)) / 2
  }

  get #toleratedMs(): number {
    return Math.min(this.#safeMs, this.#targetMs + jitter * this.#syncMs)
  }

  #estimateSync(sample: Sample): void {
    const reference = (this.#reference ??= sample)
    const [small, large] = sample.changes < reference.changes ? [sample, reference] : [reference, sample]
    if (sample.ms < this.#syncMs) this.#syncMs = Math.max(sample.ms, decay * this.#syncMs)
    if (large.changes >= spread * small.changes) {
      const msPerChange = Math.max(0, large.ms - small.ms) / (large.changes - small.changes)
      this.#syncMs = Math.max(this.#syncMs, small.ms - msPerChange * small.changes, minMs)
      this.#reference = sample
    } else if (sample.ms > this.#toleratedMs) {
      // The storage has become slower since the reference.
      if (sample.ms > 2 * reference.ms) this.#reference = sample
      // No smaller group could show more.
      if (sample.changes <= minChanges) this.#syncMs = sample.ms
    }
  }
}

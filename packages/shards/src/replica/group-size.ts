import type { Timing } from './stopwatch.ts'

interface Sample {
  readonly changes: number
  readonly ms: number
  readonly pausedMs: number
}

/** A synchronous storage stops the heartbeats for as long as one group takes. */
const maxTargetMs = 1_000
/** Before anything is measured. */
const firstChanges = 100
/** With fewer, the size could not grow again. */
const minChanges = 2
/** Two groups separate the sync from the changes if their sizes differ by this factor. */
const spread = 8
/** It is enough if the limit has cut the later group short, because further rounds would delay a backlog. */
const probeSpread = 2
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
 * groups would not shorten the first, and would lower the rate. One call cannot tell the two apart, so the size then grows only as far as
 * would fit `maxLagMs` even if none of its time was the sync. A full group of that size shows the rest, and so a burst costs one more round.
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

  record(changes: number, { elapsedMs, pausedMs, unqueuedMsPerChange }: Timing): void {
    if (changes === 0) return
    const ms = Math.max(elapsedMs, minMs)
    const safe = ms > this.#safeMs ? 0 : Math.max(this.#changes, (changes * this.#safeMs) / ms)
    this.#resize({ changes, ms, pausedMs })
    // Smaller groups would only lengthen the queue of a disk that many replicas share.
    this.#changes = Math.max(
      this.#changes,
      Math.min(safe, firstChanges, this.#targetMs / unqueuedMsPerChange),
    )
  }

  #resize(sample: Sample): void {
    const { changes, ms } = sample
    const exceedsSync = ms > jitter * this.#syncMs
    const isFull = changes >= this.changes
    const maxMsPerChange = this.#compare(sample, isFull ? probeSpread : spread)
    const within = (budgetMs: number): number => (changes * budgetMs) / ms
    if (ms > this.#toleratedMs) {
      const comparable = maxMsPerChange === Infinity ? Math.floor(changes / probeSpread) : Infinity
      this.#changes = Math.min(within(this.#toleratedMs), comparable)
      return
    }
    // Among many small groups, two would agree by chance.
    const shown = isFull ? changes + (this.#safeMs - ms) / maxMsPerChange : 0
    const safe = Math.max(within(this.#safeMs), shown)
    // Its changes may have become slower, which an earlier large group cannot show.
    if (exceedsSync) this.#changes = Math.min(this.#changes, safe)
    const fitting = (changes * this.#targetMs) / Math.max(ms - this.#syncMs, minMs)
    // While the sync is unknown, a group of another size shows it.
    const probe =
      this.#syncMs === 0
        ? Math.max(probeSpread * changes, Math.min(firstChanges, spread * this.#reference!.changes))
        : 0
    this.#changes = Math.max(this.#changes, Math.min(safe, Math.max(fitting, probe)))
  }

  /** Half way from the sync to `maxLagMs`. */
  get #safeMs(): number {
    return (this.#maxLagMs + Math.min(this.#syncMs, decay * this.#maxLagMs)) / 2
  }

  get #toleratedMs(): number {
    return Math.min(this.#safeMs, this.#targetMs + jitter * this.#syncMs)
  }

  /** Estimates the sync. @returns the time for each change if the whole difference from the reference is theirs, or else Infinity */
  #compare(sample: Sample, minSpread: number): number {
    const reference = (this.#reference ??= sample)
    const [small, large] = sample.changes < reference.changes ? [sample, reference] : [reference, sample]
    if (sample.ms < this.#syncMs) this.#syncMs = Math.max(sample.ms, decay * this.#syncMs)
    if (large.changes >= minSpread * small.changes) {
      const moreChanges = large.changes - small.changes
      const msPerChange = Math.max(0, large.ms - small.ms) / moreChanges
      this.#syncMs = Math.max(this.#syncMs, small.ms - msPerChange * small.changes, minMs)
      this.#reference = sample
      return Math.max(Math.abs(large.ms - small.ms) + small.pausedMs, minMs) / moreChanges
    }
    const isTooSlow = sample.ms > this.#toleratedMs
    // The storage has become slower since the reference.
    if (sample.ms > (isTooSlow ? 2 : spread) * reference.ms) this.#reference = sample
    // No smaller group could show more.
    if (isTooSlow && sample.changes <= minChanges) this.#syncMs = sample.ms
    return Infinity
  }
}

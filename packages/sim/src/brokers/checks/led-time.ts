import type { LeadingWatch } from '../../coordination/checks/leading.ts'
import type { Monitor } from '../../cluster/monitor.ts'

/**
 * The total time with a leader. Missed heartbeats can be detected only during that time. Time in which a message waits for a link does
 * not count, because that message may be a last heartbeat, or the record that fences its broker.
 */
export class LedTime {
  readonly #monitor: Monitor
  readonly #leading: LeadingWatch
  readonly #settlingMs: number
  #lookedMs = 0
  #ledMs = 0

  /** @param settlingMs - the initial part of each term that does not count */
  constructor(monitor: Monitor, leading: LeadingWatch, settlingMs: number) {
    this.#monitor = monitor
    this.#leading = leading
    this.#settlingMs = settlingMs
  }

  /** Milliseconds up to the last sample. */
  get ms(): number {
    return this.#ledMs
  }

  /** Takes a sample. Call it often. */
  look(): void {
    const { nowMs, uncongestedSinceMs } = this.#monitor
    const sinceMs = (this.#leading.sinceMs ?? nowMs) + this.#settlingMs
    this.#ledMs += Math.max(0, nowMs - Math.max(sinceMs, uncongestedSinceMs, this.#lookedMs))
    this.#lookedMs = nowMs
  }
}

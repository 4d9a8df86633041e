import type { Monitor, MonitoredNode } from '../../cluster/monitor.ts'
import type { LeadingWatch } from './leading.ts'

/** Milliseconds in which a node that keeps up has what is committed. */
const longestLagMs = 500

/** Since when a node has kept up with the committed log. A lagging node knows neither the leader nor its own locks. */
export class Progress {
  readonly #monitor: Monitor
  readonly #node: MonitoredNode
  readonly #leading: LeadingWatch | undefined
  /** What it has to reach, and since when it could have. */
  #goal = { endOffset: 0, atMs: 0 }
  #sinceMs = 0

  /** @param leading - if given, time without a leader that works does not count */
  constructor(monitor: Monitor, node: MonitoredNode, leading?: LeadingWatch) {
    this.#monitor = monitor
    this.#node = node
    this.#leading = leading
  }

  /** True time, in milliseconds. Call it repeatedly. */
  get sinceMs(): number {
    const { nowMs, safety } = this.#monitor
    if ((this.#node.status?.appliedOffset ?? 0) >= this.#goal.endOffset)
      this.#goal = { endOffset: safety.committed.endOffset, atMs: nowMs }
    // A node is not lagging if a paused or dead leader has not sent the records.
    else if (this.#leading !== undefined && this.#leading.sinceMs === undefined) this.#goal.atMs = nowMs
    else if (nowMs - this.#goal.atMs > longestLagMs) this.#sinceMs = nowMs
    return this.#sinceMs
  }
}

import type { Monitor, MonitoredNode } from '../../cluster/monitor.ts'

/** Milliseconds in which a leader that works is confirmed again. */
const longestGapMs = 500
/** Milliseconds in which it has committed what it wrote. */
const longestCommitMs = 300

/** Since when there has been a working leader: running, confirmed by a majority, and able to commit. */
export class LeadingWatch {
  readonly #monitor: Monitor
  #leader: MonitoredNode | undefined
  #epoch = -1
  #sinceMs = 0
  #confirmedMs = 0
  #written = { endOffset: 0, atMs: 0 }

  constructor(monitor: Monitor) {
    this.#monitor = monitor
  }

  /** The last that was confirmed. */
  get leader(): MonitoredNode | undefined {
    return this.#leader
  }

  /** True time since which it has worked without a break, in milliseconds; undefined if it does not now. */
  get sinceMs(): number | undefined {
    this.#look()
    return this.#monitor.nowMs - this.#confirmedMs > longestGapMs ? undefined : this.#sinceMs
  }

  /** `node` was certain that it led at `askedMs`. */
  confirmed(node: MonitoredNode, askedMs: number): void {
    const { role, epoch = -1 } = node.status ?? {}
    if (role !== 'leader' || epoch < this.#epoch) return
    if (epoch > this.#epoch || askedMs - this.#confirmedMs > longestGapMs) this.#sinceMs = this.#monitor.nowMs
    this.#leader = node
    this.#epoch = epoch
    this.#confirmedMs = Math.max(this.#confirmedMs, askedMs)
    this.#look()
  }

  #look(): void {
    const { nowMs } = this.#monitor
    const { highWatermark = 0 } = this.#leader?.status ?? {}
    // What waits for a disk that stalls is not in the status yet.
    const { endOffset = 0 } = this.#leader?.disk.appended ?? {}
    if (highWatermark >= this.#written.endOffset) this.#written = { endOffset, atMs: nowMs }
    else if (nowMs - this.#written.atMs > longestCommitMs) this.#sinceMs = nowMs
  }
}

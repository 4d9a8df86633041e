import type { Clock } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { Wanted } from '../protocol/event-apis.ts'
import { emptyBounds, type LogBounds } from './event-format.ts'
import type { EventLog } from './event-log.ts'

/** A leader that is cut off learns that only from a round, so requests wait only this long after its last one. */
const trustMs = 4_000
/** A feed keeps its newest blocks for this long after a subscriber has asked. */
const followedMs = 10_000
/** What a block takes in memory beside its bytes. */
const overheadBytes = 200

/** The events of a leader that no election can undo, and the requests that wait for more. See rules 2 and 4 of decision 108. */
export class EventFeed {
  readonly log: EventLog
  /** Each is called once, at the next change. */
  readonly waiters = new Set<() => void>()
  readonly #clock: Clock
  readonly #maxRecentBytes: number
  #confirmed = emptyBounds
  #confirmedMs = -Infinity
  #askedMs = -Infinity
  /** The blocks before the confirmed end. */
  #recent: Uint8Array[] = []
  #recentBytes = 0
  #isRetired = false

  constructor(log: EventLog, clock: Clock, maxRecentBytes: number) {
    this.log = log
    this.#clock = clock
    this.#maxRecentBytes = maxRecentBytes
  }

  /** A round has succeeded in which the log had these bounds. @param block - the last one, if that round has added it */
  confirm(bounds: LogBounds, block?: Uint8Array): void {
    assertInvariant(bounds.end <= this.log.bounds.end, 'a leader has stored the events that it confirms')
    const added = bounds.end - this.#confirmed.end
    this.#confirmedMs = this.#clock.now()
    if (added <= 0) return
    this.#confirmed = bounds
    if (added === 1 && block !== undefined && this.#confirmedMs - this.#askedMs < followedMs)
      this.#keep(block)
    else if (this.#recentBytes > 0) this.#forget(Infinity)
    this.#wake()
  }

  /** The server may not lead any more, or the log has changed without a successful round. */
  interrupt(): void {
    this.#confirmedMs = -Infinity
    this.#wake()
  }

  /** The replica has another history now, whose rows `log` would read. */
  retire(): void {
    this.#isRetired = true
    this.#wake()
  }

  /** `'check'` sends the subscriber to a confirmed read, which alone may fail it. */
  stateOf([, block, mark]: Wanted, nowMs: number): 'check' | 'news' | 'wait' {
    const { end, mark: lastMark } = this.#confirmed
    this.#askedMs = nowMs
    if (this.#isRetired || block < this.log.bounds.start) return 'check'
    if (block < end) return 'news'
    return block === end && mark === lastMark && nowMs - this.#confirmedMs <= trustMs ? 'wait' : 'check'
  }

  /** @returns the first confirmed blocks from this one, as a promise only if they are not in memory */
  read(from: number): Uint8Array[] | Promise<Uint8Array[]> {
    const { end } = this.#confirmed
    return end - from <= this.#recent.length ? this.#recent.slice(from - end) : this.log.read(from, end)
  }

  #keep(block: Uint8Array): void {
    // A view would retain a whole slab of Node's pool.
    this.#recent.push(new Uint8Array(block))
    this.#recentBytes += overheadBytes + block.length
    if (this.#recentBytes > this.#maxRecentBytes)
      this.#forget(this.#recentBytes - 0.75 * this.#maxRecentBytes)
  }

  #forget(bytes: number): void {
    const keptBytes = Math.max(0, this.#recentBytes - bytes)
    let count = 0
    while (this.#recentBytes > keptBytes) this.#recentBytes -= overheadBytes + this.#recent[count++]!.length
    this.#recent.splice(0, count)
  }

  #wake(): void {
    for (const wake of this.waiters) wake()
  }
}

import type { Clock } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { Place } from '../protocol/event-apis.ts'
import {
  blockRow,
  decodeBounds,
  emptyBounds,
  encodeBlock,
  encodeBounds,
  eventsIn,
  headerOf,
  type LogBounds,
  logRow,
} from './event-format.ts'
import type { Overlay, Source } from './overlay.ts'

/** Each move of the start makes every replica sweep, which costs more than a write. */
const expiryStep = { share: 1 / 16, maxMs: 16_000 }
/** Groups without events store the clock this often, so that restarts do not keep it from advancing. */
const clockStepMs = 16_000

/** The events of one generation of a replica, and their retention. See rules 1 and 5 of decision 108. */
export class EventLog {
  /** As stored. A leader's may have blocks that an election will undo. */
  bounds: LogBounds
  readonly #rows: Source
  readonly #clock: Clock
  /** What to add to the monotonic clock for the shard's. */
  #offsetMs: number
  /** That of the last block whose age `#offsetMs` is known not to overstate. */
  #timedMark: number

  /** @throws SHARD_STORAGE_MISMATCH */
  constructor(rows: Source, clock: Clock) {
    const stored = rows.get(logRow)
    this.bounds = stored === undefined ? emptyBounds : decodeBounds(stored)
    this.#rows = rows
    this.#clock = clock
    this.#offsetMs = this.bounds.clockMs - clock.now()
    this.#timedMark = this.bounds.mark
  }

  /** The replica has stored these. @returns whether they have a new block that another leader has written */
  stored(bounds: LogBounds): boolean {
    const isForeign = bounds.mark !== this.#timedMark
    // That leader's clock may be behind this replica's, which would then count its block as older than it is.
    this.#offsetMs = Math.max(bounds.clockMs - this.#clock.now(), isForeign ? -Infinity : this.#offsetMs)
    this.#timedMark = bounds.mark
    this.bounds = bounds
    return isForeign
  }

  /**
   * Adds a leader's block and bounds to the effects of its group.
   *
   * @returns the bounds after the group, and its block if it has events
   */
  write(
    group: Overlay,
    { keepMs, isDiskFull, newMark }: { keepMs: number; isDiskFull: boolean; newMark: () => number },
  ): { readonly bounds: LogBounds; readonly block?: Uint8Array } {
    const before = this.bounds
    const clockMs = Math.max(before.clockMs, Math.floor(this.#clock.now() + this.#offsetMs))
    const stepMs = isDiskFull ? 0 : Math.min(expiryStep.share * keepMs, expiryStep.maxMs)
    const hasBlocks = before.start < before.end
    const isDue = hasBlocks && clockMs - before.oldest.clockMs > keepMs + stepMs
    let { start, end, mark, offset, oldest } = before
    if (isDue) {
      start = this.#firstSince(clockMs - keepMs)
      if (start < end) oldest = headerOf(this.#block(start))
    }
    let block: Uint8Array | undefined
    if (group.events.length > 0) {
      const wallMs = Math.max(0, Math.floor(this.#clock.wallTime()))
      const header = { previousMark: mark, mark: newMark(), clockMs, wallMs, offset }
      block = encodeBlock(header, group.events)
      if (start === end) oldest = header
      group.set(blockRow(end), block)
      end += 1
      offset += block.length
      mark = this.#timedMark = header.mark
    } else if (!isDue && !(hasBlocks && clockMs - before.clockMs > clockStepMs)) return { bounds: before }
    assertInvariant(before.start <= start && start <= end, 'the start of the events stays within them')
    const bounds = { start, end, mark, clockMs, offset, oldest }
    group.set(logRow, encodeBounds(bounds))
    return { bounds, ...(block && { block }) }
  }

  /** Whether the event before `place` is of this history. Ask only for a place that has not expired. */
  has([block, index, mark]: Place): boolean {
    const { end, mark: lastMark } = this.bounds
    if (block >= end) return block === end && index === 0 && mark === lastMark
    const stored = this.#block(block)
    const header = headerOf(stored)
    return index === 0
      ? mark === header.previousMark
      : mark === header.mark && index < eventsIn(stored)!.length
  }

  /** Reads the blocks from `from` and before `to`, or the first of them. It needs no lock, because blocks never change. */
  async read(from: number, to: number): Promise<Uint8Array[]> {
    for await (const page of this.#rows.pages({ gte: blockRow(from), lt: blockRow(to) }, false, Infinity))
      return page.map(([, block]) => block)
    return []
  }

  /** The first retained block from this time or later, or the end. */
  #firstSince(clockMs: number): number {
    let { start: low, end: high } = this.bounds
    while (low < high) {
      const middle = Math.floor((low + high) / 2)
      if (headerOf(this.#block(middle)).clockMs < clockMs) low = middle + 1
      else high = middle
    }
    return low
  }

  #block(number: number): Uint8Array {
    const block = this.#rows.get(blockRow(number))
    if (block === undefined) throw new Error(`the row ${blockRow(number)} is missing`)
    return block
  }
}

import { bounds, type Trouble } from '../../../problems/problem.ts'
import {
  consumerNames,
  ConsumerRows,
  type Failing,
  maxParked,
  pausedHolder,
} from '../../../state-machine/system/consumer-rows.ts'
import { failingOf, longestFailing } from '../../../state-machine/system/consumer-failing.ts'
import type { SystemRows } from '../../../state-machine/system/system-rows.ts'

/** The trouble of a consumer whose handler has failed at an event that it must still handle. */
export function failingAt(consumer: string, offset: number, isBatch: boolean = false): Trouble {
  const what = isBatch
    ? `has stalled in a batch from offset ${offset}; repair the cause`
    : `keeps failing at offset ${offset}; repair the cause, or skip the event`
  const message = `the handler of the consumer ${JSON.stringify(consumer)} ${what}`
  return { code: 'STORE_CONSUMER_STALLED', message, details: { consumer, offset }, afterMs: bounds.stallMs }
}

/**
 * Finds the consumers that a failure has stopped or holds up, from their rows. A handler that hangs or ends its process costs each holder
 * the name, so no single process sees that it lasts.
 */
export class FailingEvents {
  readonly #firstUnread: (rows: ConsumerRows) => Promise<number | undefined>
  /**
   * The consumers whose failed event was their next unread one at the last check. Without this, a failed event that has
   * been erased would still be reported.
   */
  #heldUp = new Set<string>()
  #isLooking = false

  /** @param firstUnread - never rejects */
  constructor(firstUnread: (rows: ConsumerRows) => Promise<number | undefined>) {
    this.#firstUnread = firstUnread
  }

  *troubles(all: SystemRows): Generator<Trouble, void, undefined> {
    const suspects = new Map<string, ConsumerRows>()
    for (const name of consumerNames(all)) {
      const rows = new ConsumerRows(all, name)
      const { row, failure } = rows
      if (row!.isFull === true) yield endedFull(name)
      if (row!.holder === pausedHolder && row!.isPausedByFailure === true)
        yield pausedAt(name, failure?.offset)
      if (failure === undefined || row!.holder === pausedHolder) continue
      const troubleOf = ({ offset, isBatch, sinceMs }: Failing): Trouble => ({
        ...failingAt(name, offset, isBatch),
        // The event may have failed for long while the problem named another.
        ...(failure.timeMs - sinceMs >= bounds.stallMs && { afterMs: 0 }),
      })
      const longest = longestFailing(rows)
      const { offset } = failure
      if (longest !== undefined) yield troubleOf(longest)
      else if (
        !rows.parked.parked.includes(offset) &&
        rows.queries.current !== '' &&
        rows.isWaiting(offset)
      ) {
        suspects.set(name, rows)
        if (this.#heldUp.has(name)) yield troubleOf(failingOf(rows).at(-1)!)
      }
    }
    if (!this.#isLooking) void this.#look(suspects)
  }

  async #look(suspects: ReadonlyMap<string, ConsumerRows>): Promise<void> {
    this.#isLooking = true
    const heldUp = new Set<string>()
    for (const [name, rows] of suspects)
      if ((await this.#firstUnread(rows)) === rows.failure?.offset) heldUp.add(name)
    this.#heldUp = heldUp
    this.#isLooking = false
  }
}

/** It has the details of {@link failingAt}, so that the problem of the failing event continues. */
function pausedAt(consumer: string, offset: number | undefined): Trouble {
  const message = `a failure has paused the consumer ${JSON.stringify(consumer)}; repair the cause or skip the event, and resume it`
  return {
    code: 'STORE_CONSUMER_STALLED',
    message,
    details: { consumer, ...(offset !== undefined && { offset }) },
  }
}

function endedFull(consumer: string): Trouble {
  const message = `the consumer ${JSON.stringify(consumer)} has ended at its limit of ${maxParked} parked events; replay or discard them, and call consume again`
  return { code: 'STORE_CONSUMER_FULL', message, details: { consumer, parked: maxParked } }
}

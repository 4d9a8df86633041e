import { bounds, type Trouble } from '../../problems/problem.ts'
import { consumerNames, ConsumerRows, pausedHolder } from '../../state-machine/system/consumer-rows.ts'
import type { SystemRows } from '../../state-machine/system/system-rows.ts'

/** The trouble of a consumer whose handler has failed at an event that it must still handle. */
export function failingAt(consumer: string, offset: number): Trouble {
  const message = `the handler of the consumer ${JSON.stringify(consumer)} keeps failing at offset ${offset}; repair the cause, or skip the event`
  return { code: 'STORE_CONSUMER_STALLED', message, details: { consumer, offset }, afterMs: bounds.stallMs }
}

/**
 * Finds the consumers that are stuck at their last recorded failure. A handler that hangs costs each holder the name, so no single
 * process sees that it lasts.
 */
export class FailingEvents {
  readonly #firstUnread: (rows: ConsumerRows) => Promise<number | undefined>
  /**
   * By consumer, the offset of its next unread event at the last check. Without it, a failed event that has
   * been erased would still be reported.
   */
  #unread = new Map<string, number | undefined>()
  #isLooking = false

  /** @param firstUnread - never rejects */
  constructor(firstUnread: (rows: ConsumerRows) => Promise<number | undefined>) {
    this.#firstUnread = firstUnread
  }

  *troubles(all: SystemRows): Generator<Trouble, void, undefined> {
    const suspects = new Map<string, ConsumerRows>()
    for (const name of consumerNames(all)) {
      const rows = new ConsumerRows(all, name)
      const { offset } = rows.failure ?? {}
      if (offset === undefined || rows.row!.holder === pausedHolder) continue
      const isAhead = offset > rows.row!.position && rows.queries.current !== ''
      if (isAhead) suspects.set(name, rows)
      if (isAhead ? this.#unread.get(name) === offset : rows.pending.has(offset))
        yield failingAt(name, offset)
    }
    if (!this.#isLooking) void this.#look(suspects)
  }

  async #look(suspects: ReadonlyMap<string, ConsumerRows>): Promise<void> {
    this.#isLooking = true
    const unread = new Map<string, number | undefined>()
    for (const [name, rows] of suspects) unread.set(name, await this.#firstUnread(rows))
    this.#unread = unread
    this.#isLooking = false
  }
}

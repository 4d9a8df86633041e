import { StoreError } from '../../../errors.ts'
import type { ErasuresPage } from '../consumer-reads.ts'
import type { EventEntry } from '../../../protocol/history/history-entry.ts'
import type { Page } from '../../../protocol/history/pages.ts'
import type { StoredEvent } from '../../../schema/definition/events.ts'
import { EventDecoder } from '../../../client/events/event-decoder.ts'
import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import type { ConsumerTerm } from './consumer-term.ts'
import { missedBy } from './recorded-queries.ts'

/** An event, its stored form, and an offset up to which it reflects the erasures. */
export interface ReadEvent {
  readonly event: StoredEvent
  readonly entry: EventEntry
  readonly readAt: number
}

/** The events up to the offset `reached`. */
export interface ReadPage {
  readonly events: ReadEvent[]
  readonly reached: number
  readonly readAt: number
}

/** Offsets that are this close are read with one request. */
const maxGap = 8

/** Reads the events of a consumer in one term. */
export class ConsumerEvents {
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #term: ConsumerTerm

  constructor(ports: ConsumerPorts, spec: ConsumerSpec, term: ConsumerTerm) {
    this.#ports = ports
    this.#spec = spec
    this.#term = term
  }

  /**
   * Decodes a page up to the first unreadable event, so that the events before it are delivered.
   *
   * @throws STORE_EVENT_UNREADABLE if no wanted event precedes it
   */
  decode(page: Page, isWanted: (entry: EventEntry) => boolean = () => true): ReadPage {
    const decoder = new EventDecoder(this.#ports.engine.events, {
      query: this.#spec.query,
      skipsUnknown: false,
    })
    const events: ReadEvent[] = []
    const readAt = page.end
    for (const entry of page.entries as readonly EventEntry[]) {
      try {
        decoder.begin({ ...page, entries: isWanted(entry) ? [entry] : [] })
        const event = decoder.next()
        if (event !== undefined) events.push({ event, entry, readAt })
      } catch (error) {
        if (events.length === 0) throw error
        return { events, reached: entry.offset - 1, readAt }
      }
    }
    return { events, reached: page.reached, readAt }
  }

  /** The next events of the catch-up, which must not be over. */
  async missed(): Promise<ReadPage> {
    const { after, until } = this.#term.catchUp!
    const page = await this.#page(after, until)
    return this.decode(page, missedBy(this.#term.first.queries.spans, this.#ports.engine.events))
  }

  /** The events at `offsets`, without those that were erased or do not match. */
  async at(offsets: readonly number[]): Promise<Map<number, ReadEvent>> {
    const wanted = new Set(offsets)
    const found = new Map<number, ReadEvent>()
    const runs: [number, number][] = []
    for (const offset of offsets.toSorted((a, b) => a - b)) {
      const run = runs.at(-1)
      if (run !== undefined && offset - run[1] <= maxGap) run[1] = offset
      else runs.push([offset - 1, offset])
    }
    const read = async ([after, until]: [number, number]): Promise<void> => {
      while (after < until) {
        const page = this.decode(await this.#page(after, until), ({ offset }) => wanted.has(offset))
        for (const each of page.events) found.set(each.entry.offset, each)
        after = page.reached
      }
    }
    while (runs.length > 0) await Promise.all(runs.splice(-64).map(read))
    return found
  }

  /** @returns the store's offset at which the events are still as they were @throws STORE_CONSUMER_FENCED */
  async assertUnchanged(events: readonly ReadEvent[]): Promise<number> {
    const ends = events.map(async ({ entry: was }) => {
      let page: Page
      do page = await this.#page(was.offset - 1, Infinity, 1)
      while (page.reached < was.offset)
      const now = page.entries[0] as EventEntry | undefined
      const isSame = (part: 'record' | 'metadata'): boolean => Buffer.compare(was[part], now![part]) === 0
      if (now?.offset === was.offset && isSame('record') && isSame('metadata')) return page.end
      const message = `the event at offset ${was.offset} was erased; nothing was written`
      throw new StoreError('STORE_CONSUMER_FENCED', message)
    })
    return Math.min(...(await Promise.all(ends)))
  }

  /** The erasures after the offset `after`, up to the offset `end`, which is at least `atLeast`. */
  async erasures(after: number, atLeast: number): Promise<ErasuresPage> {
    const { survey } = this.#ports
    const first = await survey.erasures(this.#spec.name, after, atLeast)
    const erasures = [...first.erasures]
    let { reached } = first
    while (reached < first.end) {
      const next = await survey.erasures(this.#spec.name, reached, first.end)
      for (const erasure of next.erasures) erasures.push(erasure)
      reached = next.reached
    }
    return { erasures, reached, end: reached }
  }

  #page(after: number, until: number, limit: number = Infinity): Promise<Page> {
    const request = { query: this.#spec.requested, after, until, limit, waitMs: 0 }
    return this.#ports.reader.page(request, this.#term.signal)
  }
}

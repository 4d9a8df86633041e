import type { EventEntry } from '../../protocol/history/history-entry.ts'
import { type Filter, matches, type Query } from '../../protocol/history/query.ts'
import type { EventTerms, WrittenEvent } from '../../state-machine/events/event-catalog.ts'
import { PassingMap } from './passing-map.ts'

/** An event with a copy of its record. */
export class UncommittedEvent implements EventEntry, EventTerms {
  readonly offset: number
  readonly timeMs: number
  readonly typeId: EventTerms['typeId']
  readonly tags: readonly string[]
  readonly record: Uint8Array
  readonly metadata: Uint8Array

  constructor({ offset, typeId, tags, record }: WrittenEvent, timeMs: number, metadata: Uint8Array) {
    this.offset = offset
    this.timeMs = timeMs
    this.typeId = typeId
    this.tags = tags
    this.record = Buffer.from(record)
    this.metadata = metadata
  }
}

/** The events that the leader has written and that are not committed, and so not in its index. */
export class UncommittedEvents {
  /** In the order of their offsets, as is each list. */
  readonly #all: UncommittedEvent[] = []
  readonly #byTag = new PassingMap<string, UncommittedEvent[]>()

  add(event: UncommittedEvent): void {
    this.#all.push(event)
    for (const tag of event.tags) {
      const tagged = this.#byTag.get(tag)
      if (tagged === undefined) this.#byTag.set(tag, Array.of(event))
      else tagged.push(event)
    }
  }

  /** Forgets the events that are committed, and those after `newest`, which were rolled back. */
  retain(committed: number, newest: number): void {
    const all = this.#all
    while ((all.at(-1)?.offset ?? 0) > newest) this.#unlist(all.pop()!, 'pop')
    if (!(all[0] !== undefined && all[0].offset <= committed)) return
    const count = all.findIndex(({ offset }) => offset > committed)
    for (const event of all.splice(0, count < 0 ? all.length : count)) this.#unlist(event, 'shift')
  }

  /** An event after offset `after` that matches. */
  find(query: Query, after: number): UncommittedEvent | undefined {
    for (const filter of query) {
      const [tag] = filter.tags
      const candidates = tag === undefined ? this.#all : this.#byTag.get(tag)
      const found = candidates?.findLast((event) => event.offset <= after || matches(filter, event))
      if (found !== undefined && found.offset > after) return found
    }
    return undefined
  }

  /** The events after offset `after` that match, in order. */
  matching(filter: Filter, after: number): UncommittedEvent[] {
    const [tag] = filter.tags
    const candidates = (tag === undefined ? this.#all : this.#byTag.get(tag)) ?? []
    const later = candidates.slice(candidates.findLastIndex(({ offset }) => offset <= after) + 1)
    // An event that has a tag twice is listed twice.
    return later.filter((event, index) => event !== later[index - 1] && matches(filter, event))
  }

  #unlist({ tags }: UncommittedEvent, end: 'pop' | 'shift'): void {
    for (const tag of tags) {
      const tagged = this.#byTag.get(tag)!
      tagged[end]()
      if (tagged.length === 0) this.#byTag.delete(tag)
    }
  }
}

import type { EventEntry } from '../protocol/history/history-entry.ts'
import {
  bytesOfMask,
  bytesPerErased,
  decodeErasure,
  encodeErasure,
  type Erasure,
  isErasure,
  isErasuresFilter,
  type Mask,
} from '../protocol/history/erasure.ts'
import { everything, matches, type Query } from '../protocol/history/query.ts'
import type { TypeId } from '../state-machine/events/taggers.ts'
import type { Found, SearchRange } from './contents.ts'

/** Searches the stored events, without regard to erasures. */
export type StoredSearch = (query: Query, range: SearchRange) => Found

const noBytes = new Uint8Array()

/**
 * The erasures that the stored events of an index do not reflect yet: those after the start of its generation. It hides and
 * replaces events in the results of searches, until a rewrite has left them out.
 */
export class ErasedEvents {
  /** The offset of the first such erasure; 0 if there is none. */
  first = 0
  /** The offset of the last such erasure. */
  last = 0
  /** Roughly what they take in memory. */
  bytes = 0
  readonly #search: StoredSearch
  readonly #removed = new Set<number>()
  readonly #masks = new Map<number, Mask & { readonly typeId: TypeId; readonly allTags: readonly string[] }>()
  /** The offsets of the masks that have, or once had, a tag. A mask can have tags under which its event is not listed. */
  readonly #byTag = new Map<string, { offsets: number[]; isSorted: boolean }>()

  constructor(search: StoredSearch) {
    this.#search = search
  }

  add(at: number, { removed, masked, masks }: Erasure, typeIdOf: (record: Uint8Array) => TypeId): void {
    this.first ||= at
    this.last = at
    this.bytes += removed.length * bytesPerErased
    for (const offset of removed) this.#removed.add(offset)
    for (const [index, mask] of masks.entries()) {
      const offset = masked[index]!
      const allTags = this.#masks.get(offset)?.allTags.concat(mask.tags) ?? mask.tags
      this.#masks.set(offset, { ...mask, typeId: typeIdOf(mask.record), allTags })
      this.bytes += bytesOfMask(mask)
      for (const tag of mask.tags) {
        const list = this.#byTag.getOrInsertComputed(tag, () => ({ offsets: [], isSorted: true }))
        list.isSorted &&= (list.offsets.at(-1) ?? 0) < offset
        list.offsets.push(offset)
      }
    }
  }

  /** See `EventIndex.search`. */
  search(query: Query, range: SearchRange): Found {
    const found = this.#search(query, range)
    const wantsErasures = query.some(isErasuresFilter)
    const events = found.events
      .map((event) => {
        if (isErasure(event.record)) return wantsErasures ? withoutMasks(event) : undefined
        return this.#removed.has(event.offset) ? undefined : this.#current(event, query)
      })
      .filter((event) => event !== undefined)
    return this.#masks.size === 0
      ? { events, reached: found.reached }
      : this.#withUnlisted({ events, reached: found.reached }, query, range)
  }

  /** The events as they were before these erasures, each with the tags of all its masks too. */
  originals(range: SearchRange): Found {
    const { events, reached } = this.#search(everything, range)
    const withMasks = ({ tags = [], ...event }: EventEntry): EventEntry => ({
      ...event,
      tags: tags.concat(this.#masks.get(event.offset)?.allTags ?? []),
    })
    return { events: events.map(withMasks), reached }
  }

  /** @returns undefined if its mask does not match */
  #current(event: EventEntry, query: Query): EventEntry | undefined {
    const mask = this.#masks.get(event.offset)
    if (mask === undefined) return event
    if (!query.some((filter) => matches(filter, mask))) return undefined
    return { ...event, record: mask.record, tags: mask.tags, metadata: noBytes }
  }

  /** Adds the masks that match where their events do not. */
  #withUnlisted(found: Found, query: Query, range: SearchRange): Found {
    const { backwards = false, limit } = range
    const [after, until] = backwards ? [found.reached, range.until] : [range.after, found.reached]
    const inOrder = (one: number, other: number): number => (backwards ? other - one : one - other)
    const most = Math.min(limit, 64)
    const candidates = query.flatMap(({ tags }) => this.#listed(tags, after, until, most, backwards))
    if (candidates.length === 0) return found
    const offsets = [...new Set(candidates)].toSorted(inOrder).slice(0, most)
    const last = offsets.length === most ? offsets.at(-1)! : backwards ? after + 1 : until
    const events = new Map(found.events.map((event) => [event.offset, event]))
    for (const offset of offsets) {
      if (events.has(offset) || this.#removed.has(offset)) continue
      const [stored] = this.#search(everything, { after: offset - 1, until: offset, limit: 1 }).events
      const event = stored && this.#current(stored, query)
      if (event !== undefined) events.set(offset, event)
    }
    const all = [...events.values()]
      .filter(({ offset }) => inOrder(offset, last) <= 0)
      .toSorted((one, other) => inOrder(one.offset, other.offset))
    const end = all.length > limit ? all[limit - 1]!.offset : last
    return { events: all.slice(0, limit), reached: backwards ? end - 1 : end }
  }

  /** The first `count` offsets of a range, in the direction of the search, whose masks may have all of `tags`. */
  #listed(
    tags: readonly string[],
    after: number,
    until: number,
    count: number,
    backwards: boolean,
  ): number[] {
    const lists = tags.map((tag) => this.#byTag.get(tag))
    const [list] = lists.includes(undefined)
      ? []
      : lists.toSorted((one, other) => one!.offsets.length - other!.offsets.length)
    if (list === undefined) return []
    if (!list.isSorted) list.offsets = [...new Set(list.offsets)].toSorted((a, b) => a - b)
    list.isSorted = true
    const from = countUpTo(list.offsets, after)
    const to = countUpTo(list.offsets, until)
    return backwards
      ? list.offsets.slice(Math.max(from, to - count), to)
      : list.offsets.slice(from, Math.min(to, from + count))
  }
}

/** A later erasure may have erased what a mask has left, so no reader and no copy gets the masks. */
function withoutMasks(event: EventEntry): EventEntry {
  const erasure = decodeErasure(event.record)
  return erasure.masks.length === 0 ? event : { ...event, record: encodeErasure({ ...erasure, masks: [] }) }
}

function countUpTo(ascending: readonly number[], offset: number): number {
  let low = 0
  let high = ascending.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (ascending[middle]! <= offset) low = middle + 1
    else high = middle
  }
  return low
}

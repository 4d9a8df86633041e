import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import { decodeErasure, erasuresFilter } from '../../protocol/history/erasure.ts'
import type { HistoryState } from '../../protocol/history/history-state.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type TypeId, unknownTag } from '../../state-machine/events/taggers.ts'

interface Edition {
  index: EventIndex
  readonly gaps: object
  /** See {@link taggingOf}. */
  readonly tagging: number
  /** By record id, and by record id and tag: the offset of the last erasure of such an event. */
  readonly losses: Map<string, number>
  /** `losses` has the erasures up to this offset. */
  erasure: number
  /** The next erasure, and the offsets of its events that are not in `losses` yet, descending. */
  next?: { readonly offset: number; readonly left: number[] } | undefined
}

/** About 20 MB. With more, a new edition begins. */
const maxLosses = 200_000
/** One call takes a few milliseconds. */
const searchesAtOnce = 64
const eventsPerSearch = 32

/** Tells when cached entities are outdated: all of them with a new edition, and some with each erasure. */
export class Editions {
  readonly #indexer: Pick<Indexer, 'index' | 'offset' | 'report'> | undefined
  readonly #history: () => HistoryState | undefined
  readonly #catalog: Pick<EventCatalog, 'typeIdOf'>
  #edition: Edition | undefined

  constructor(
    indexer: Pick<Indexer, 'index' | 'offset' | 'report'> | undefined,
    history: () => HistoryState | undefined,
    catalog: Pick<EventCatalog, 'typeIdOf'>,
  ) {
    this.#indexer = indexer
    this.#history = history
    this.#catalog = catalog
  }

  /** The offset of the last erasure that {@link hasLost} knows. */
  get erasure(): number {
    return this.#edition?.erasure ?? 0
  }

  /**
   * An object that changes with the index, unless a purge has replaced that, and with the offsets that a recovery has skipped. It is
   * undefined while the history is off, or the events of an erasure are not known. Each call looks up some more of them.
   */
  current(): object | undefined {
    const history = this.#history()
    const index = this.#indexer?.index
    const erasure = history?.erasure?.offset ?? 0
    if (history?.phase !== 'complete' || index === undefined || this.#indexer!.offset < erasure)
      return undefined
    const { gaps } = history
    const tagging = taggingOf(history)
    let edition = this.#edition
    // The new index lacks the erased events, so they must all be known.
    if (edition?.tagging === tagging && edition.erasure === erasure && isCopyOf(edition.index, index))
      edition.index = index
    if (edition?.index !== index || edition.gaps !== gaps || edition.losses.size > maxLosses)
      edition = this.#edition = { index, gaps, tagging, losses: new Map(), erasure }
    try {
      for (let count = 0; count < searchesAtOnce && edition.erasure < erasure; count++)
        this.#lookUp(edition, erasure)
    } catch (error) {
      this.#indexer!.report(error)
    }
    return edition.erasure < erasure ? undefined : edition
  }

  /** Whether an erasure after offset `since` has changed events of one of `typeIds` with each of `tags`. */
  hasLost(typeIds: readonly TypeId[], tags: readonly string[], since: number): boolean {
    const isLost = (key: string): boolean => (this.#edition?.losses.get(key) ?? 0) > since
    const hasTags = (id: TypeId): boolean =>
      isLost(`${id} ${unknownTag}`) || tags.every((tag) => isLost(`${id} ${tag}`))
    return since < this.erasure && typeIds.some((id) => isLost(id) && hasTags(id))
  }

  #lookUp(edition: Edition, until: number): void {
    const { index, losses, next } = edition
    if (next === undefined) {
      const { events, reached } = index.search([erasuresFilter], { after: edition.erasure, until, limit: 1 })
      if (events[0] === undefined) return void (edition.erasure = reached)
      const { removed, masked } = decodeErasure(events[0].record)
      edition.next = { offset: events[0].offset, left: [...removed, ...masked].toSorted((a, b) => b - a) }
    } else if (next.left.length === 0) {
      edition.erasure = next.offset
      edition.next = undefined
    } else {
      const after = next.left.at(-1)! - 1
      const range = { after, until: Math.min(after + eventsPerSearch, next.left[0]!), limit: eventsPerSearch }
      const { events, reached } = index.erased.originals(range)
      const erased = new Set(next.left.splice(next.left.findLastIndex((offset) => offset > reached) + 1))
      for (const { record, tags = [] } of events.filter(({ offset }) => erased.has(offset))) {
        const id = this.#catalog.typeIdOf(record)
        for (const key of [id, ...tags.map((tag) => `${id} ${tag}`)]) losses.set(key, next.offset)
      }
    }
  }
}

/** A number that changes with each rewrite of the tags. During one, it is equal to none. */
function taggingOf({ generations }: HistoryState): number {
  return generations?.next?.plan ? NaN : (generations?.rewrittenAtMs ?? 0)
}

function isCopyOf(older: EventIndex, newer: EventIndex): boolean {
  return older.storesTags && older.generation !== newer.generation
}

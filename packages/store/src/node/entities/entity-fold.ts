import type { ArchivedEvent } from '../../protocol/history/archive.ts'
import { decodeMetadata } from '../../protocol/history/call-options.ts'
import { decodeErasure, erasuresFilter, isErasure } from '../../protocol/history/erasure.ts'
import type { Page, PageRequest } from '../../protocol/history/pages.ts'
import type { Query } from '../../protocol/history/query.ts'
import type { EntityPlan } from '../../state-machine/entities/entity-plans.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { decodeStored, isSelected, unknownEvent } from '../events/event-decoder.ts'
import type { EventReader } from '../events/event-reader.ts'

/** An entity after every event up to the offset `reached`. */
export interface EntityState {
  readonly state: unknown
  readonly reached: number
  /** The offset of its last event; without one, the entity's `after`. */
  readonly last: number
}

/** Derives the states of one entity with one key. */
export class EntityFold {
  readonly query: Query
  readonly initial: EntityState
  readonly #plan: EntityPlan
  readonly #catalog: EventCatalog

  constructor(plan: EntityPlan, tags: readonly string[], catalog: EventCatalog) {
    // Another version of the application may count an event that this one does not know, so the query names no types.
    this.query = [{ tags, typeIds: plan.skipsUnknown || tags.length === 0 ? plan.typeIds : [] }]
    this.initial = { state: plan.initial, reached: plan.after, last: plan.after }
    this.#plan = plan
    this.#catalog = catalog
  }

  /** The request for the events that follow `from`. */
  requestAfter({ reached: after }: EntityState, until: number, limit: number = Infinity): PageRequest {
    return { query: this.query, after, until, limit, waitMs: 0, omitsTags: true }
  }

  /** @param page - has the events of the query that follow `from` @throws STORE_EVENT_UNREADABLE, and what `evolve` throws */
  advance(from: EntityState, page: Pick<Page, 'entries' | 'reached' | 'names' | 'isRemote'>): EntityState {
    const [plan, catalog] = [this.#plan, this.#catalog]
    const { entries, reached, names } = page
    let { state, last } = from
    for (const entry of entries as readonly ArchivedEvent[]) {
      const typeId = catalog.typeIdOf(entry.record)
      if (!plan.typeIds.includes(typeId)) {
        if (catalog.taggers.has(typeId)) continue
        throw unknownEvent(catalog, entry, names)
      }
      const decoded = decodeStored(catalog, entry)!
      if (!isSelected(this.query, decoded, entry, page)) continue
      const { type, data, tags } = decoded
      const { offset, timeMs } = entry
      state = plan.evolve(state, {
        offset,
        timeMs,
        type,
        data,
        tags,
        metadata: decodeMetadata(entry.metadata),
      })
      last = offset
    }
    return { state, last, reached: Math.max(reached, from.reached) }
  }

  /** Reads all its events up to `until` or the present, without a cache. @throws what `events` and `evolve` throw */
  async read(
    reader: Pick<EventReader, 'page'>,
    until: number,
    isLinearizable: boolean,
    signal?: AbortSignal,
  ): Promise<EntityState> {
    for (;;) {
      const offsets = new Set<number>()
      let [state, end, pages] = [this.initial, until, 0]
      do {
        const page = await reader.page({ ...this.requestAfter(state, end), isLinearizable }, signal)
        for (const { offset } of page.entries) offsets.add(offset)
        ;[state, end, pages] = [this.advance(state, page), Math.min(end, page.end), pages + 1]
      } while (state.reached < end)
      // An erasure between two pages would leave a state that never existed.
      const later = { query: [...this.query, erasuresFilter], after: end, isLinearizable }
      if (pages === 1 || !(await erasesAny(reader, later, offsets, signal))) return state
    }
  }
}

/** Whether an erasure that `request` finds has one of `offsets`. */
async function erasesAny(
  reader: Pick<EventReader, 'page'>,
  request: Pick<PageRequest, 'query' | 'after' | 'isLinearizable'>,
  offsets: ReadonlySet<number>,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  for (let [after, until] = [request.after, Infinity]; after < until;) {
    const page = await reader.page({ ...request, after, until, limit: Infinity, waitMs: 0 }, signal)
    for (const { record } of page.entries as readonly ArchivedEvent[]) {
      if (!isErasure(record)) continue
      const { removed, masked } = decodeErasure(record)
      if ([...removed, ...masked].some((offset) => offsets.has(offset))) return true
    }
    ;[after, until] = [page.reached, Math.min(until, page.end)]
  }
  return false
}

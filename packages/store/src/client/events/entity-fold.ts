import type { Clock, Logger } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import { decodeMetadata } from '../../protocol/history/call-options.ts'
import { erasesAny } from '../../protocol/history/erasure.ts'
import type { Page, PageRequest } from '../../protocol/history/pages.ts'
import type { Query } from '../../protocol/history/query.ts'
import type { EntityKey } from '../../state-machine/entities/entity-key.ts'
import type { EntityPlan } from '../../state-machine/entities/entity-plans.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { erasuresIn, type ReadPage } from './erasures.ts'
import { decodeStored, isSelected, unknownEvent } from './event-decoder.ts'
import type { EventReader } from './event-reader.ts'

/** An entity after every event up to the offset `reached`. */
export interface EntityState {
  readonly state: unknown
  readonly reached: number
  /** The offset of its last event; without one, the entity's `after`. */
  readonly last: number
}

/** The ports of an {@link EntityFold}. */
export interface FoldPorts {
  readonly clock: Clock
  readonly logger: Logger
}

type Folded = Pick<Page, 'entries' | 'reached' | 'names' | 'isRemote'>

/** A load lets other work run after this many milliseconds. A large state can take that long for a few events. */
const sliceMs = 10

/** Derives the states of one entity with one list of tags. Keys may share it, so each reader passes its own. */
export class EntityFold {
  readonly query: Query
  readonly initial: EntityState
  /** What the events that change its state have. */
  readonly typeIds: EntityPlan['typeIds']
  readonly tags: readonly string[]
  readonly #plan: EntityPlan
  readonly #catalog: EventCatalog
  readonly #ports: FoldPorts | undefined

  constructor(plan: EntityPlan, tags: readonly string[], catalog: EventCatalog, ports?: FoldPorts) {
    // Another version of the application may count an event that this one does not know, so the query names no types.
    this.query = [{ tags, typeIds: plan.skipsUnknown || tags.length === 0 ? plan.typeIds : [] }]
    this.initial = { state: plan.initial, reached: plan.after, last: plan.after }
    this.typeIds = plan.typeIds
    this.tags = tags
    this.#plan = plan
    this.#ports = ports
    this.#catalog = catalog
  }

  /** The request for the events that follow `from`. */
  requestAfter({ reached: after }: EntityState, until: number, limit: number = Infinity): PageRequest {
    return { query: this.query, after, until, limit, waitMs: 0, omitsTags: true, claim: undefined }
  }

  /** @param page - has the events of the query that follow `from` @throws STORE_EVENT_UNREADABLE, and what `evolve` throws */
  advance(key: EntityKey, from: EntityState, page: Folded, untilMs: number = Infinity): EntityState {
    const plan = this.#plan
    const catalog = this.#catalog
    const { entries, names } = page
    let { state, last } = from
    let { reached } = page
    for (const entry of entries as readonly EventEntry[]) {
      if (entry.offset <= from.reached) continue
      const typeId = catalog.typeIdOf(entry.record)
      if (!plan.typeIds.includes(typeId)) {
        if (catalog.taggers.has(typeId)) continue
        throw unknownEvent(catalog, entry, names)
      }
      const decoded = decodeStored(catalog, entry)!
      if (!isSelected(this.query, decoded, entry, page)) continue
      const { type, data, tags } = decoded
      const { offset, timeMs } = entry
      state = plan.evolve(
        state,
        {
          offset,
          timeMs,
          type,
          data,
          tags,
          metadata: decodeMetadata(entry.metadata),
        },
        key,
      )
      last = offset
      if (untilMs === Infinity || this.#ports!.clock.now() < untilMs) continue
      reached = offset
      break
    }
    if (this.#ports !== undefined) plan.warnOfInstances(state, this.#ports.logger)
    return { state, last, reached: Math.max(reached, from.reached) }
  }

  /** Like `advance`, but it may stop within the page, after at least one event. */
  advanceSome(key: EntityKey, from: EntityState, page: Folded): EntityState {
    return this.advance(key, from, page, (this.#ports?.clock.now() ?? Infinity) + sliceMs)
  }

  /** Reads all its events up to `until` or the present, without a cache. @throws what `events` and `evolve` throw */
  async read(
    key: EntityKey,
    reader: Pick<EventReader, 'page'>,
    until: number,
    isLinearizable: boolean,
    signal?: AbortSignal,
  ): Promise<EntityState> {
    key.detach()
    const read: ReadPage = (request) => reader.page({ ...request, isLinearizable }, signal)
    for (;;) {
      const offsets = new Set<number>()
      let state = this.initial
      let end = until
      let pages = 0
      do {
        const page = await read(this.requestAfter(state, end))
        for (const { offset } of page.entries) offsets.add(offset)
        while ((state = this.advanceSome(key, state, page)).reached < page.reached) await afterOthers()
        end = Math.min(end, page.end)
        pages = pages + 1
      } while (state.reached < end)
      // An erasure between two pages would leave a state that never existed.
      let isExact = true
      for await (const erasure of pages === 1 ? [] : erasuresIn(read, end, Infinity, this.query))
        isExact &&= !erasesAny(erasure, (offset) => offsets.has(offset))
      if (isExact) return state
    }
  }
}

import type { Erasure } from '../../protocol/history/erasure.ts'
import type { Filter, Query } from '../../protocol/history/query.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type TypeId, unknownTag } from '../../state-machine/events/taggers.ts'
import { consumerNames, ConsumerRows } from '../../state-machine/system/consumer-rows.ts'
import type { SystemRows } from '../../state-machine/system/system-rows.ts'

/** With more, an erasure would take too long, or its record too much room. Holders then judge by the types alone. */
const limits = { consumers: 1_000, overtaken: 64 }

interface OfType {
  last: number
  readonly lastByTag: Map<string, number>
}

/**
 * The types and tags of the events that an erasure removes. Only the leader that erases has them, so it decides which consumers the
 * erasure overtakes.
 */
export class RemovedTerms {
  readonly #catalog: Pick<EventCatalog, 'nameOf'>
  readonly #byType = new Map<string, OfType>()

  constructor(catalog: Pick<EventCatalog, 'nameOf'>) {
    this.#catalog = catalog
  }

  /** Offsets must ascend. */
  add(offset: number, typeId: TypeId, tags: readonly string[]): void {
    const type = this.#catalog.nameOf(typeId)
    const known = this.#byType.getOrInsertComputed(type, () => ({
      last: offset,
      lastByTag: new Map<string, number>(),
    }))
    known.last = offset
    for (const tag of tags) known.lastByTag.set(tag, offset)
  }

  overtaken(all: SystemRows): Erasure['overtaken'] {
    const count = (all.get('consumers') as number | undefined) ?? 0
    if (this.#byType.size === 0 || count === 0 || count > limits.consumers) return undefined
    const overtaken = consumerNames(all).flatMap((name) => {
      const { row, queries } = new ConsumerRows(all, name)
      const query =
        queries.current === '' ? [{ tags: [], typeIds: [] }] : (JSON.parse(queries.current) as Query)
      const last = query.reduce((most, filter) => Math.max(most, this.#lastOf(filter)), 0)
      return last > row!.position ? [{ name, last }] : []
    })
    return overtaken.length > limits.overtaken ? undefined : overtaken
  }

  /** No removed event after this offset matches. */
  #lastOf({ tags, typeIds }: Filter): number {
    const types =
      typeIds.length === 0 ? [...this.#byType.keys()] : typeIds.map((id) => this.#catalog.nameOf(id))
    let most = 0
    for (const { last, lastByTag } of types.flatMap((type) => this.#byType.get(type) ?? [])) {
      const withTags = Math.min(last, ...tags.map((tag) => lastByTag.get(tag) ?? 0))
      most = Math.max(most, withTags, lastByTag.get(unknownTag) ?? 0)
    }
    return most
  }
}

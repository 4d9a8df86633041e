import type { EventEntry } from '../../../protocol/history/history-entry.ts'
import { isErasure, isErasuresFilter } from '../../../protocol/history/erasure.ts'
import { matches, type Query } from '../../../protocol/history/query.ts'
import type { EventCatalog } from '../../../state-machine/events/event-catalog.ts'
import type { QuerySpan } from '../../../state-machine/system/consumer-queries.ts'
import { decodeStored } from '../../../client/events/event-decoder.ts'

/** The form in which a query is recorded, so that the order of its types, tags and filters makes no difference. */
export function canonical(query: Query): Query {
  const filters = query.map(({ tags, typeIds }) =>
    JSON.stringify({ tags: sorted(tags), typeIds: sorted(typeIds) }),
  )
  return sorted(filters).map((filter) => JSON.parse(filter) as Query[number])
}

/** @returns a test of whether no holder has handled an event, although the position has passed it */
export function missedBy(spans: readonly QuerySpan[], catalog: EventCatalog): (entry: EventEntry) => boolean {
  const parsed = spans.map((span) => ({
    ...span,
    query: span.query === '' ? undefined : (JSON.parse(span.query) as Query),
  }))
  return (entry) =>
    !parsed.some(
      ({ query, after, until }) =>
        entry.offset > after &&
        entry.offset <= until &&
        (query === undefined || selects(query, entry, catalog)),
    )
}

function selects(query: Query, entry: EventEntry, catalog: EventCatalog): boolean {
  if (isErasure(entry.record)) return query.some(isErasuresFilter)
  const tags = [...(entry.tags ?? []), ...(decodeStored(catalog, entry)?.tags ?? [])]
  return query.some((filter) => matches(filter, { typeId: catalog.typeIdOf(entry.record), tags }))
}

function sorted(texts: readonly string[]): string[] {
  return [...new Set(texts)].toSorted()
}

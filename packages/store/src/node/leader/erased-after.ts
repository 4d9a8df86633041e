import type { EventIndex } from '../../event-index/event-index.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import type { Condition } from '../../protocol/history/call-options.ts'
import { type Erasure, erasesAny } from '../../protocol/history/erasure.ts'
import { everything, type Filter } from '../../protocol/history/query.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { unknownTag } from '../../state-machine/events/taggers.ts'
import { afterErased } from '../../client/calls/node-errors.ts'

/**
 * Fails a condition if `erasure` may have taken the event at its `after` out of its query. The caller may have relied on that event.
 * An event that never matched must not fail it, because a read of a wider query can end at its mask again and again.
 *
 * @throws STORE_CONDITION_FAILED
 */
export function assertAfterKept(
  index: EventIndex,
  catalog: Pick<EventCatalog, 'typeIdOf'>,
  { query, after }: Pick<Condition, 'query' | 'after'>,
  erasure: Erasure & { readonly offset: number },
): void {
  if (!erasesAny(erasure, (offset) => offset === after) || erasure.keptTags?.includes(after) === true) return
  const range = { after: after - 1, until: after, limit: 1 }
  if (index.search(query, range).events.length > 0) return
  const [mask] = index.search(everything, range).events
  // Of a removed event, only the record ids of its whole erasure outlast a purge.
  const written = mask === undefined ? erasure.typeIds : [catalog.typeIdOf(mask.record)]
  const typeIds = new Set(written.flatMap((id) => index.registry.linkedWith(id)))
  const tags = mask && earlierTags(index, mask, erasure.offset)
  const mayHaveMatched = (filter: Filter): boolean =>
    (filter.typeIds.length === 0 || filter.typeIds.some((id) => typeIds.has(id))) &&
    (tags === undefined || filter.tags.every((tag) => tags.includes(tag)))
  if (query.some(mayHaveMatched)) throw afterErased(after)
}

/** The tags that an event has had since before the erasure at offset `since`; undefined if a copy of the history has dropped them. */
function earlierTags(
  { erased }: EventIndex,
  { offset, record }: EventEntry,
  since: number,
): readonly string[] | undefined {
  if (erased.first === 0 || since < erased.first) return undefined
  const [stored] = erased.originals({ after: offset - 1, until: offset, limit: 1 }).events
  const isOriginal = stored !== undefined && Buffer.compare(stored.record, record) !== 0
  return isOriginal && stored.tags?.includes(unknownTag) === false ? stored.tags : undefined
}

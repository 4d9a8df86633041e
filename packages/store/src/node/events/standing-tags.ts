import type { EventEntry } from '../../protocol/history/history-entry.ts'
import type { Page, PageRequest } from '../../protocol/history/pages.ts'
import type { TypeRegistry } from '../../protocol/history/type-registry.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type Taggers, tagsVersionOf } from '../../state-machine/events/taggers.ts'

/** What a node knows about the tags of its events. */
export interface NodeTags {
  readonly catalog: EventCatalog
  readonly taggers: Taggers
  readonly registry: TypeRegistry
}

/**
 * The tags that an event has for another process, beside those that the process gives it. These are the stored tags, because that
 * process need not declare any. A stored tag outlives its removal from the code, so it does not count if the caller has a higher
 * `tagsVersion` than the event, or if this node has dropped it without being behind.
 */
export function standingTags(
  { record, offset, tags }: EventEntry,
  caller: Taggers,
  { catalog, taggers, registry }: NodeTags,
): EventEntry['tags'] {
  const typeId = catalog.typeIdOf(record)
  const theirs = caller.get(typeId)
  const own = taggers.get(typeId)
  if (theirs === undefined) return tags
  // The registry lacks an uncommitted event, which this node has tagged.
  const version = registry.versionAt(typeId, offset) ?? tagsVersionOf(own ?? theirs)
  if (tagsVersionOf(theirs) > version) return []
  if (own === undefined || tagsVersionOf(own) < version || registry.hasOnlyTagsOf(typeId, own)) return tags
  // A caller with this node's tagger computes the same tags.
  return theirs === own ? [] : (catalog.tagsOf(record) ?? tags)
}

/** The response to another process's query by tag, with the {@link standingTags} of each event. */
export function withStandingTags(
  page: Page,
  { query, claim, isComparison }: PageRequest,
  node: NodeTags,
): Page {
  if (claim === undefined || isComparison === true || query.every(({ tags }) => tags.length === 0))
    return page
  const entries = page.entries.map((entry) => {
    if (!('record' in entry)) return entry
    const tags = standingTags(entry, claim.taggers, node)
    return tags === entry.tags ? entry : { ...entry, tags }
  })
  return { ...page, entries }
}

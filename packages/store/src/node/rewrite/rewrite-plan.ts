import type { EventEntry } from '../../protocol/history/history-entry.ts'
import type { TypeRegistry } from '../../protocol/history/type-registry.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type Tagger, type Taggers, type TypeId, unknownTag } from '../../state-machine/events/taggers.ts'

/**
 * How the events of one record id get the tags of the leader.
 *
 * - `add`: they keep their stored tags too, so whatever is known about other taggers still holds.
 * - `complete`: the same, but some had unknown tags, which matched every query and are now lost.
 * - `replace`: they keep no other tag.
 */
export type Retagging = 'add' | 'complete' | 'replace'

/** What a rewrite changes, by record id. Its text is in the log, for the leader that resumes it. */
export type RewritePlan = ReadonlyMap<TypeId, readonly [Retagging, Tagger]>

export function encodePlan(plan: RewritePlan): string {
  return JSON.stringify({ version: 1, types: [...plan] })
}

/** The plan of a rewrite that has begun, if a leader with `taggers` can resume it. */
export function resumablePlan(text: string, taggers: Taggers): RewritePlan | undefined {
  if (text === '') return new Map()
  const { version, types } = JSON.parse(text) as { version: number; types: [TypeId, [Retagging, Tagger]][] }
  const isOwn = version === 1 && types.every(([typeId, [, tagger]]) => taggers.get(typeId) === tagger)
  return isOwn ? new Map(types) : undefined
}

/** The event with the tags that it has after the rewrite. */
export function retagged(event: EventEntry, plan: RewritePlan, catalog: EventCatalog): EventEntry {
  if (plan.size === 0 && event.tags !== undefined) return event
  const [how] = plan.get(catalog.typeIdOf(event.record)) ?? []
  const own = how && catalog.tagsOf(event.record)
  const { tags = [unknownTag] } = event
  if (own === undefined || (how === 'add' && tags[0] === unknownTag)) return { ...event, tags }
  return {
    ...event,
    tags: how === 'replace' || tags[0] === unknownTag ? own : [...new Set([...tags, ...own])],
  }
}

/** The registry of the events up to `offset` after the rewrite. */
export function registryAfter(before: TypeRegistry, plan: RewritePlan, offset: number): TypeRegistry {
  const registry = before.until(offset)
  for (const [typeId, [how, tagger]] of plan) {
    if (how === 'add')
      registry.take({ types: [{ typeId, tagger, until: offset, isExact: false }], links: [] })
    else registry.replace(typeId, tagger)
  }
  return registry
}

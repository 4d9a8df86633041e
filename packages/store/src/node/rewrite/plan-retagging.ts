import { errorCode, type Logger } from '@quorate/base'
import type { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import type { TagReport } from '../../protocol/history/type-registry.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { Tagger, Taggers, TypeId } from '../../state-machine/events/taggers.ts'
import { decodeStored, unknownEvent } from '../../client/events/event-decoder.ts'
import type { Retagging, RewritePlan } from './rewrite-plan.ts'
import type { Survey } from './survey.ts'

/** A survey of the events up to `offset`. */
export interface Surveyed {
  readonly survey: Survey
  readonly offset: number
}

/** What follows from a survey. */
export interface PlannedRetagging {
  readonly plan: RewritePlan
  /** The record ids whose events already have exactly the leader's tags. */
  readonly exact: TagReport['types']
  /** For each record id with an unreadable event, the first such event. No event of that record id is retagged. */
  readonly unreadable: readonly EventEntry[]
}

export function planRetagging(
  { storesTags, registry }: EventIndex,
  taggers: Taggers,
  { survey: { differences }, offset: until }: Surveyed,
): PlannedRetagging {
  const plan = new Map<TypeId, readonly [Retagging, Tagger]>()
  const exact: TagReport['types'] = []
  const unreadable: EventEntry[] = []
  // A conversion also covers the record ids whose first events were written after the survey.
  if (!storesTags) for (const [typeId, tagger] of taggers) plan.set(typeId, ['replace', tagger])
  for (const [typeId, found] of differences) {
    const tagger = taggers.get(typeId)
    const isNewer = tagger !== undefined && registry.isNewer(typeId, tagger)
    const changes = found.lacksTags || found.hasUnknownTags || (isNewer && found.hasOtherTags)
    if (found.unreadable !== undefined) unreadable.push(found.unreadable)
    else if (!storesTags || tagger === undefined) continue
    else if (changes)
      plan.set(typeId, [isNewer ? 'replace' : found.hasUnknownTags ? 'complete' : 'add', tagger])
    else if (isNewer) exact.push({ typeId, tagger, until, isExact: true })
  }
  return { plan, exact, unreadable }
}

/** Dependencies of {@link reportUnreadable}. */
export interface UnreadablePorts {
  readonly catalog: EventCatalog
  readonly recordedNames: () => ReadonlyMap<TypeId, string>
  readonly logger: Logger
}

export function reportUnreadable(
  event: EventEntry,
  { catalog, recordedNames, logger }: UnreadablePorts,
): void {
  let err: unknown = unknownEvent(catalog, event, recordedNames())
  try {
    decodeStored(catalog, event)
  } catch (error) {
    if (errorCode(error) !== 'STORE_EVENT_UNREADABLE') throw error
    err = error
  }
  const { message, details } = err as StoreError
  logger.warn(
    { code: 'STORE_REWRITE_BLOCKED', ...details, err },
    `cannot update the tags of stored events: ${message}`,
  )
}

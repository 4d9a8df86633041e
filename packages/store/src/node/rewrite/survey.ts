import { type EventEntry, sizeOf } from '../../protocol/history/history-entry.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type TypeId, unknownTag } from '../../state-machine/events/taggers.ts'

/** How the stored tags of one record id differ from the leader's. */
export interface Difference {
  lacksTags: boolean
  hasOtherTags: boolean
  hasUnknownTags: boolean
  /** The first event whose tags the leader cannot compute, although they are known. */
  unreadable: EventEntry | undefined
}

/** What a rewrite would change, and how much it would copy. */
export class Survey {
  readonly differences = new Map<TypeId, Difference>()
  /** Roughly the bytes of all events, with the leader's tags. */
  bytes = 0
  readonly #catalog: EventCatalog
  readonly #isCandidate: (typeId: TypeId) => boolean

  constructor(catalog: EventCatalog, isCandidate: (typeId: TypeId) => boolean) {
    this.#catalog = catalog
    this.#isCandidate = isCandidate
  }

  add(event: EventEntry): void {
    const { record, tags = [] } = event
    this.bytes += sizeOf(event)
    const typeId = this.#catalog.typeIdOf(record)
    if (!this.#isCandidate(typeId)) return
    const found = this.differences.getOrInsertComputed(typeId, () => ({
      lacksTags: false,
      hasOtherTags: false,
      hasUnknownTags: false,
      unreadable: undefined,
    }))
    const own = this.#catalog.tagsOf(record)
    if (tags[0] === unknownTag) found.hasUnknownTags ||= own !== undefined
    else if (own === undefined) found.unreadable ??= event
    else found.hasOtherTags ||= tags.some((tag) => !own.includes(tag))
    for (const tag of own ?? []) {
      if (tags.includes(tag)) continue
      found.lacksTags = true
      this.bytes += tag.length + 1
    }
  }
}

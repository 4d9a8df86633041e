import { StoreError, upgradePending } from '../../errors.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import { bytesOfMask, bytesPerErased, type Erasure, type Mask } from '../../protocol/history/erasure.ts'
import { matches, type Query } from '../../protocol/history/query.ts'
import { hasCarried } from '../../schema/codecs/fields.ts'
import type { PeerSchema } from '../../schema/evolution/peer-schema.ts'
import type { EventCatalog, EventTerms } from '../../state-machine/events/event-catalog.ts'
import { noTagger, type Taggers, type TypeId } from '../../state-machine/events/taggers.ts'
import { decodeStored, unknownEvent } from '../../client/events/event-decoder.ts'
import { RemovedTerms } from './removed-terms.ts'

/** What decides the fate of a matching event. */
export interface ErasureRules {
  readonly catalog: EventCatalog
  readonly taggers: Taggers
  /** Every matching event is removed, and none is masked. */
  readonly removes: boolean
  /** Whether any definition masks the events of a record id. */
  readonly isMasked: (typeId: TypeId) => boolean
  readonly recordedNames: () => ReadonlyMap<TypeId, string>
  /** The bytes of an erasure that a page can carry. */
  readonly maxEventBytes: number
}

/** As much as the records of a command may have: 131,072 events without masks. */
const maxErasureBytes = 4_194_304

/** An erasure whose events the leader is still looking for. */
export class ErasureDraft implements Erasure {
  readonly typeIds: TypeId[] = []
  readonly removed: number[] = []
  readonly masked: number[] = []
  readonly masks: Mask[] = []
  readonly keptTags: number[] = []
  readonly removedTerms: RemovedTerms
  /** What it adds to `ErasedEvents.bytes`. */
  bytes = 0
  /** The matches that were masked before, and stay as they are. */
  unchanged = 0
  /** The events that still match the query afterwards: the `unchanged` ones, and the new masks that match. */
  lasting = 0
  readonly #rules: ErasureRules

  constructor(rules: ErasureRules) {
    this.#rules = rules
    this.removedTerms = new RemovedTerms(rules.catalog)
  }

  /** The offset of its last event; 0 if it has none. */
  get last(): number {
    return Math.max(this.removed.at(-1) ?? 0, this.masked.at(-1) ?? 0)
  }

  /** Adds the next matching event. @throws STORE_EVENT_UNREADABLE, STORE_UPGRADE_PENDING, STORE_ERASURE_FAILED, STORE_ERASURE_TOO_LARGE */
  add(event: EventEntry, query: Query): void {
    const { catalog, taggers, removes, isMasked, recordedNames, maxEventBytes } = this.#rules
    const { offset } = event
    const decoded = decodeStored(catalog, event)
    if (decoded === undefined) throw unknownEvent(catalog, event, recordedNames())
    const { type, typeId } = decoded
    const mask = removes ? undefined : catalog.mask(decoded, offset, matchedTags(query, decoded))
    if (mask === undefined && !removes && isMasked(typeId)) {
      const message = `events of ${type} are masked, and the leader's definition lacks \`erased\` for them; nothing was written`
      throw upgradePending('mask-missing', message, { type, offset })
    }
    if (mask !== undefined && hasCarried(decoded.data)) {
      const message = `the event at offset ${offset} has fields that the leader's definition lacks, so it cannot mask them; nothing was written`
      throw upgradePending('older-definition', message, { type, offset })
    }
    if (mask !== undefined && isUnchanged(event, mask)) {
      this.unchanged += 1
      this.lasting += 1
      return
    }
    if (mask !== undefined) this.#assertSettles(mask.record, offset, query)
    this.bytes += mask === undefined ? bytesPerErased : bytesOfMask(mask)
    if (this.bytes > Math.min(maxErasureBytes, maxEventBytes) && this.last > 0)
      throw tooLarge('more events match than one erasure can hold', offset - 1)
    if (!this.typeIds.includes(typeId)) this.typeIds.push(typeId)
    const tags = [...(event.tags ?? []), ...decoded.tags]
    if (mask === undefined) {
      this.removed.push(offset)
      return this.removedTerms.add(offset, typeId, tags)
    }
    this.masked.push(offset)
    if (tags.every((tag) => mask.tags.includes(tag))) this.keptTags.push(offset)
    this.masks.push({ ...mask, tagger: taggers.get(catalog.typeIdOf(mask.record)) ?? noTagger })
  }

  /**
   * Checks that the other members can read every mask, because a mask is written in the current version of
   * its event.
   *
   * @throws STORE_UPGRADE_PENDING
   */
  assertReadableBy(others: readonly PeerSchema[]): void {
    const { catalog } = this.#rules
    for (const other of others) {
      const mask = this.masks.find(({ record }) => !catalog.isReadableBy(other, record))
      if (mask === undefined) continue
      const part = catalog.nameOf(catalog.typeIdOf(mask.record))
      const message = `a member runs a definition that cannot read a masked ${part}; nothing was written. Retry when all members are upgraded`
      throw upgradePending('older-definition', message, { part })
    }
  }

  /** A query by type or age finds a masked event again at each repetition. @throws STORE_ERASURE_FAILED */
  #assertSettles(record: Uint8Array, offset: number, query: Query): void {
    const { catalog } = this.#rules
    const masked = catalog.decode(record)!
    if (!query.some((filter) => matches(filter, masked))) return
    this.lasting += 1
    if (Buffer.compare(catalog.mask(masked, offset, matchedTags(query, masked))!.record, record) === 0) return
    const message = `the query still matches the masked event at offset ${offset}, so \`erased\` must leave its own result unchanged; nothing was written`
    throw new StoreError('STORE_ERASURE_FAILED', message, { offset, type: masked.type })
  }
}

/** STORE_ERASURE_TOO_LARGE. An erasure that ends at `offset` would have worked. */
export function tooLarge(why: string, offset: number): StoreError {
  const message = `${why}; nothing was written. Erase with until: ${offset}, and then with after: ${offset}`
  return new StoreError('STORE_ERASURE_TOO_LARGE', message, { offset })
}

/** The tags of the filters that `event` matches. */
function matchedTags(query: Query, event: EventTerms): string[] {
  return [...new Set(query.flatMap((filter) => (matches(filter, event) ? filter.tags : [])))]
}

/** An event that was masked before matches a query by age again and again. */
function isUnchanged({ record, metadata, tags = [] }: EventEntry, mask: Omit<Mask, 'tagger'>): boolean {
  const hasSameTags = tags.length === mask.tags.length && tags.every((tag) => mask.tags.includes(tag))
  return hasSameTags && metadata.length === 0 && Buffer.compare(record, mask.record) === 0
}

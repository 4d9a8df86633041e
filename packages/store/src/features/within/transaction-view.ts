import { assertInvariant } from '@quorate/base/internal'
import { type Batch, readBatch } from '../../protocol/batch-codec.ts'
import type { EventEntry, ReceiptEntry } from '../../protocol/history/history-entry.ts'
import type { HistoryState } from '../../protocol/history/history-state.ts'
import { matches, type Query } from '../../protocol/history/query.ts'
import { readStoredTags } from '../../protocol/history/stored-tags.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Folded } from '../../node/replica/folded.ts'

/** A state, and whether the events that are written on top of it need their tags. */
export interface Viewed extends Folded {
  readonly storesTags: boolean
  /** The offset of the committed state with which the view began. */
  readonly base: number
  /** The last change after that. */
  readonly later: Later | undefined
}

/** A change that this node may not have indexed. */
interface Later extends Pick<Batch, 'now' | 'records' | 'history'> {
  /** The offset before it. */
  readonly after: number
  readonly tags: Uint8Array
  readonly previous: Later | undefined
  /** Decoded on first use. Without `tags`, an event may have any. */
  events?: readonly (EventEntry & { readonly typeIds: readonly TypeId[] })[]
}

const noBytes = new Uint8Array()

/** The committed state of a node. */
export type Committed = Folded & { readonly history?: HistoryState | undefined }

export function viewOf({ state, last, memberSchemas, history }: Committed): Viewed {
  return {
    state,
    last,
    memberSchemas,
    storesTags: history?.generations !== undefined,
    base: state.offset,
    later: undefined,
  }
}

/** `before` with the change in `batches`, whose records lead to `state`. */
export function viewAfter(
  before: Viewed,
  batches: readonly Pick<Batch, 'id' | 'now' | 'history'>[],
  records: Uint8Array,
  state: Viewed['state'],
): Viewed {
  const { id, now, history } = batches.at(-1)!
  const tags = Buffer.concat(batches.map((batch) => batch.history?.tags ?? noBytes))
  const later = { now, records, history, tags, after: before.state.offset, previous: before.later }
  return {
    ...before,
    state,
    last: { id, now },
    later,
    storesTags: before.storesTags || history?.tags !== undefined,
  }
}

/** The matching events after offset `after` that follow the start of the view, in order. */
export function laterEvents(view: Viewed, catalog: EventCatalog, query: Query, after: number): EventEntry[] {
  const found: EventEntry[] = []
  for (
    let later = view.later;
    later !== undefined;
    later = later.after > after ? later.previous : undefined
  ) {
    for (const event of (later.events ??= eventsOf(later, catalog)).toReversed()) {
      const { offset, typeIds, tags } = event
      const isMatch = (typeId: TypeId): boolean =>
        query.some((filter) => matches(filter, { typeId, tags: tags ?? filter.tags }))
      if (offset > after && typeIds.some(isMatch)) found.push(event)
    }
  }
  return found.toReversed()
}

/** The latest receipt with `key` that follows the start of the view. */
export function laterReceipt(view: Viewed, key: Uint8Array): ReceiptEntry | undefined {
  for (let later = view.later; later !== undefined; later = later.previous) {
    const receipt = later.history?.receipts.findLast((each) => Buffer.compare(each.key, key) === 0)
    if (receipt !== undefined) return { ...receipt, timeMs: later.now, offset: later.after }
  }
  return undefined
}

/** An event that this definition can decode gets its tags from it, whatever its writer has stored. */
function eventsOf(
  { after, now: timeMs, records, history, tags }: Later,
  catalog: EventCatalog,
): NonNullable<Later['events']> {
  const stored = new Map(readStoredTags(tags).map((each) => [each.offset, each]))
  const events: NonNullable<Later['events']>[number][] = []
  const add = (record: Uint8Array, index: number): void => {
    const offset = after + index + 1
    const typeId = catalog.typeIdOf(record)
    const metadata =
      history?.metadata.find((range) => range.after < offset && offset <= range.until)?.bytes ?? noBytes
    const written = stored.get(offset)
    const typeIds = [typeId, ...(catalog.taggers.has(typeId) ? [] : (written?.type.links ?? []))]
    events.push({
      offset,
      timeMs,
      record,
      metadata,
      typeIds,
      tags: catalog.tagsOf(record) ?? written?.tags.texts(),
    })
  }
  catalog.scan(records, add, (index) => stored.has(after + index + 1))
  return events
}

/** The state that a caller's transaction sees: a committed state plus later batches, which may be uncommitted. */
export class TransactionView {
  readonly #engine: Machine
  #folded: Viewed | undefined
  /** The batches of a change that continues in the next. Undefined if it may have begun before the view. */
  #unfinished: Batch[] | undefined

  constructor(engine: Machine) {
    this.#engine = engine
  }

  get folded(): Viewed {
    assertInvariant(this.#folded !== undefined, 'a transaction view is reset before it is used')
    return this.#folded
  }

  reset(committed: Committed): void {
    this.#folded = viewOf(committed)
    this.#unfinished = undefined
  }

  /** Folds the next batch. @returns false if only the replica can fold it */
  apply(bytes: Uint8Array): boolean {
    const before = this.folded
    const batch = readBatch(bytes)
    const batches = batch.continues ? this.#unfinished : []
    if (batches === undefined || batch.replaces === true || batch.previous !== before.last.id) return false
    // Only the index can hide what an erasure removes.
    if (batch.history?.mark?.kind === 'erase') return false
    batches.push(batch)
    this.#unfinished = batch.isContinued ? batches : []
    if (batch.isContinued) this.#folded = { ...before, last: { id: batch.id, now: batch.now } }
    else {
      const records = Buffer.concat(batches.map((each) => each.records))
      this.#folded = viewAfter(before, batches, records, this.#engine.fold(before.state, records, batch))
    }
    return true
  }
}

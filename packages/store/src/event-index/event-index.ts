import { assertInvariant } from '@quorate/base/internal'
import { type EventEntry, type ReceiptEntry, sizeOf } from '../protocol/history/history-entry.ts'
import { decodeErasure, erasuresFilter, erasureTypeId } from '../protocol/history/erasure.ts'
import { everything, type Query } from '../protocol/history/query.ts'
import type { TagList } from '../protocol/history/tag-list.ts'
import { TypeRegistry } from '../protocol/history/type-registry.ts'
import { type TypeId, unknownTag } from '../state-machine/events/taggers.ts'
import type { CheckpointStore, Found, IndexContents, SearchRange } from './contents.ts'
import { ErasedEvents } from './erased-events.ts'
import { IndexDamagedError } from './storage.ts'

const sampledEvents = 16
/** Two hashes, an offset and a time. */
const receiptOverheadBytes = 48

/**
 * A copy of the events and receipts of a history, with lists of their offsets by tag and by type. It is derived from the log.
 * Every method throws `IndexDamagedError` instead of returning a wrong or incomplete result. Reads block the event loop, each for
 * a bounded amount of work.
 */
export class EventIndex {
  registry = new TypeRegistry()
  /** Whether the tags come from the log. Otherwise this node has derived them. */
  storesTags = false
  /** See `Page.generation`. */
  generation = 0
  /** Roughly the bytes of the log since its generation began, and those of its events and receipts. */
  sizes = { logBytes: 0, keptBytes: 0 }
  readonly erased: ErasedEvents
  readonly #contents: IndexContents
  #hasErasures: boolean
  #lastOffset: number

  constructor(contents: IndexContents) {
    const range = { after: 0, until: Number.MAX_SAFE_INTEGER, limit: 1, backwards: true }
    this.#contents = contents
    this.erased = new ErasedEvents((query, within) => contents.search(query, within, this.storesTags))
    this.#hasErasures = contents.lastOf(erasureTypeId) > 0
    this.#lastOffset = contents.search(everything, range, true).events[0]?.offset ?? 0
  }

  get bufferedBytes(): number {
    return this.#contents.bufferedBytes
  }

  /** See `IndexContents.reads`. */
  get reads(): number {
    return this.#contents.reads
  }

  /** The checkpoints of projections. They are discarded with the index. */
  get checkpoints(): CheckpointStore {
    return this.#contents.checkpoints
  }

  get hasUnknownTags(): boolean {
    return this.#contents.hasUnknownTags
  }

  /** Receipts are numbered from 1, in the order of the log. */
  get receiptCount(): number {
    return this.#contents.receiptCount
  }

  /** The receipts up to this number have expired, and cannot be read. */
  get deletedReceipts(): number {
    return this.#contents.expired.count
  }

  /** @param tags - under which it is listed. They take the place of `event.tags` */
  addEvent(event: EventEntry, typeId: TypeId, tags: TagList): void {
    assertInvariant(event.offset > this.#lastOffset, 'events are indexed in the order of their offsets')
    this.#lastOffset = event.offset
    this.#hasErasures ||= typeId === erasureTypeId
    this.sizes.keptBytes += sizeOf(event) + (this.storesTags && !event.tags ? tags.bytes.length - 1 : 0)
    this.#contents.addEvent(event, typeId, tags, this.storesTags)
  }

  /** Reads the erasures from offset `first` on into {@link erased}, after the index was opened. */
  loadErasures(first: number, typeIdOf: (record: Uint8Array) => TypeId): void {
    for (let after = first - 1; after < this.#lastOffset;) {
      const range = { after, until: this.#lastOffset, limit: Infinity }
      const { events, reached } = this.#contents.search([erasuresFilter], range, true)
      for (const { offset, record } of events) this.erased.add(offset, decodeErasure(record), typeIdOf)
      after = reached
    }
  }

  addReceipt(receipt: ReceiptEntry): void {
    this.sizes.keptBytes += receipt.answer.length + receiptOverheadBytes
    this.#contents.addReceipt(receipt)
  }

  /**
   * Searches part of a range. It may return before it has found anything. An event whose tags are unknown has every tag. Erased
   * events are left out or masked.
   */
  search(given: Query, range: SearchRange): Found {
    const byTag = this.hasUnknownTags ? given.filter(({ tags }) => tags.length > 0) : []
    const query =
      byTag.length === 0
        ? given
        : [...given, ...byTag.map(({ typeIds }) => ({ tags: [unknownTag], typeIds }))]
    return this.#hasErasures
      ? this.erased.search(query, range)
      : this.#contents.search(query, range, this.storesTags)
  }

  /** The offset of the last event with this record id; 0 if there is none. */
  lastOf(typeId: TypeId): number {
    return this.#contents.lastOf(typeId)
  }

  /** Some of the receipts after number `after`. */
  receipts(after: number, limit: number): ReceiptEntry[] {
    const count = Math.min(limit, this.receiptCount - after)
    return count > 0 ? this.#contents.receipts(after, count) : []
  }

  /** The number of receipts that were written before `timeMs`. */
  receiptsBefore(timeMs: number): number {
    this.#assertKept(timeMs)
    let low = this.deletedReceipts
    let high = this.receiptCount
    while (low < high) {
      const middle = Math.floor((low + high) / 2)
      if (this.receipts(middle, 1)[0]!.timeMs < timeMs) low = middle + 1
      else high = middle
    }
    return low
  }

  /** The latest receipt with this key. One that was written before `sinceMs` may be missing. */
  receipt(key: Uint8Array, sinceMs: number = Infinity): ReceiptEntry | undefined {
    this.#assertKept(sinceMs)
    return this.#contents.receipt(key)
  }

  /** The newest events of a type, and a few from all over the history. */
  sampleOf(typeId: TypeId): EventEntry[] {
    const query = [{ tags: [], typeIds: [typeId] }]
    const until = this.lastOf(typeId)
    const newest = this.search(query, { after: 0, until, limit: 3 * sampledEvents, backwards: true })
    const first = this.search(query, { after: 0, until: newest.reached, limit: 1 }).events[0]?.offset
    const earlier = Array.from({ length: first === undefined ? 0 : sampledEvents }, (_, index) => {
      const after = first! - 1 + Math.floor((index * (newest.reached - first!)) / sampledEvents)
      return this.search(query, { after, until: newest.reached, limit: 1 }).events
    })
    return [...earlier.flat(), ...newest.events.toReversed()]
  }

  /** Copies the checkpoints of projections, except those of which `to` has its own, and those before offset `from`. */
  async copyCheckpoints(to: EventIndex, from: number, flush: () => Promise<void>): Promise<void> {
    const { checkpoints } = this
    for (const name of await checkpoints.names())
      if (to.checkpoints.header(name) === undefined && checkpoints.header(name)!.offset >= from)
        await to.checkpoints.write(name, checkpoints.header(name)!, checkpoints.read(name), flush)
  }

  /** A clock that was far ahead has let receipts expire. The log still has them. */
  #assertKept(sinceMs: number): void {
    const { count, timeMs } = this.#contents.expired
    if (count > 0 && sinceMs <= timeMs)
      throw new IndexDamagedError('the time has gone back to receipts that it has deleted')
  }
}

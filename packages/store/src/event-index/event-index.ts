import { crc32 } from 'node:zlib'
import { assertInvariant } from '@quorate/base'
import {
  type ArchivedEvent,
  type ArchivedReceipt,
  type ArchiveEntry,
  readEntry,
  writeEntry,
} from '../protocol/history/archive.ts'
import type { Query } from '../protocol/history/query.ts'
import { TypeRegistry } from '../protocol/history/type-registry.ts'
import { VarintReader, writeVarint } from '../protocol/varint.ts'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
import { type TypeId, unknownTag } from '../state-machine/events/taggers.ts'
import { CheckedStorage } from './checked-storage.ts'
import { FlushLog } from './flush-log.ts'
import { matcherOf, terms } from './matcher.ts'
import { Postings } from './postings.ts'
import type { IndexStorage } from './storage.ts'

/** A range of offsets to search: after `after`, up to and including `until`. */
export interface SearchRange {
  readonly after: number
  readonly until: number
  readonly limit: number
  readonly backwards?: boolean | undefined
}

/** The result of a bounded search. */
export interface Found {
  /** In the order of the search. */
  readonly offsets: readonly number[]
  /** The `after` of the rest of the range; when searching backwards, its `until`. */
  readonly reached: number
}

/** Reads and comparisons after which a search returns, so that it holds the event loop for about a millisecond. */
const maxReads = 64
const maxComparisons = 20_000
/** A larger entry is stored apart and read singly, which bounds the memory of a page. */
const largeBytes = 16_384
const pageBytes = 1_048_576
const sampledEvents = 16
const flushBytes = 4_194_304

const receiptsTerm = 'r'
const receiptTerm = (key: Uint8Array): string => `k${Buffer.from(key).toString('base64url')}`
/** Padded, so that neighbouring events share a block of the database. */
const keyOf = (kind: 'e' | 'r', number: number): string => kind + number.toString(36).padStart(11, '0')

/**
 * A copy of the events and receipts of a history, with lists of their offsets by tag and by type. It is derived from the log.
 * Every method throws `IndexDamagedError` instead of returning a wrong or incomplete result.
 */
export class EventIndex {
  /** Also holds the checkpoints of projections. */
  readonly storage: CheckedStorage
  registry = new TypeRegistry()
  /** Whether the tags come from the log. Otherwise this node has derived them. */
  storesTags = false
  /** See `Page.generation`. */
  generation = 0
  readonly #catalog: EventCatalog
  readonly #postings: Postings
  readonly #flushes: FlushLog
  readonly #out = new ByteWriter()
  #lastOffset: number
  #hasUnknownTags: boolean

  constructor(storage: IndexStorage, catalog: EventCatalog) {
    this.storage = new CheckedStorage(storage)
    this.#catalog = catalog
    this.#postings = new Postings(this.storage)
    this.#flushes = new FlushLog(this.storage)
    this.#lastOffset = this.#postings.last(terms.all)
    this.#hasUnknownTags = this.#postings.last(terms.tag(unknownTag)) > 0
  }

  /** What the last flush before the opening was given; undefined for a new index. */
  get saved(): unknown {
    return this.#flushes.saved
  }

  get bufferedBytes(): number {
    return this.storage.bufferedBytes + this.#postings.bufferedBytes
  }

  addEvent(event: ArchivedEvent, typeId: TypeId, tags: readonly string[]): void {
    const { offset } = event
    assertInvariant(offset > this.#lastOffset, 'events are indexed in the order of their offsets')
    this.#lastOffset = offset
    const { storesTags } = this
    this.#put(
      keyOf('e', offset),
      { ...event, tags: storesTags ? tags : undefined },
      storesTags ? 0 : checksumOf(tags),
    )
    this.#postings.add(terms.all, offset)
    this.#postings.add(terms.type(typeId), offset)
    for (const tag of tags) this.#postings.add(terms.tag(tag), offset)
    this.#hasUnknownTags ||= tags[0] === unknownTag
  }

  addReceipt(receipt: ArchivedReceipt): void {
    const number = this.receiptCount + 1
    this.#put(keyOf('r', number), receipt, 0)
    for (const term of [receiptsTerm, receiptTerm(receipt.key)]) this.#postings.add(term, number)
  }

  /** Makes everything that was added durable, together with the JSON value `progress`. One call at a time. */
  flush(progress: unknown): Promise<void> {
    this.#postings.save()
    return this.#flushes.flush(progress)
  }

  /** Searches part of a range. It may return before it has found anything. An event whose tags are unknown has every tag. */
  search(given: Query, { after, until, limit, backwards = false }: SearchRange): Found {
    const byTag = this.#hasUnknownTags ? given.filter(({ tags }) => tags.length > 0) : []
    const query = [...given, ...byTag.map(({ typeIds }) => ({ tags: [unknownTag], typeIds }))]
    const matcher = matcherOf(this.#postings, query, backwards)
    const size = query.reduce((sum, { tags, typeIds }) => sum + tags.length + typeIds.length, 1)
    const lastRead = this.storage.reads + maxReads
    const offsets: number[] = []
    let next = backwards ? until : after + 1
    for (let work = 0; next > after && next <= until && offsets.length < limit; work += size) {
      if (work > maxComparisons || this.storage.reads > lastRead) break
      const bound = matcher(next)
      if (bound === next) offsets.push(next)
      next = bound === next ? next + (backwards ? -1 : 1) : bound
    }
    return { offsets, reached: backwards ? Math.max(next, after) : Math.min(next - 1, until) }
  }

  /** The events at `offsets`, or as many of the first as fit into a page. */
  async events(offsets: readonly number[]): Promise<ArchivedEvent[]> {
    return (await this.#read(offsets.map((offset) => keyOf('e', offset)))) as ArchivedEvent[]
  }

  /** The event at `offset`. It blocks the event loop for one read. */
  eventAt(offset: number): ArchivedEvent {
    return this.#get(keyOf('e', offset)) as ArchivedEvent
  }

  /** The offset of the last event with this record id; 0 if there is none. */
  lastOf(typeId: TypeId): number {
    return this.#postings.last(terms.type(typeId))
  }

  get hasUnknownTags(): boolean {
    return this.#hasUnknownTags
  }

  /** Receipts are numbered from 1, in the order of the log. */
  get receiptCount(): number {
    return this.#postings.last(receiptsTerm)
  }

  /** Some of the receipts after number `after`. */
  receipts(after: number, limit: number): Promise<ArchiveEntry[]> {
    const length = Math.min(limit, this.receiptCount - after)
    return this.#read(Array.from({ length }, (_, index) => keyOf('r', after + 1 + index)))
  }

  /** The number of receipts that were written before `timeMs`. */
  receiptsBefore(timeMs: number): number {
    let [low, high] = [0, this.receiptCount]
    while (low < high) {
      const middle = Math.floor((low + high) / 2)
      if (this.#get(keyOf('r', middle + 1)).timeMs < timeMs) low = middle + 1
      else high = middle
    }
    return low
  }

  /** The latest receipt with this key. */
  receipt(key: Uint8Array): ArchivedReceipt | undefined {
    const number = this.#postings.last(receiptTerm(key))
    return number === 0 ? undefined : (this.#get(keyOf('r', number)) as ArchivedReceipt)
  }

  /** The newest events of a type, and a few from all over the history. */
  sampleOf(typeId: TypeId): ArchivedEvent[] {
    const term = terms.type(typeId)
    const { chunks, tail } = this.#postings.head(term)
    const spread = new Set(
      Array.from({ length: sampledEvents }, (_, index) => Math.floor((index * chunks) / sampledEvents)),
    )
    const earlier =
      chunks === 0 ? [] : Array.from(spread, (index) => this.#postings.chunk(term, index)[index % 64]!)
    return [...earlier, ...tail].map((offset) => this.eventAt(offset))
  }

  /** Copies the checkpoints of projections, whose keys start with `p`, unless `to` has its own. */
  async copyCheckpoints(to: EventIndex, flush: () => Promise<void>): Promise<void> {
    if ((await to.storage.keys('p ')).length > 0) return
    // The pointers sort first, and must be written last.
    for (const key of (await this.storage.keys('p')).toReversed()) {
      to.storage.put(key, (await this.storage.requireAll([key]))[0]!)
      if (to.bufferedBytes >= flushBytes) await flush()
    }
    await flush()
  }

  #put(key: string, entry: ArchiveEntry, tagsChecksum: number): void {
    const out = this.#out
    out.length = 0
    writeVarint(out, tagsChecksum)
    writeEntry(out, entry)
    if (out.length <= largeBytes) return this.storage.put(key, out.written())
    this.storage.put(key, new Uint8Array())
    this.storage.put(`l${key}`, out.written())
  }

  #get(key: string): ArchiveEntry {
    const value = this.storage.require(key)
    return this.#decode(value.length > 0 ? value : this.storage.require(`l${key}`))
  }

  async #read(keys: readonly string[]): Promise<ArchiveEntry[]> {
    const entries: ArchiveEntry[] = []
    let bytes = 0
    for (const small of await this.storage.requireAll(keys)) {
      const [value] = small.length > 0 ? [small] : await this.storage.requireAll([`l${keys[entries.length]}`])
      entries.push(this.#decode(value!))
      bytes += value!.length
      if (bytes >= pageBytes) break
    }
    return entries
  }

  #decode(value: Uint8Array): ArchiveEntry {
    const from = new VarintReader(value)
    const [checksum, entry] = [from.varint(), readEntry(from)]
    return this.storesTags || !('record' in entry)
      ? entry
      : { ...entry, tags: this.#derivedTags(entry, checksum) }
  }

  /** Those of this definition's tags under which the event is listed; undefined if only an earlier definition could tell. */
  #derivedTags({ offset, record }: ArchivedEvent, checksum: number): readonly string[] | undefined {
    const isListed = (tag: string): boolean =>
      matcherOf(this.#postings, [{ tags: [tag], typeIds: [] }], false)(offset) === offset
    if (this.#hasUnknownTags && isListed(unknownTag)) return [unknownTag]
    const own = this.#catalog.tagsOf(record)
    return own === undefined || checksumOf(own) === checksum ? own : own.filter(isListed)
  }
}

function checksumOf(tags: readonly string[]): number {
  return tags.length === 0 ? 0 : crc32(tags.join('\0'))
}

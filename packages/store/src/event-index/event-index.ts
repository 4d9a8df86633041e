import { crc32 } from 'node:zlib'
import {
  type ArchivedEvent,
  type ArchivedReceipt,
  type ArchiveEntry,
  readEntry,
  writeEntry,
} from '../protocol/history/archive.ts'
import type { Query } from '../protocol/history/query.ts'
import { VarintReader, writeVarint } from '../protocol/varint.ts'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import type { EventCatalog, TypeId } from '../state-machine/events/event-catalog.ts'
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
/** Events of each type whose tags are computed again when the index is opened. */
const sampledEvents = 16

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
  readonly #catalog: EventCatalog
  readonly #postings: Postings
  readonly #flushes: FlushLog
  readonly #out = new ByteWriter()

  constructor(storage: IndexStorage, catalog: EventCatalog) {
    this.storage = new CheckedStorage(storage)
    this.#catalog = catalog
    this.#postings = new Postings(this.storage)
    this.#flushes = new FlushLog(this.storage)
  }

  /** What the last flush before the opening was given; undefined for a new index. */
  get saved(): unknown {
    return this.#flushes.saved
  }

  get bufferedBytes(): number {
    return this.storage.bufferedBytes + this.#postings.bufferedBytes
  }

  /** Adds the next event or receipt. @throws STORE_TAGS_INVALID, STORE_RECORD_UNREADABLE */
  add(entry: ArchiveEntry): void {
    if ('record' in entry) {
      const { typeId, tags } = this.#catalog.termsOf(entry.record)
      this.#put(keyOf('e', entry.offset), entry, checksumOf(tags))
      this.#postings.add(terms.all, entry.offset)
      this.#postings.add(terms.type(typeId), entry.offset)
      for (const tag of tags) this.#postings.add(terms.tag(tag), entry.offset)
      return
    }
    const number = this.receiptCount + 1
    this.#put(keyOf('r', number), entry, 0)
    for (const term of [receiptsTerm, receiptTerm(entry.key)]) this.#postings.add(term, number)
  }

  /** Makes everything that was added durable, together with the JSON value `progress`. One call at a time. */
  flush(progress: unknown): Promise<void> {
    this.#postings.save()
    return this.#flushes.flush(progress)
  }

  /** Searches part of a range. It may return before it has found anything. */
  search(query: Query, { after, until, limit, backwards = false }: SearchRange): Found {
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

  hasEventsOf(typeId: TypeId): boolean {
    return this.#postings.last(terms.type(typeId)) > 0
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
      if (this.#get(keyOf('r', middle + 1)).entry.timeMs < timeMs) low = middle + 1
      else high = middle
    }
    return low
  }

  /** The latest receipt with this key. */
  receipt(key: Uint8Array): ArchivedReceipt | undefined {
    const number = this.#postings.last(receiptTerm(key))
    return number === 0 ? undefined : (this.#get(keyOf('r', number)).entry as ArchivedReceipt)
  }

  /** Whether a sample of the events of a type still has the tags that it was indexed with. @throws STORE_TAGS_INVALID */
  hasSameTags(typeId: TypeId): boolean {
    const term = terms.type(typeId)
    const { chunks, tail } = this.#postings.head(term)
    const spread = new Set(
      Array.from({ length: sampledEvents }, (_, index) => Math.floor((index * chunks) / sampledEvents)),
    )
    const earlier =
      chunks === 0 ? [] : Array.from(spread, (index) => this.#postings.chunk(term, index)[index % 64]!)
    return [...earlier, ...tail].every((offset) => {
      const { entry, tagsChecksum } = this.#get(keyOf('e', offset))
      return tagsChecksum === checksumOf(this.#catalog.termsOf((entry as ArchivedEvent).record).tags)
    })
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

  #get(key: string): ReturnType<typeof decode> {
    const value = this.storage.require(key)
    return decode(value.length > 0 ? value : this.storage.require(`l${key}`))
  }

  async #read(keys: readonly string[]): Promise<ArchiveEntry[]> {
    const entries: ArchiveEntry[] = []
    let bytes = 0
    for (const small of await this.storage.requireAll(keys)) {
      const [value] = small.length > 0 ? [small] : await this.storage.requireAll([`l${keys[entries.length]}`])
      entries.push(decode(value!).entry)
      bytes += value!.length
      if (bytes >= pageBytes) break
    }
    return entries
  }
}

function decode(value: Uint8Array): { readonly tagsChecksum: number; readonly entry: ArchiveEntry } {
  const from = new VarintReader(value)
  return { tagsChecksum: from.varint(), entry: readEntry(from) }
}

function checksumOf(tags: readonly string[]): number {
  return tags.length === 0 ? 0 : crc32(tags.join('\0'))
}

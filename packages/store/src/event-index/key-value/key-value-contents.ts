import { crc32 } from 'node:zlib'
import {
  type EventEntry,
  type ReceiptEntry,
  type HistoryEntry,
  readEntry,
  writeEntry,
} from '../../protocol/history/history-entry.ts'
import type { TagList } from '../../protocol/history/tag-list.ts'
import type { Query } from '../../protocol/history/query.ts'
import { VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type TypeId, unknownTag } from '../../state-machine/events/taggers.ts'
import { type Found, type IndexContents, pageBytes, type SearchRange } from '../contents.ts'
import { type Lists, type Matcher, walk } from '../matcher.ts'
import type { IndexStorage } from '../storage.ts'
import { CheckedStorage } from './checked-storage.ts'
import { FlushLog } from './flush-log.ts'
import { KeyValueCheckpoints } from './key-value-checkpoints.ts'
import { ListCursor } from './list-cursor.ts'
import { Postings } from './postings.ts'

/** Reads after which a search returns. */
const maxReads = 256
/** A larger entry is stored under a second key. */
const largeBytes = 16_384

const terms = {
  all: 'a',
  tag: (tag: string): string => `t${tag}`,
  type: (typeId: string): string => `y${typeId}`,
  receipts: 'r',
  receipt: (key: Uint8Array): string => `k${Buffer.from(key).toString('base64url')}`,
}
/** Padded, so that neighbouring events share a block of the database. */
const keyOf = (kind: 'e' | 'r', number: number): string => kind + number.toString(36).padStart(11, '0')

/** The index of release 0.4. It serves until a rewrite replaces it, and in a place that provides only a key-value database. */
export class KeyValueContents implements IndexContents {
  readonly checkpoints: KeyValueCheckpoints
  readonly expired = { count: 0, timeMs: -Infinity }
  hasUnknownTags: boolean
  readonly #database: IndexStorage
  readonly #storage: CheckedStorage
  readonly #catalog: EventCatalog
  readonly #postings: Postings
  readonly #flushes: FlushLog
  readonly #out = new ByteWriter()

  /** What the last flush was given, without opening the rest. @throws IndexDamagedError */
  static savedIn(storage: IndexStorage): unknown {
    return new FlushLog(new CheckedStorage(storage)).saved
  }

  constructor(storage: IndexStorage, catalog: EventCatalog) {
    this.#database = storage
    this.#storage = new CheckedStorage(storage)
    this.#catalog = catalog
    this.#postings = new Postings(this.#storage)
    this.#flushes = new FlushLog(this.#storage)
    this.checkpoints = new KeyValueCheckpoints(this.#storage)
    this.hasUnknownTags = this.#postings.last(terms.tag(unknownTag)) > 0
  }

  get saved(): unknown {
    return this.#flushes.saved
  }

  get reads(): number {
    return this.#storage.reads
  }

  get bufferedBytes(): number {
    return this.#storage.bufferedBytes + this.#postings.bufferedBytes
  }

  get receiptCount(): number {
    return this.#postings.last(terms.receipts)
  }

  addEvent(event: EventEntry, typeId: TypeId, list: TagList, storesTags: boolean): void {
    const { offset } = event
    const tags = list.texts()
    const entry = { ...event, tags: storesTags ? tags : undefined }
    this.#put(keyOf('e', offset), entry, storesTags ? 0 : checksumOf(tags))
    for (const term of [terms.all, terms.type(typeId), ...tags.map(terms.tag)])
      this.#postings.add(term, offset)
    this.hasUnknownTags ||= tags[0] === unknownTag
  }

  addReceipt(receipt: ReceiptEntry): void {
    const number = this.receiptCount + 1
    this.#put(keyOf('r', number), receipt, 0)
    for (const term of [terms.receipts, terms.receipt(receipt.key)]) this.#postings.add(term, number)
  }

  search(query: Query, range: SearchRange, storesTags: boolean): Found {
    const listed = (term: string): Matcher => {
      const cursor = new ListCursor(this.#postings, term)
      return range.backwards === true ? (offset) => cursor.atMost(offset) : (offset) => cursor.atLeast(offset)
    }
    const lists: Lists = {
      all: () => listed(terms.all),
      tag: (tag) => listed(terms.tag(tag)),
      type: (typeId) => listed(terms.type(typeId)),
    }
    const events: EventEntry[] = []
    let lastRead = Infinity
    let bytes = 0
    const add = (offset: number): void => {
      const { checksum, entry } = this.#get(keyOf('e', offset))
      const event = entry as EventEntry
      events.push(storesTags ? event : { ...event, tags: this.#derivedTags(event, checksum) })
      bytes += event.record.length + event.metadata.length
    }
    const goesOn = (): boolean => {
      // Opening the lists does not count, so that a query of many terms makes progress.
      lastRead = Math.min(lastRead, this.#storage.reads + maxReads)
      return (
        events.length < range.limit &&
        bytes < Math.min(pageBytes, range.maxBytes ?? pageBytes) &&
        this.#storage.reads <= lastRead
      )
    }
    return { events, reached: walk(lists, query, range, add, goesOn) }
  }

  lastOf(typeId: TypeId): number {
    return this.#postings.last(terms.type(typeId))
  }

  receipts(after: number, count: number): ReceiptEntry[] {
    const receipts: ReceiptEntry[] = []
    for (let bytes = 0; receipts.length < count && bytes < pageBytes; bytes += receipts.at(-1)!.answer.length)
      receipts.push(this.#get(keyOf('r', after + 1 + receipts.length)).entry as ReceiptEntry)
    return receipts
  }

  receipt(key: Uint8Array): ReceiptEntry | undefined {
    const number = this.#postings.last(terms.receipt(key))
    return number === 0 ? undefined : this.receipts(number - 1, 1)[0]
  }

  flush(progress: unknown): Promise<void> {
    this.#postings.save()
    return this.#flushes.flush(progress)
  }

  close(): Promise<void> {
    return this.#database.close()
  }

  #put(key: string, entry: HistoryEntry, tagsChecksum: number): void {
    const out = this.#out
    out.length = 0
    writeVarint(out, tagsChecksum)
    writeEntry(out, entry)
    if (out.length <= largeBytes) return this.#storage.put(key, out.written())
    this.#storage.put(key, new Uint8Array())
    this.#storage.put(`l${key}`, out.written())
  }

  #get(key: string): { readonly checksum: number; readonly entry: HistoryEntry } {
    const value = this.#storage.require(key)
    const from = new VarintReader(value.length > 0 ? value : this.#storage.require(`l${key}`))
    return { checksum: from.varint(), entry: readEntry(from) }
  }

  /** Those of this definition's tags under which the event is listed; undefined if only an earlier definition could tell. */
  #derivedTags({ offset, record }: EventEntry, checksum: number): readonly string[] | undefined {
    const isListed = (tag: string): boolean =>
      new ListCursor(this.#postings, terms.tag(tag)).atLeast(offset) === offset
    if (this.hasUnknownTags && isListed(unknownTag)) return [unknownTag]
    const own = this.#catalog.tagsOf(record)
    return own === undefined || checksumOf(own) === checksum ? own : own.filter(isListed)
  }
}

function checksumOf(tags: readonly string[]): number {
  return tags.length === 0 ? 0 : crc32(tags.join('\0'))
}

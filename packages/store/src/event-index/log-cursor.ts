import { batchHeaderBytes } from '@quorate/base'
import { StoreError } from '../errors.ts'
import { type Batch, type DecodedBatch, readBatch } from '../protocol/batch-codec.ts'
import { type EventEntry, type HistoryEntry, decodeEntries } from '../protocol/history/history-entry.ts'
import { decodeErasure, erasureTypeId, isErasure } from '../protocol/history/erasure.ts'
import type { Generation } from '../protocol/history/history-state.ts'
import { readStoredTags, type StoredTags } from '../protocol/history/stored-tags.ts'
import { TagList } from '../protocol/history/tag-list.ts'
import { decodeReport, TypeRegistry } from '../protocol/history/type-registry.ts'
import type { OrderedBatch } from '../protocol/ordering.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
import { noTagger, type Taggers, type TypeId, unknownTag } from '../state-machine/events/taggers.ts'
import type { EventIndex } from './event-index.ts'
import { IndexDamagedError } from './storage.ts'

/** A batch of the log, and the offset of the image after it. */
export interface LogPoint {
  readonly position: number
  readonly id: number
  readonly offset: number
}

/** How far an index has read the log. */
export interface Progress {
  /** The batch that began the generation. */
  readonly begin: LogPoint
  /** The last batch that is completely in the index. */
  readonly last: LogPoint
  /** While this is set, only imports are read. They hold the earlier events, and lists are built in ascending order. */
  readonly isImporting: boolean
}

/** An event was added to `index`, which lists it under `tags`. */
export type OnEvent = (index: EventIndex, typeId: TypeId, tags: TagList) => void

const noBytes = new Uint8Array()
const noTags = TagList.of([])

/** Adds the events and receipts in consecutive batches to an index. */
export class LogCursor {
  /** Adding a batch has thrown, so the index has a part of it. */
  isBroken = false
  readonly #index: EventIndex
  readonly #catalog: EventCatalog
  readonly #taggers: Taggers
  readonly #onEvent: OnEvent | undefined
  readonly #isOfRewrite: boolean
  #progress: Progress
  /** The last batch that was taken. It is past `#progress` while a transaction or an import is incomplete. */
  #last: Pick<LogPoint, 'position' | 'id'>
  #parts: Uint8Array[] = []
  #tagParts: Uint8Array[] = []

  constructor(
    index: EventIndex,
    {
      catalog,
      taggers,
      onEvent,
    }: { readonly catalog: EventCatalog; readonly taggers: Taggers; readonly onEvent?: OnEvent | undefined },
    progress: Progress,
    isOfRewrite: boolean,
  ) {
    this.#taggers = taggers
    this.#onEvent = onEvent
    this.#isOfRewrite = isOfRewrite
    this.#index = index
    this.#catalog = catalog
    this.#progress = progress
    this.#last = progress.last
  }

  /** The progress of an empty index. Its offset is -1 until the first batch is read. */
  static start({ id, position }: Generation): Progress {
    const begin = { id, position, offset: -1 }
    return { begin, last: begin, isImporting: true }
  }

  /** What to save with a flush. */
  get progress(): Progress {
    return this.#progress
  }

  get last(): Pick<LogPoint, 'position' | 'id'> {
    return this.#last
  }

  /**
   * Takes the next batch. The batch at {@link last} is accepted again, to verify that the log still has it.
   *
   * @returns false if the cursor has moved back or not at all, so that the log must be read again from {@link last}
   * @throws IndexDamagedError, also if the batch does not continue the index
   */
  take({ position, bytes, decoded }: OrderedBatch & Partial<DecodedBatch>): boolean {
    const batch = decoded ?? readBatch(bytes)
    const { mark } = batch.history ?? {}
    const { begin, isImporting } = this.#progress
    if ((position === this.#last.position ? batch.id : batch.previous) !== this.#last.id)
      throw this.notContinued()
    if (position === this.#last.position) {
      if (batch.id === begin.id && mark !== undefined)
        this.#progress = { ...this.#progress, begin: { ...begin, offset: mark.offset } }
      return true
    }
    if (begin.offset < 0) throw this.notContinued()
    // This rewrite was abandoned, and the next imports belong to another.
    if (isImporting && mark?.kind === 'rewrite') return false
    this.#last = { position, id: batch.id }
    if (isImporting && mark?.kind === (this.#isOfRewrite ? 'switch' : 'end')) {
      // The batches between the imports hold the first events after them.
      this.#progress = { begin, last: begin, isImporting: false }
      this.#last = begin
      this.#parts = []
      return false
    }
    // Batches with imports are read twice, and counted only the second time. Their headers are not counted,
    // or a rewrite in small batches would itself make the next one due.
    const isImport = mark?.kind === 'import' || mark?.kind === 'import-part'
    if (!isImporting)
      this.#index.sizes.logBytes += isImport ? mark.bytes.length : bytes.length + batchHeaderBytes
    this.isBroken = true
    if (mark?.kind === 'resume' && !(isImporting && this.#isOfRewrite)) this.#reach(mark.offset, false)
    else if (isImporting) this.#import(batch)
    else this.#follow(batch)
    this.isBroken = false
    return true
  }

  /** The error for a log that lacks the batch at {@link last}. */
  notContinued(): Error {
    if (this.#last.id !== this.#progress.begin.id)
      return new IndexDamagedError('the log does not continue it')
    const message =
      'the log of this node lacks a part of the permanent history. Start the node on an empty directory, and let it join again'
    return new StoreError('STORE_HISTORY_INCOMPLETE', message)
  }

  #import({ history }: Batch): void {
    const { kind, bytes = noBytes } = history?.mark ?? {}
    if (kind === 'continue') this.#parts = []
    if (kind === 'import' || kind === 'import-part') this.#parts.push(bytes)
    if (kind === 'import') for (const entry of decodeEntries(joined(this.#parts))) this.#importEntry(entry)
    if (kind === 'import' || this.#parts.length === 0) this.#reach(-1, true)
  }

  #importEntry(entry: HistoryEntry): void {
    const index = this.#index
    if ('record' in entry) this.#addEvent(entry, undefined)
    else if ('registry' in entry) index.registry = TypeRegistry.decode(entry.registry)
    // A rewrite that is resumed copies the receipts again.
    else if (!this.#isOfRewrite || (index.receipt(entry.key)?.offset ?? -1) <= entry.offset)
      index.addReceipt(entry)
  }

  #follow({ continues, isContinued, replaces, records, now: timeMs, history }: Batch): void {
    if (replaces === true) return
    if (!continues) {
      this.#parts = []
      this.#tagParts = []
    }
    this.#parts.push(records)
    this.#tagParts.push(history?.tags ?? noBytes)
    if (isContinued) return
    const after = this.#progress.last.offset
    const ranges = history?.metadata ?? []
    const stored = readStoredTags(joined(this.#tagParts))
    let range = 0
    let next = 0
    const isListed = (index: number): boolean => stored[next]?.offset === after + index + 1
    const add = (record: Uint8Array, index: number): void => {
      const offset = after + index + 1
      while ((ranges[range]?.until ?? Infinity) < offset) range += 1
      const metadata = (ranges[range]?.after ?? Infinity) < offset ? ranges[range]!.bytes : noBytes
      const listed = isListed(index) ? stored[next++] : undefined
      if (isErasure(record))
        this.#erase({ offset, timeMs, record, metadata: noBytes, tags: [], commandEnd: offset })
      else this.#addEvent({ offset, timeMs, record, metadata, commandEnd: listed?.commandEnd }, listed)
    }
    const count = this.#catalog.scan(joined(this.#parts), add, isListed)
    if (next < stored.length)
      throw new IndexDamagedError(`the log has tags for offset ${stored[next]!.offset}, and no event`)
    for (const { key, input, answer } of history?.receipts ?? [])
      this.#index.addReceipt({ timeMs, offset: after + count, key, input, answer })
    const report = history?.mark?.kind === 'report' ? decodeReport(history.mark.bytes) : undefined
    if (report?.generation === this.#index.generation) this.#index.registry.take(report)
    this.#reach(after + count, false)
  }

  /** @param stored - absent for an import, which has its tags in it, and which a registry follows */
  #addEvent(event: EventEntry, stored: StoredTags | undefined): void {
    const index = this.#index
    const type = stored?.type
    const typeId = type?.typeId ?? this.#catalog.typeIdOf(event.record)
    const tags = index.storesTags
      ? (stored?.tags ?? TagList.of(event.tags ?? [unknownTag]))
      : TagList.of(this.#catalog.tagsOf(event.record) ?? [unknownTag])
    const tagger = index.storesTags ? type?.tagger : this.#taggers.get(typeId)
    index.addEvent(event, typeId, tags)
    index.registry.written(typeId, tagger ?? noTagger, event.offset)
    if (type !== undefined && type.links.length > 0) index.registry.link([typeId, ...type.links])
    this.#onEvent?.(index, typeId, tags)
  }

  /** An imported erasure needs none of this: the copy was read after it. */
  #erase(event: EventEntry): void {
    const index = this.#index
    const erasure = decodeErasure(event.record)
    const typeIdOf = (record: Uint8Array): TypeId => this.#catalog.typeIdOf(record)
    index.addEvent(event, erasureTypeId, noTags)
    index.erased.add(event.offset, erasure, typeIdOf)
    for (const [place, { record, tagger }] of erasure.masks.entries())
      index.registry.masked(typeIdOf(record), tagger, erasure.masked[place]!)
    this.#onEvent?.(index, erasureTypeId, noTags)
  }

  #reach(offset: number, isImporting: boolean): void {
    this.#parts = []
    this.#tagParts = []
    const { position, id } = this.#last
    this.#progress = { begin: this.#progress.begin, last: { position, id, offset }, isImporting }
  }
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
}

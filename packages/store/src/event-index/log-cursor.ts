import { StoreError } from '../errors.ts'
import { type Batch, readBatch } from '../protocol/batch-codec.ts'
import { decodeEntries } from '../protocol/history/archive.ts'
import type { HistoryState } from '../protocol/history/history-state.ts'
import type { OrderedBatch } from '../protocol/ordering.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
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
  /** The batch that began the history. */
  readonly begin: LogPoint
  /** The last batch that is completely in the index. */
  readonly last: LogPoint
  /** While this is set, only imports are read. They hold the earlier events, and lists are built in ascending order. */
  readonly isImporting: boolean
}

const noMetadata = new Uint8Array()

/** Adds the events and receipts in consecutive batches to an index. */
export class LogCursor {
  /** Adding a batch has thrown, so the index has a part of it. */
  isBroken = false
  readonly #index: EventIndex
  readonly #catalog: EventCatalog
  #progress: Progress
  /** The last batch that was taken. It is past `#progress` while a transaction or an import is incomplete. */
  #last: Pick<LogPoint, 'position' | 'id'>
  #parts: Uint8Array[] = []

  constructor(index: EventIndex, catalog: EventCatalog, progress: Progress) {
    this.#index = index
    this.#catalog = catalog
    this.#progress = progress
    this.#last = progress.last
  }

  /** The progress of an empty index. Its offset is -1 until the first batch is read. */
  static start({ id, position }: HistoryState): Progress {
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
   * @returns false if the cursor has moved back, so that the log must be read again from {@link last}
   * @throws IndexDamagedError if the batch does not continue the index; what `EventIndex.add` throws
   */
  take({ position, bytes }: OrderedBatch): boolean {
    const batch = readBatch(bytes)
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
    this.#last = { position, id: batch.id }
    if (isImporting && mark?.kind === 'end') {
      // The batches between the imports hold the first events after them.
      this.#progress = { begin, last: begin, isImporting: false }
      this.#last = begin
      this.#parts = []
      return false
    }
    this.isBroken = true
    if (mark?.kind === 'resume') this.#reach(mark.offset, false)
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
    const { kind, bytes } = history?.mark ?? {}
    if (bytes !== undefined) this.#parts.push(bytes)
    if (kind === 'import')
      for (const entry of decodeEntries(Buffer.concat(this.#parts))) this.#index.add(entry)
    if (kind === 'import' || this.#parts.length === 0) this.#reach(-1, true)
  }

  #follow({ continues, isContinued, replaces, records, now: timeMs, history }: Batch): void {
    if (replaces === true) return
    if (!continues) this.#parts = []
    if (isContinued) return void this.#parts.push(records)
    const after = this.#progress.last.offset
    const ranges = history?.metadata ?? []
    let range = 0
    const whole = this.#parts.length === 0 ? records : Buffer.concat([...this.#parts, records])
    const count = this.#catalog.scan(whole, (record, index) => {
      const offset = after + index + 1
      while ((ranges[range]?.until ?? Infinity) < offset) range += 1
      const metadata = (ranges[range]?.after ?? Infinity) < offset ? ranges[range]!.bytes : noMetadata
      this.#index.add({ offset, timeMs, record, metadata })
    })
    for (const receipt of history?.receipts ?? [])
      this.#index.add({ ...receipt, timeMs, offset: after + count })
    this.#reach(after + count, false)
  }

  #reach(offset: number, isImporting: boolean): void {
    this.#parts = []
    const { position, id } = this.#last
    this.#progress = { begin: this.#progress.begin, last: { position, id, offset }, isImporting }
  }
}

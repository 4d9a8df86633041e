import type { EventEntry, ReceiptEntry } from '../protocol/history/history-entry.ts'
import type { Query } from '../protocol/history/query.ts'
import type { TagList } from '../protocol/history/tag-list.ts'
import type { TypeId } from '../state-machine/events/taggers.ts'

/** A range of offsets to search: after `after`, up to and including `until`. */
export interface SearchRange {
  readonly after: number
  readonly until: number
  readonly limit: number
  /** The search ends at this many bytes, if they are less than {@link pageBytes}. */
  readonly maxBytes?: number | undefined
  readonly backwards?: boolean | undefined
  /** The events may lack their `tags`. */
  readonly omitsTags?: boolean | undefined
}

/** The result of a bounded search. */
export interface Found {
  /** In the order of the search. */
  readonly events: readonly EventEntry[]
  /** The `after` of the rest of the range; when searching backwards, its `until`. */
  readonly reached: number
}

/** A page of events or receipts ends with the one that reaches this many bytes. */
export const pageBytes = 1_048_576

/** Identifies what a checkpoint of a projection holds. */
export interface CheckpointHeader {
  readonly fingerprint: string
  /** Changes with the fields and the tags of its events. Release 0.4 stored none. */
  readonly events?: string | undefined
  /** The types inside the packed values of its tables, as JSON. Release 0.9 stored none. */
  readonly packed?: string | undefined
  readonly offset: number
}

/** The latest checkpoint of each projection. One write at a time, and no read during it. */
export interface CheckpointStore {
  names(): Promise<readonly string[]>
  header(name: string): CheckpointHeader | undefined
  read(name: string): AsyncIterable<Uint8Array>
  /** An interrupted write leaves the previous checkpoint whole. @param flush - flushes the index */
  write(
    name: string,
    header: CheckpointHeader,
    pieces: AsyncIterable<Uint8Array>,
    flush: () => Promise<void>,
  ): Promise<void>
}

/** How an index stores events and receipts. Every method throws `IndexDamagedError` instead of a wrong or incomplete result. */
export interface IndexContents {
  /** What the last flush before the opening was given; undefined for a new index. */
  readonly saved: unknown
  /** Bytes that wait for a flush. */
  readonly bufferedBytes: number
  /** The number of synchronous reads of its storage so far. */
  readonly reads: number
  readonly checkpoints: CheckpointStore
  /** Receipts are numbered from 1, in the order of the log. */
  readonly receiptCount: number
  /** The receipts up to number `count` have been deleted. None of them was written after `timeMs`. */
  readonly expired: { readonly count: number; readonly timeMs: number }
  /** @param storesTags - whether `tags` come from the log, and not from this node's definition */
  addEvent(event: EventEntry, typeId: TypeId, tags: TagList, storesTags: boolean): void
  addReceipt(receipt: ReceiptEntry): void
  /** Searches part of a range, for about a millisecond. It may return before it has found anything. */
  search(query: Query, range: SearchRange, storesTags: boolean): Found
  /** The offset of the last event with this record id; 0 if there is none. */
  lastOf(typeId: TypeId): number
  /** Whether any event has `unknownTag`. */
  readonly hasUnknownTags: boolean
  /** At least one and at most `count` of the receipts after number `after`. They must exist. */
  receipts(after: number, count: number): ReceiptEntry[]
  /** The latest receipt with this key. */
  receipt(key: Uint8Array): ReceiptEntry | undefined
  /** Makes everything that was added durable, together with the JSON value `progress`. One call at a time. */
  flush(progress: unknown): Promise<void>
  /** Closes its storage. What was not flushed is lost. */
  close(): Promise<void>
}

import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { VarintReader, writeBytes, writeVarint } from '../../schema/bytes/varint.ts'
import { readTexts, writeTexts } from './tag-list.ts'

/** The result of a command that was called with an idempotency key. */
export interface Receipt {
  /** A hash of the principal, the command and the key. */
  readonly key: Uint8Array
  /** A hash of the input. After a purge by release 0.5 it is empty, as is `answer`. */
  readonly input: Uint8Array
  readonly answer: Uint8Array
}

/** An event outside its batch. */
export interface EventEntry {
  readonly offset: number
  readonly timeMs: number
  readonly record: Uint8Array
  /** Empty if there is none. */
  readonly metadata: Uint8Array
  /** Absent in a history that does not store tags. */
  readonly tags?: readonly string[] | undefined
  /** The offset of the last record of its command. Absent if that was not stored; a command then has one `timeMs`. */
  readonly commandEnd?: number | undefined
}

/** A receipt outside its batch. */
export interface ReceiptEntry extends Receipt {
  /** The offset of the image after its batch. */
  readonly offset: number
  readonly timeMs: number
}

/** An encoded `TypeRegistry` that describes the events before it. Its offset is that of the image. */
interface RegistryEntry {
  readonly offset: number
  readonly timeMs: number
  readonly registry: Uint8Array
}

/** The unit of the history in the index, in backups, in moves and in responses. */
export type HistoryEntry = EventEntry | ReceiptEntry | RegistryEntry

/** Milliseconds for which a receipt answers a retry. */
export const receiptLifetimeMs = 7 * 86_400_000

const kinds = { event: 1, receipt: 2, taggedEvent: 3, registry: 4 } as const

/** Appends one entry. docs/formats/events.md describes its bytes. */
export function writeEntry(out: ByteWriter, entry: HistoryEntry): void {
  if ('record' in entry) {
    writeEventUntilTags(out, entry, entry.tags !== undefined)
    if (entry.tags !== undefined) writeTexts(out, entry.tags)
    return
  }
  writeVarint(out, 'registry' in entry ? kinds.registry : kinds.receipt)
  writeVarint(out, entry.timeMs)
  writeVarint(out, entry.offset)
  if ('registry' in entry) writeBytes(out, entry.registry)
  else writeReceipt(out, entry)
}

/** Appends the entry of an event. With `hasTags`, the caller must then append those. */
export function writeEventUntilTags(out: ByteWriter, event: EventEntry, hasTags: boolean): void {
  writeVarint(out, hasTags ? kinds.taggedEvent : kinds.event)
  writeVarint(out, event.timeMs)
  writeVarint(out, event.offset)
  writeBytes(out, event.record)
  writeBytes(out, event.metadata)
  if (hasTags) writeVarint(out, event.commandEnd === undefined ? 0 : 1 + event.commandEnd - event.offset)
}

/** The entry as a history without stored tags has it. */
export function withoutTags(entry: HistoryEntry): HistoryEntry {
  return 'record' in entry && entry.tags !== undefined ? { ...entry, tags: undefined } : entry
}

/** Roughly the bytes of an event in an import. */
export function sizeOf({ record, metadata, tags = [] }: EventEntry): number {
  return tags.reduce((sum, tag) => sum + tag.length + 1, record.length + metadata.length + 16)
}

/**
 * Reads the next entry, whose parts are views.
 *
 * @param omitsTags - stops before the tags of an event, which are a fifth of the cost of reading it
 * @throws RangeError
 */
export function readEntry(from: VarintReader, omitsTags: boolean = false): HistoryEntry {
  const kind = from.varint()
  const timeMs = from.varint()
  const offset = from.varint()
  if (kind === kinds.receipt)
    return { timeMs, offset, key: from.bytes(), input: from.bytes(), answer: from.bytes() }
  if (kind === kinds.registry) return { timeMs, offset, registry: from.bytes() }
  if (kind === kinds.event) return { timeMs, offset, record: from.bytes(), metadata: from.bytes() }
  if (kind !== kinds.taggedEvent) throw new RangeError(`unknown kind ${kind} of a history entry`)
  const record = from.bytes()
  const metadata = from.bytes()
  const left = from.varint()
  const commandEnd = left === 0 ? undefined : offset + left - 1
  return { timeMs, offset, record, metadata, commandEnd, tags: omitsTags ? undefined : readTexts(from) }
}

export function writeReceipt(out: ByteWriter, { key, input, answer }: Receipt): void {
  for (const bytes of [key, input, answer]) writeBytes(out, bytes)
}

/** @throws RangeError */
export function readReceipt(from: VarintReader): Receipt {
  return { key: from.bytes(), input: from.bytes(), answer: from.bytes() }
}

/** Entries back to back. */
export function encodeEntries(entries: readonly HistoryEntry[]): Uint8Array {
  const out = new ByteWriter(65_536)
  for (const entry of entries) writeEntry(out, entry)
  return out.written()
}

/** @throws RangeError */
export function decodeEntries(bytes: Uint8Array): HistoryEntry[] {
  const from = new VarintReader(bytes)
  const entries: HistoryEntry[] = []
  while (from.left > 0) entries.push(readEntry(from))
  return entries
}

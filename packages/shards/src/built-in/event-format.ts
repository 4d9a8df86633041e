/** The rows of a shard's events, and a subscriber's cursor, version 1; see docs/formats/shards.md. */
import { Declined } from '../errors.ts'
import type { Place } from '../protocol/event-apis.ts'
import { decodeEffects, type Effect, encodeEffects, type Row } from './format.ts'

const version = 1
const fieldBytes = 6
const headerBytes = 1 + 5 * fieldBytes

/** The row of the {@link LogBounds}. The blocks are below it. */
export const logRow = '#log'
/** What a group's events take beside themselves: the block's key and header, and the bounds. */
export const maxLogOverheadBytes = 160
/** The place of a shard's first event. */
export const origin: Place = [0, 0, 0]

/** When a block was written, and where. */
interface Stamp {
  /** By the shard's own clock, which decides the retention. */
  readonly clockMs: number
  readonly wallMs: number
  /** The bytes of all earlier blocks, also of the deleted ones. */
  readonly offset: number
}

export interface BlockHeader extends Stamp {
  readonly previousMark: number
  readonly mark: number
}

/** The blocks from `start` and before `end` are retained. */
export interface LogBounds {
  readonly start: number
  readonly end: number
  /** Of the last block, also if that has expired. */
  readonly mark: number
  /** The shard's clock when this was written. */
  readonly clockMs: number
  /** The offset of the next block. */
  readonly offset: number
  /** Of the block `start`. It has no meaning if none is retained. */
  readonly oldest: Stamp
}

export const emptyBounds: LogBounds = {
  start: 0,
  end: 0,
  mark: 0,
  clockMs: 0,
  offset: 0,
  oldest: { clockMs: 0, wallMs: 0, offset: 0 },
}

export function blockRow(block: number): string {
  return `${logRow}/${block.toString(36).padStart(10, '0')}`
}

export function encodeBounds({ start, end, mark, clockMs, offset, oldest }: LogBounds): Uint8Array {
  return withFields([start, end, mark, clockMs, offset, oldest.clockMs, oldest.wallMs, oldest.offset])
}

/** @throws SHARD_STORAGE_MISMATCH for those of a later release */
export function decodeBounds(bytes: Uint8Array): LogBounds {
  const field = fieldsOf(bytes)
  const oldest = { clockMs: field(5), wallMs: field(6), offset: field(7) }
  return { start: field(0), end: field(1), mark: field(2), clockMs: field(3), offset: field(4), oldest }
}

export function encodeBlock(header: BlockHeader, events: readonly Effect[]): Uint8Array {
  const { previousMark, mark, clockMs, wallMs, offset } = header
  return withFields([previousMark, mark, clockMs, wallMs, offset], encodeEffects(events))
}

/** @throws SHARD_STORAGE_MISMATCH for a block of a later release */
export function headerOf(block: Uint8Array): BlockHeader {
  const field = fieldsOf(block)
  return { previousMark: field(0), mark: field(1), clockMs: field(2), wallMs: field(3), offset: field(4) }
}

/** Each event is its {@link labelOf} and its packed data. @returns `undefined` if the bytes are no block */
export function eventsIn(block: Uint8Array): Row[] | undefined {
  return decodeEffects(block.subarray(headerBytes)) as Row[] | undefined
}

/** A type has no slash. @param key - null if the command has named a shard's number */
export function labelOf(type: string, key: string | null): string {
  return key === null ? type : `${type}/${key}`
}

export function partsOfLabel(label: string): [type: string, key: string | null] {
  const slash = label.indexOf('/')
  return slash < 0 ? [label, null] : [label.slice(0, slash), label.slice(slash + 1)]
}

export function encodeCursor(shard: number, [block, index, mark]: Place): string {
  return `${version}.${shard}.${block}.${index}.${mark}`
}

/** @returns `undefined` for any other text */
export function decodeCursor(cursor: string): { readonly shard: number; readonly place: Place } | undefined {
  const [given, shard, ...place] = /^\d+(\.\d{1,15}){4}$/.test(cursor) ? cursor.split('.').map(Number) : []
  return given === version ? { shard: shard!, place: place as [number, number, number] } : undefined
}

function withFields(fields: readonly number[], rest?: Uint8Array): Uint8Array {
  const length = 1 + fields.length * fieldBytes
  const bytes = Buffer.allocUnsafe(length + (rest?.length ?? 0))
  bytes[0] = version
  fields.forEach((field, index) => bytes.writeUIntBE(field, 1 + index * fieldBytes, fieldBytes))
  if (rest !== undefined) bytes.set(rest, length)
  return bytes
}

function fieldsOf(bytes: Uint8Array): (index: number) => number {
  if (bytes[0] !== version)
    throw new Declined('SHARD_STORAGE_MISMATCH', `the events are from a later release: version ${bytes[0]}`)
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  return (index) => view.readUIntBE(1 + index * fieldBytes, fieldBytes)
}

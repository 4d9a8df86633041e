import { writeInt64 } from '../bytes.ts'
import { compressSync, type Compression, compressions } from '../compression/compression.ts'
import {
  Attribute,
  type BatchHeader,
  batchMagic,
  Position,
  sealBatch,
  setAttribute,
  stampBatch,
} from './batch-header.ts'
import type { RecordHeader } from './record-cursor.ts'

/** A record to encode. */
export interface NewRecord {
  /** @default null */
  readonly key?: Uint8Array | null
  readonly value: Uint8Array | null
  /** Milliseconds since 1970. @default -1, which means no timestamp */
  readonly timestamp?: number
  /** @default the record's index */
  readonly offsetDelta?: number
  /** @default none */
  readonly headers?: readonly RecordHeader[]
}

/** Header fields of a batch to encode. The defaults are offset 0, no leader epoch, no producer and no compression. */
export type NewBatchHeader = Partial<Omit<BatchHeader, 'baseTimestamp' | 'byteLength' | 'recordCount'>>

/** Encodes a RecordBatch v2. `lastOffsetDelta` and `maxTimestamp` are derived from the records unless given. */
export function encodeBatch(records: readonly NewRecord[], fields: NewBatchHeader = {}): Buffer {
  const baseTimestamp = records[0]?.timestamp ?? -1
  const {
    lastOffsetDelta = records.at(-1)?.offsetDelta ?? Math.max(0, records.length - 1),
    maxTimestamp = records.reduce((max, { timestamp = -1 }) => Math.max(max, timestamp), -1),
  } = fields
  const attributes =
    (fields.isLogAppendTime ? Attribute.logAppendTime : 0) |
    (fields.isTransactional ? Attribute.transactional : 0) |
    (fields.isControl ? Attribute.control : 0)
  const header = Buffer.alloc(Position.records)
  stampBatch(header, fields.baseOffset ?? 0, fields.leaderEpoch ?? -1)
  header.writeInt8(batchMagic, Position.magic)
  header.writeInt16BE(attributes, Position.attributes)
  header.writeInt32BE(lastOffsetDelta, Position.lastOffsetDelta)
  writeInt64(header, Position.baseTimestamp, baseTimestamp)
  writeInt64(header, Position.maxTimestamp, maxTimestamp)
  writeInt64(header, Position.producerId, fields.producerId ?? -1)
  header.writeInt16BE(fields.producerEpoch ?? -1, Position.producerEpoch)
  header.writeInt32BE(fields.baseSequence ?? -1, Position.baseSequence)
  const encoded = records.map((record, index) => encodeRecord(record, index, baseTimestamp))
  const compression = compressionOf(records.length, fields.compression ?? 'none')
  return assemble(header, records.length, compression, compressSync(compression, Buffer.concat(encoded)))
}

/** Clients expect an empty batch to be a bare header, as Kafka writes it. */
export function compressionOf(recordCount: number, requested: Compression): Compression {
  return recordCount === 0 ? 'none' : requested
}

/** Completes `header` and joins it with a records section that is already compressed. */
export function assemble(
  header: Buffer,
  recordCount: number,
  compression: Compression,
  section: Buffer,
): Buffer {
  setAttribute(header, Attribute.compression, compressions.indexOf(compression))
  header.writeInt32BE(recordCount, Position.recordCount)
  const batch = Buffer.concat([header, section])
  sealBatch(batch)
  return batch
}

function encodeRecord(record: NewRecord, index: number, baseTimestamp: number): Buffer {
  const { key = null, value, timestamp = -1, offsetDelta = index, headers = [] } = record
  const parts = [
    Uint8Array.of(0),
    varint(timestamp - baseTimestamp),
    varint(offsetDelta),
    ...field(key),
    ...field(value),
    varint(headers.length),
    ...headers.flatMap((header) => field(Buffer.from(header.key)).concat(field(header.value))),
  ]
  return Buffer.concat([varint(parts.reduce((sum, part) => sum + part.length, 0)), ...parts])
}

function field(bytes: Uint8Array | null): Uint8Array[] {
  return bytes === null ? [varint(-1)] : [varint(bytes.length), bytes]
}

function varint(value: number): Uint8Array {
  const magnitude = value < 0 ? -value - 1 : value
  const groups = [(magnitude % 64) * 2 + (value < 0 ? 1 : 0)]
  for (let rest = Math.floor(magnitude / 64); rest > 0; rest = Math.floor(rest / 128)) groups.push(rest % 128)
  return new Uint8Array(groups.map((group, index) => (index < groups.length - 1 ? group | 0x80 : group)))
}

import { asBuffer } from '../bytes.ts'
import { decompress, decompressSync } from '../compression/compression.ts'
import { KafkaProtocolError } from '../protocol-error.ts'
import { type BatchHeader, Position, readBatchHeader } from './batch-header.ts'

/** A header of a record. */
export interface RecordHeader {
  readonly key: string
  readonly value: Uint8Array | null
}

/** A decoded record. Its byte arrays may be views of the batch. */
export interface KafkaRecord {
  readonly offset: number
  readonly timestamp: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

/** Limits for reading the records of a batch. */
export interface RecordLimits {
  /** Bytes that a compressed batch may decompress to. @default 67_108_864 */
  readonly maxDecompressedBytes?: number
}

const defaultMaxBytes = 64 * 1024 * 1024

/** Passes the result of {@link RecordCursor.open} to the constructor. */
const decompressed = Symbol('decompressed')
type Opened = RecordLimits & { readonly [decompressed]?: Buffer }

/**
 * Iterates over the records of one batch without allocating per record. A batch for which `next()` has returned false is
 * well-formed: every length fits, offsets ascend within the batch's range, and the record count is correct.
 */
export class RecordCursor {
  readonly header: BatchHeader
  /** Position of the current record in the batch, from 0. */
  index = -1
  offsetDelta = -1
  /** The timestamp that consumers see. */
  timestamp = -1
  /** -1 for a null key. */
  keyLength = -1
  /** -1 for a null value, which is a tombstone. */
  valueLength = -1
  readonly #bytes: Buffer
  #position = 0
  #recordStart = 0
  #keyEnd = 0
  #valueEnd = 0

  /** Decompresses the batch. @throws CORRUPT_MESSAGE, INVALID_RECORD, MESSAGE_TOO_LARGE */
  constructor(batch: Uint8Array, limits: RecordLimits = {}) {
    const { maxDecompressedBytes = defaultMaxBytes, [decompressed]: bytes } = limits as Opened
    this.header = readBatchHeader(batch)
    this.#bytes =
      bytes ?? decompressSync(this.header.compression, sectionOf(batch, this.header), maxDecompressedBytes)
  }

  /** Like the constructor, but decompresses on the thread pool. */
  static async open(
    batch: Uint8Array,
    { maxDecompressedBytes = defaultMaxBytes }: RecordLimits = {},
  ): Promise<RecordCursor> {
    const header = readBatchHeader(batch)
    const opened: Opened = {
      [decompressed]: await decompress(header.compression, sectionOf(batch, header), maxDecompressedBytes),
    }
    return new RecordCursor(batch, opened)
  }

  /** Moves to the next record, or returns false after the last one. @throws INVALID_RECORD */
  next(): boolean {
    const { header } = this
    if (this.index + 1 === header.recordCount) {
      if (this.#position !== this.#bytes.length) throw this.#invalid('is followed by unexpected bytes')
      return false
    }
    this.index++
    this.#recordStart = this.#position
    const end = this.#varint(5) + this.#position
    this.#position++ // The record's attributes are unused.
    const timestampDelta = this.#varint(10)
    this.timestamp = header.isLogAppendTime ? header.maxTimestamp : header.baseTimestamp + timestampDelta
    const offsetDelta = this.#varint(5)
    if (offsetDelta <= this.offsetDelta || offsetDelta > header.lastOffsetDelta)
      throw this.#invalid(`has the out-of-order offset delta ${offsetDelta}`)
    this.offsetDelta = offsetDelta
    this.keyLength = this.#skipField()
    this.#keyEnd = this.#position
    this.valueLength = this.#skipField()
    this.#valueEnd = this.#position
    this.#skipHeaders()
    if (this.#position !== end) throw this.#invalid('does not have its declared length')
    return true
  }

  get offset(): number {
    return this.header.baseOffset + this.offsetDelta
  }

  get key(): Buffer | null {
    return this.#field(this.keyLength, this.#keyEnd)
  }

  get value(): Buffer | null {
    return this.#field(this.valueLength, this.#valueEnd)
  }

  get headers(): RecordHeader[] {
    // Headers are last in a record, so reading them again ends at the same position.
    this.#position = this.#valueEnd
    const read = (): Buffer | null => this.#field(this.#skipField(), this.#position)
    return Array.from({ length: this.#varint(5) }, () => ({ key: String(read()), value: read() }))
  }

  /** The current record as it is encoded, uncompressed. */
  get encoded(): Buffer {
    return this.#bytes.subarray(this.#recordStart, this.#position)
  }

  #field(length: number, end: number): Buffer | null {
    return length < 0 ? null : this.#bytes.subarray(end - length, end)
  }

  #skipHeaders(): void {
    const count = this.#varint(5)
    if (count < 0) throw this.#invalid(`has ${count} headers`)
    for (let index = 0; index < count; index++) {
      if (this.#skipField() < 0) throw this.#invalid('has a header without a key')
      this.#skipField()
    }
  }

  #skipField(): number {
    const length = this.#varint(5)
    if (length < -1 || length > this.#bytes.length - this.#position)
      throw this.#invalid(`has a field of ${length} bytes`)
    if (length > 0) this.#position += length
    return length
  }

  /** Reads a zigzag varint. The sign is taken from the first byte, where rounding cannot lose it. */
  #varint(maxBytes: number): number {
    const limit = this.#position + maxBytes
    let byte = this.#byte()
    const isNegative = (byte & 1) === 1
    let magnitude = (byte & 0x7f) >> 1
    for (let scale = 64; byte >= 0x80; scale *= 128) {
      if (this.#position === limit) throw this.#invalid('has a varint that is too long')
      byte = this.#byte()
      magnitude += (byte & 0x7f) * scale
    }
    return isNegative ? -magnitude - 1 : magnitude
  }

  #byte(): number {
    const byte = this.#bytes[this.#position++]
    if (byte === undefined) throw this.#invalid('is truncated')
    return byte
  }

  #invalid(problem: string): KafkaProtocolError {
    return new KafkaProtocolError('INVALID_RECORD', `record ${this.index} of the batch ${problem}`)
  }
}

function sectionOf(batch: Uint8Array, { byteLength }: BatchHeader): Buffer {
  return asBuffer(batch).subarray(Position.records, byteLength)
}

/** Decodes every record of one batch. @throws CORRUPT_MESSAGE, INVALID_RECORD, MESSAGE_TOO_LARGE */
export function readRecords(batch: Uint8Array, limits?: RecordLimits): KafkaRecord[] {
  const records: KafkaRecord[] = []
  for (const cursor = new RecordCursor(batch, limits); cursor.next();) {
    const { offset, timestamp, key, value, headers } = cursor
    records.push({ offset, timestamp, key, value, headers })
  }
  return records
}

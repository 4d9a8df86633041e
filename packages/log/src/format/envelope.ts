import { readSafeInteger, writeSafeInteger } from '@quorate/base/internal'
import { encodeTarget } from './batch-codec.ts'
import type { EncodeTarget } from './batch-codec.ts'
import { crc32c, rangeCrc32c } from './checksum.ts'
import type { Address } from './keys.ts'

/** Bytes in front of the body of every record. See docs/formats/log.md. */
export const envelopeBytes = 40

const magic = 0x4332
const two32 = 2 ** 32
const at = {
  headerChecksum: 0,
  magic: 4,
  sequence: 6,
  bodyChecksum: 12,
  bodyBytes: 16,
  segment: 20,
  log: 24,
  run: 28,
  end: 32,
} as const

/** The header of a record. It repeats the key, so a record can be verified and salvaged without LevelDB's index. */
export interface Envelope extends Address {
  /** In a chunk, the sequence number of its first batch. Otherwise the next sequence number of the volume. */
  readonly sequence: number
}

/** Writes the envelope of the record that spans `start` to `end`. The body must already be in place. */
export function writeEnvelope(
  { bytes, view }: EncodeTarget,
  start: number,
  end: number,
  fields: Envelope,
): void {
  view.setUint16(start + at.magic, magic)
  view.setUint16(start + at.sequence, Math.floor(fields.sequence / two32))
  view.setUint32(start + at.sequence + 2, fields.sequence % two32)
  view.setUint32(start + at.bodyChecksum, rangeCrc32c(bytes, start + envelopeBytes, end))
  view.setUint32(start + at.bodyBytes, end - start - envelopeBytes)
  view.setUint32(start + at.segment, fields.segment)
  view.setUint32(start + at.log, fields.log)
  view.setUint32(start + at.run, fields.run)
  writeSafeInteger(view, start + at.end, fields.end)
  view.setUint32(start, rangeCrc32c(bytes, start + at.magic, start + envelopeBytes))
}

/** A record with a copy of `body`. */
export function encodeRecord(fields: Envelope, body: Uint8Array): Uint8Array {
  const target = encodeTarget(envelopeBytes + body.byteLength)
  target.bytes.set(body, envelopeBytes)
  writeEnvelope(target, 0, target.bytes.byteLength, fields)
  return target.bytes
}

/** A verified record. */
export interface StoredRecord {
  readonly sequence: number
  /** Covers the envelope and, through it, the body. */
  readonly checksum: number
  readonly body: Uint8Array
}

/** Verifies that `value` is an intact record written for `address`; `undefined` if it is not. */
export function decodeRecord(value: Uint8Array, address: Address): StoredRecord | undefined {
  const view = verifiedHeader(value)
  if (view === undefined || !isAt(view, address)) return undefined
  const body = value.subarray(envelopeBytes)
  if (view.getUint32(at.bodyBytes) !== body.byteLength || view.getUint32(at.bodyChecksum) !== crc32c(body))
    return undefined
  const sequence = view.getUint16(at.sequence) * two32 + view.getUint32(at.sequence + 2)
  return { sequence, checksum: view.getUint32(at.headerChecksum), body }
}

/** Whether `value` has an intact envelope for `address`, whatever the state of its body. */
export function hasEnvelope(value: Uint8Array, address: Address): boolean {
  const view = verifiedHeader(value)
  return view !== undefined && isAt(view, address)
}

/** Finds the records in the raw bytes of an uncompressed table. Their bodies are not verified, and may be cut short. */
export function* findRecords(table: Buffer): Generator<{ address: Address; value: Uint8Array }> {
  const needle = Buffer.of(magic >> 8, magic & 0xff)
  let from = at.magic
  for (let found; (found = table.indexOf(needle, from)) >= 0;) {
    const start = found - at.magic
    const view = verifiedHeader(table.subarray(start))
    from = found + 1
    if (view === undefined) continue
    const end = start + envelopeBytes + view.getUint32(at.bodyBytes)
    const [segment, log, run] = [view.getUint32(at.segment), view.getUint32(at.log), view.getUint32(at.run)]
    const address = { segment, log, run, end: readSafeInteger(view, at.end) }
    yield { address, value: table.subarray(start, end) }
    // A payload may contain anything, including the records of another log.
    from = end + at.magic
  }
}

function verifiedHeader(value: Uint8Array): DataView | undefined {
  if (value.byteLength < envelopeBytes) return undefined
  const view = new DataView(value.buffer, value.byteOffset, envelopeBytes)
  const isValid =
    view.getUint16(at.magic) === magic &&
    view.getUint32(at.headerChecksum) === rangeCrc32c(value, at.magic, envelopeBytes)
  return isValid ? view : undefined
}

function isAt(view: DataView, { segment, log, run, end }: Address): boolean {
  return (
    view.getUint32(at.segment) === segment &&
    view.getUint32(at.log) === log &&
    view.getUint32(at.run) === run &&
    readSafeInteger(view, at.end) === end
  )
}

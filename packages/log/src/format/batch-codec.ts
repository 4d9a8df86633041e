import { type Batch, batchHeaderBytes, type Offset } from '@quorate/base'
import { readSafeInteger, writeSafeInteger } from '@quorate/base/internal'
import { LogError } from '../errors.ts'
import type { BatchHeader } from './batch-check.ts'
import { continueCrc32c, crc32c, rangeCrc32c } from './checksum.ts'

const magic = 0x51

const version = 1

// Positions of the fields, big-endian. The checksum covers everything after itself.
const at = {
  checksum: 0,
  magic: 4,
  version: 5,
  attributes: 6,
  previousChecksum: 8,
  count: 12,
  baseOffset: 16,
  timestampMs: 24,
  epoch: 32,
  payloadBytes: 36,
} as const

/**
 * Writes the header of a batch to `target` at `position`, in front of its payload, which is there already.
 *
 * The fields are trusted to be in range: `checkBatch` is what makes sure.
 *
 * @returns the checksum of the batch: the `previousChecksum` of the one that follows it
 */
export function writeBatchHeader(
  { bytes, view }: EncodeTarget,
  position: number,
  header: BatchHeader,
  previousChecksum: number,
): number {
  writeFields(view, position, header, previousChecksum)
  const checksum = rangeCrc32c(bytes, position + at.magic, position + batchHeaderBytes + header.payloadBytes)
  view.setUint32(position + at.checksum, checksum)
  return checksum
}

/** Writes a header as {@link writeBatchHeader} does, for a `payload` that is elsewhere. @returns the checksum of the batch */
export function writeDetachedHeader(
  { bytes, view }: EncodeTarget,
  position: number,
  header: BatchHeader,
  payload: Uint8Array,
  previousChecksum: number,
): number {
  writeFields(view, position, header, previousChecksum)
  const checksum = continueCrc32c(
    rangeCrc32c(bytes, position + at.magic, position + batchHeaderBytes),
    payload,
  )
  view.setUint32(position + at.checksum, checksum)
  return checksum
}

/** All of a header but its checksum. */
function writeFields(view: DataView, position: number, header: BatchHeader, previousChecksum: number): void {
  view.setUint8(position + at.magic, magic)
  view.setUint8(position + at.version, version)
  view.setUint16(position + at.attributes, header.attributes)
  view.setUint32(position + at.previousChecksum, previousChecksum)
  view.setUint32(position + at.count, header.count)
  writeSafeInteger(view, position + at.baseOffset, header.baseOffset)
  writeSafeInteger(view, position + at.timestampMs, header.timestampMs)
  view.setUint32(position + at.epoch, header.epoch)
  view.setUint32(position + at.payloadBytes, header.payloadBytes)
}

/** Bytes to encode to, and the same bytes as a view. */
export interface EncodeTarget {
  readonly bytes: Uint8Array
  readonly view: DataView
}

/** Room for encoded batches. Not zeroed: write all of it. */
export function encodeTarget(byteLength: number): EncodeTarget {
  return encodeTargetOf(Buffer.allocUnsafe(byteLength))
}

/** `bytes`, to be written to. */
export function encodeTargetOf(bytes: Uint8Array): EncodeTarget {
  return { bytes, view: viewOf(bytes) }
}

/** What the decoder found: the batches, and the checksum of the last one. */
export interface DecodedBatches {
  readonly batches: Batch[]
  readonly checksum: number
}

/** What must be true of the first of some batches. What is absent is taken as it is found. */
export interface BatchExpectation {
  readonly baseOffset?: Offset
  readonly previousChecksum?: number | undefined
  /** Most batches to accept. */
  readonly maxBatches?: number | undefined
  /** A checksum that covers all of the bytes was right, so that of each batch need not be computed. @default false */
  readonly trusted?: boolean
}

/**
 * Decodes `bytes`, which must be whole batches and nothing else, each the successor of the one before: the next
 * offset, no smaller epoch, and the checksum of its predecessor.
 *
 * Every length is compared with what is there before anything is allocated, and payloads are views of `bytes`.
 *
 * @throws LOG_CORRUPT with `details.offset`, the first offset that cannot be trusted, as far as it is known, and
 *   `details.position`, the byte at which the bad batch begins
 */
export function decodeBatchBytes(bytes: Uint8Array, expected: BatchExpectation = {}): DecodedBatches {
  const view = viewOf(bytes)
  const batches: Batch[] = []
  let offset = expected.baseOffset
  let chain = expected.previousChecksum
  let epoch = 0
  let position = 0
  while (position < bytes.byteLength) {
    if (batches.length === expected.maxBatches)
      throw corrupt(`more than ${expected.maxBatches} batches`, offset, position)
    const left = bytes.byteLength - position - batchHeaderBytes
    if (left < 0) throw corrupt('a batch header is truncated', offset, position)
    const payloadBytes = view.getUint32(position + at.payloadBytes)
    if (payloadBytes > left) throw corrupt('a batch is longer than the available bytes', offset, position)
    const end = position + batchHeaderBytes + payloadBytes
    const checksum = view.getUint32(position + at.checksum)
    if (expected.trusted !== true && checksum !== rangeCrc32c(bytes, position + at.magic, end))
      throw corrupt('a batch fails its checksum', offset, position)
    if (view.getUint8(position + at.magic) !== magic) throw corrupt('not a batch', offset, position)
    const found = view.getUint8(position + at.version)
    if (found !== version) throw corrupt(`a batch of unknown version ${found}`, offset, position)

    const batch: Batch = {
      baseOffset: readSafeInteger(view, position + at.baseOffset),
      count: view.getUint32(position + at.count),
      epoch: view.getUint32(position + at.epoch),
      timestampMs: readSafeInteger(view, position + at.timestampMs),
      attributes: view.getUint16(position + at.attributes),
      payload: new Uint8Array(bytes.buffer, bytes.byteOffset + position + batchHeaderBytes, payloadBytes),
    }
    const next = batch.baseOffset + batch.count
    if (batch.count === 0 || !Number.isSafeInteger(next) || !Number.isSafeInteger(batch.timestampMs))
      throw corrupt('a batch has a field that is out of range', offset, position)
    if (offset !== undefined && batch.baseOffset !== offset)
      throw corrupt(`a batch has base offset ${batch.baseOffset} instead of ${offset}`, offset, position)
    if (chain !== undefined && view.getUint32(position + at.previousChecksum) !== chain)
      throw corrupt('a batch is not the successor of the one before it', offset, position)
    if (batch.epoch < epoch)
      throw corrupt('a batch has a smaller epoch than the one before', offset, position)

    batches.push(batch)
    offset = next
    chain = checksum
    epoch = batch.epoch
    position = end
  }
  return { batches, checksum: chain ?? 0 }
}

/** The batches that a read wants: from the one that holds `from`, until their payloads reach `maxBytes`. */
export interface BatchWindow {
  readonly from: Offset
  readonly maxBytes: number
}

/** Finds the bytes of a window, and the number of batches before it, by the headers alone. `bytes` must have been verified. */
export function locateBatches(
  bytes: Uint8Array,
  { from, maxBytes }: BatchWindow,
): { readonly start: number; readonly end: number; readonly skipped: number } {
  const view = viewOf(bytes)
  let [start, end, skipped, taken] = [0, 0, 0, 0]
  while (end + batchHeaderBytes <= bytes.byteLength) {
    const payloadBytes = view.getUint32(end + at.payloadBytes)
    const next = readSafeInteger(view, end + at.baseOffset) + view.getUint32(end + at.count)
    end += batchHeaderBytes + payloadBytes
    if (next <= from && end < bytes.byteLength) {
      start = end
      skipped += 1
      continue
    }
    taken += payloadBytes
    // The first batch over the limit is included, so that the reader sees that it is full.
    if (taken > maxBytes && taken > payloadBytes) return { start, end, skipped }
  }
  return { start, end: bytes.byteLength, skipped }
}

/** Every batch in `bytes` that passes its own checksum, whatever lies between them. */
export function* findBatches(bytes: Uint8Array): Generator<Batch> {
  const view = viewOf(bytes)
  for (let position = 0; position + batchHeaderBytes <= bytes.byteLength; position += 1) {
    if (bytes[position + at.magic] !== magic || bytes[position + at.version] !== version) continue
    const end = position + batchHeaderBytes + view.getUint32(position + at.payloadBytes)
    if (end > bytes.byteLength) continue
    if (view.getUint32(position + at.checksum) !== crc32c(bytes.subarray(position + at.magic, end))) continue
    yield* decodeBatchBytes(bytes.subarray(position, end), { trusted: true }).batches
    position = end - 1
  }
}

/** The offset of the batch at `position`, which must have been verified. */
export function baseOffsetAt(bytes: Uint8Array, position: number): Offset {
  return readSafeInteger(viewOf(bytes), position + at.baseOffset)
}

/** The previous checksum stored in the batch at `position`, which must have been decoded before. */
export function previousChecksumAt(bytes: Uint8Array, position: number): number {
  return viewOf(bytes).getUint32(position + at.previousChecksum)
}

function corrupt(what: string, offset: Offset | undefined, position: number): LogError {
  const where = offset === undefined ? '' : ` at offset ${offset}`
  return new LogError('LOG_CORRUPT', `${what}${where} (byte ${position})`, { offset, position })
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

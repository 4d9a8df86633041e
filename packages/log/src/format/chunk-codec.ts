import { nextOffset } from '@quorate/base'
import { readSafeInteger, writeSafeInteger } from '@quorate/base/internal'
import type { Batch, Offset } from '@quorate/base'
import { decodeBatchBytes, locateBatches, previousChecksumAt } from './batch-codec.ts'
import type { BatchWindow, EncodeTarget } from './batch-codec.ts'
import { decodeRecord, envelopeBytes } from './envelope.ts'
import type { Address } from './keys.ts'

/** Bytes in front of the batches of a chunk, including its envelope. See docs/formats/log.md. */
export const chunkHeaderBytes = envelopeBytes + 12

const beginsSegmentBit = 2 ** 31

/** The state of a chunk's extent before the chunk was added. */
export interface ChunkPrefix {
  /** 0 in the first chunk of an extent. */
  readonly bytesBefore: number
  readonly maxTimestampBefore: number
  /** The chunk begins a new entry of `Log.segments`. */
  readonly beginsSegment: boolean
}

/** Verified batches that were stored together. */
export interface Batches {
  readonly baseOffset: Offset
  readonly endOffset: Offset
  readonly batches: readonly Batch[]
  /** Stored size, headers included. */
  readonly bytes: number
}

/** A verified chunk. */
export interface Chunk extends Batches, ChunkPrefix {
  /** Sequence number of its first batch. */
  readonly sequence: number
  /** Checksums of the batch before its first, and of its last. */
  readonly previousChecksum: number
  readonly checksum: number
}

/** Writes the prefix of the chunk that begins at `start`. */
export function writeChunkPrefix({ view }: EncodeTarget, start: number, prefix: ChunkPrefix): void {
  view.setUint32(start + envelopeBytes, prefix.bytesBefore + (prefix.beginsSegment ? beginsSegmentBit : 0))
  writeSafeInteger(view, start + envelopeBytes + 4, prefix.maxTimestampBefore)
}

/**
 * Verifies and decodes the chunk stored at `address`; `undefined` if it is corrupt. The envelope's checksum covers every
 * batch, so the checksums of the batches are compared with each other but not computed again.
 *
 * With a `window`, the whole chunk is verified but only that part is decoded. Offsets, checksums and the sequence number are
 * then those of the part.
 *
 * @throws LOG_CORRUPT if intact bytes are not batches
 */
export function decodeChunk(value: Uint8Array, address: Address, window?: BatchWindow): Chunk | undefined {
  const record = decodeRecord(value, address)
  if (record === undefined || value.byteLength <= chunkHeaderBytes) return undefined
  const body = value.subarray(chunkHeaderBytes)
  const part = window && locateBatches(body, window)
  const wanted = part === undefined ? body : body.subarray(part.start, part.end)
  const { batches, checksum } = decodeBatchBytes(wanted, { trusted: true })
  const view = new DataView(value.buffer, value.byteOffset + envelopeBytes)
  const flagged = view.getUint32(0)
  return {
    baseOffset: batches[0]!.baseOffset,
    endOffset: nextOffset(batches.at(-1)!),
    batches,
    bytes: value.byteLength,
    sequence: record.sequence + (part?.skipped ?? 0),
    previousChecksum: previousChecksumAt(wanted, 0),
    checksum,
    bytesBefore: flagged % beginsSegmentBit,
    beginsSegment: flagged >= beginsSegmentBit,
    maxTimestampBefore: readSafeInteger(view, 4),
  }
}

import { batchHeaderBytes, encodedBytes } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { Batch } from '@quorate/base'
import type { Operation } from '../database.ts'
import type { BatchHeader } from '../format/batch-check.ts'
import { encodeTarget, writeBatchHeader } from '../format/batch-codec.ts'
import type { EncodeTarget } from '../format/batch-codec.ts'
import { chunkHeaderBytes, writeChunkPrefix } from '../format/chunk-codec.ts'
import { writeEnvelope } from '../format/envelope.ts'
import { extend } from '../storage/extent.ts'
import type { Extent, ExtentPlace } from '../storage/extent.ts'
import type { Volume } from '../volume/volume.ts'

/** Where a chunk goes. */
export interface ChunkPlace {
  readonly log: number
  readonly place: ExtentPlace
  /** The extent that the chunk continues, if any. */
  readonly previous: Extent | undefined
  readonly beginsSegment: boolean
  /** Sequence number of its first batch. */
  readonly sequence: number
}

/** A chunk in a buffer. Its payloads are in place; the headers are not. */
export interface ChunkBytes {
  readonly target: EncodeTarget
  readonly start: number
  readonly end: number
  readonly headers: readonly BatchHeader[]
}

/** Completes a chunk, adds its put to `operations`, and counts it toward the active segment. @returns its extent */
export function putChunk(
  volume: Volume,
  operations: Operation[],
  { log, place, previous, beginsSegment, sequence }: ChunkPlace,
  { target, start, end, headers }: ChunkBytes,
): Extent {
  let checksum = previous?.checksum ?? 0
  let maxTimestampMs = 0
  let position = start + chunkHeaderBytes
  for (const header of headers) {
    checksum = writeBatchHeader(target, position, header, checksum)
    position += batchHeaderBytes + header.payloadBytes
    if (header.timestampMs > maxTimestampMs) maxTimestampMs = header.timestampMs
  }
  const first = headers[0]!
  const last = headers.at(-1)!
  const endOffset = last.baseOffset + last.count
  // Recovery replays only the active segment, and takes a gap within an extent for lost records.
  assertInvariant(place.segment === volume.segment, 'a chunk is written to the active segment')
  assertInvariant(
    previous === undefined || previous.storedTo === first.baseOffset,
    'a chunk continues its extent',
  )
  writeChunkPrefix(target, start, {
    bytesBefore: previous?.bytes ?? 0,
    maxTimestampBefore: previous?.maxTimestampMs ?? 0,
    beginsSegment,
  })
  const envelope = { segment: place.segment, log, run: place.run, end: endOffset, sequence }
  writeEnvelope(target, start, end, envelope)
  operations.push({ type: 'put', key: volume.keys.key(envelope), value: target.bytes.subarray(start, end) })
  volume.countChunk(end - start)
  return extend(previous, place, {
    baseOffset: first.baseOffset,
    endOffset,
    bytes: end - start,
    firstTimestampMs: first.timestampMs,
    maxTimestampMs,
    checksum,
    lastSequence: sequence + headers.length - 1,
  })
}

/** A chunk with copies of `batches` that were read from storage. */
export function chunkOf(batches: readonly Batch[]): ChunkBytes {
  const end = chunkHeaderBytes + encodedBytes(batches)
  const target = encodeTarget(end)
  let position = chunkHeaderBytes
  const headers = batches.map(({ baseOffset, count, epoch, timestampMs, attributes, payload }) => {
    target.bytes.set(payload, position + batchHeaderBytes)
    position += batchHeaderBytes + payload.byteLength
    return { baseOffset, count, epoch, timestampMs, attributes, payloadBytes: payload.byteLength }
  })
  return { target, start: 0, end, headers }
}

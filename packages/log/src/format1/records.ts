import { readSafeInteger } from '@quorate/base/internal'
import type { EpochStart, Offset } from '@quorate/base'
import { LogError } from '../errors.ts'
import { decodeBatchBytes, previousChecksumAt } from '../format/batch-codec.ts'
import { crc32c } from '../format/checksum.ts'
import type { Batches } from '../format/chunk-codec.ts'
import type { KeyBounds } from '../format/keys.ts'
import { chunkError } from '../reading/batch-source.ts'

// The keys and records of format 1, which is only read. See docs/formats/log-format-1.md.

/** The byte after the log's name in a key. */
export const kind = { format: 0, hardState: 1, start: 2, epoch: 3, segment: 4, chunk: 5, end: 6 } as const

export const markKey = Uint8Array.of(0xff, 0x00)

/** Markers for logs whose remaining keys must be deleted. The log's name follows the prefix. */
export const deletions: KeyBounds = { gte: Uint8Array.of(0xff, 0x02), lt: Uint8Array.of(0xff, 0x03) }

export function deletionKey(name: string): Uint8Array {
  return Buffer.concat([deletions.gte, Buffer.from(name)])
}

/** The first key of one kind of the log `name`. */
export function keyOf(name: string, keyKind: number): Uint8Array {
  const bytes = Buffer.from(name)
  return Buffer.concat([Buffer.of(bytes.length), bytes, Buffer.of(keyKind)])
}

export function chunkKey(name: string, baseOffset: Offset): Uint8Array {
  const offset = Buffer.alloc(8)
  offset.writeBigUInt64BE(BigInt(baseOffset))
  return Buffer.concat([keyOf(name, kind.chunk), offset])
}

/** Where a log begins, and the epoch and checksum of the batch before that. */
export interface Start {
  readonly offset: Offset
  readonly epoch: number
  readonly checksum: number
}

export function decodeStart(stored: Uint8Array): Start {
  const view = checked(stored, 32, 'start')
  return { offset: readSafeInteger(view, 8), epoch: view.getUint32(24), checksum: view.getUint32(28) }
}

export function decodeEpochStart(stored: Uint8Array): EpochStart {
  const view = checked(stored, 24, 'epoch')
  return { epoch: view.getUint32(8), startOffset: readSafeInteger(view, 16) }
}

/** The end offset of a sealed segment. */
export function decodeSegmentEnd(stored: Uint8Array): Offset {
  return readSafeInteger(checked(stored, 64, 'segment'), 16)
}

export function decodeMark(stored: Uint8Array): number {
  return readSafeInteger(checked(stored, 16, 'mark'), 8)
}

/** A verified chunk. */
export interface OldChunk extends Batches {
  /** The base offset of its entry of `Log.segments`. */
  readonly group: Offset
  readonly previousChecksum: number
  readonly checksum: number
}

export const oldChunkHeaderBytes = 40

/** @param offset Names the chunk in the error. @throws LOG_CORRUPT */
export function decodeOldChunk(stored: Uint8Array, offset: Offset): OldChunk {
  if (
    stored.byteLength <= oldChunkHeaderBytes ||
    !hasChecksum(stored) ||
    stored[4] !== 0x43 ||
    stored[5] !== 1
  )
    throw chunkError(offset, 'fails its checksum')
  const { batches, checksum } = decodeBatchBytes(stored.subarray(oldChunkHeaderBytes), { trusted: true })
  const last = batches.at(-1)!
  return {
    baseOffset: batches[0]!.baseOffset,
    endOffset: last.baseOffset + last.count,
    batches,
    bytes: stored.byteLength,
    group: readSafeInteger(viewOf(stored), 8),
    previousChecksum: previousChecksumAt(stored, oldChunkHeaderBytes),
    checksum,
  }
}

/** Every value of format 1 begins with the checksum of the rest. */
export function hasChecksum(stored: Uint8Array): boolean {
  return stored.byteLength > 4 && viewOf(stored).getUint32(0) === crc32c(stored.subarray(4))
}

function checked(stored: Uint8Array, byteLength: number, record: string): DataView {
  if (stored.byteLength === byteLength && hasChecksum(stored) && stored[4] === 1) return viewOf(stored)
  throw new LogError('LOG_CORRUPT', `a stored ${record} record is corrupt or has an unknown version`, {
    record,
  })
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

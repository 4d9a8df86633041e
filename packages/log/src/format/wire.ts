import { batchHeaderBytes, encodedBytes } from '@quorate/base'
import type { Batch } from '@quorate/base'
import { headersOf } from './batch-check.ts'
import {
  decodeBatchBytes,
  encodeTarget,
  encodeTargetOf,
  writeBatchHeader,
  writeDetachedHeader,
} from './batch-codec.ts'

/**
 * Encodes contiguous batches in the format of docs/formats/log.md. The checksum chain starts at the first batch, so the result
 * is self-contained. No batches give no bytes.
 *
 * @throws LOG_BATCH_INVALID (a field out of range, or a decreasing epoch), LOG_OFFSET_OUT_OF_RANGE (a gap)
 */
export function encodeBatches(batches: readonly Batch[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(encodedBytes(batches))
  encodeBatchesInto(bytes, 0, batches)
  return bytes
}

/**
 * Like {@link encodeBatches}, but writes into an existing buffer. {@link encodedBytes} gives the required size.
 *
 * @param into - written from position `at`
 * @throws LOG_BATCH_INVALID, LOG_OFFSET_OUT_OF_RANGE (nothing written)
 */
export function encodeBatchesInto(into: Uint8Array, at: number, batches: readonly Batch[]): void {
  const headers = headersOf(batches, Number.MAX_SAFE_INTEGER)
  const target = encodeTargetOf(into)
  let position = at
  let checksum = 0
  for (let index = 0; index < headers.length; index += 1) {
    const header = headers[index]!
    into.set(batches[index]!.payload, position + batchHeaderBytes)
    checksum = writeBatchHeader(target, position, header, checksum)
    position += batchHeaderBytes + header.payloadBytes
  }
}

/**
 * Like {@link encodeBatches}, but returns alternating headers and payloads. The payloads are not copied, and must not change
 * while the pieces are in use.
 *
 * @throws LOG_BATCH_INVALID, LOG_OFFSET_OUT_OF_RANGE
 */
export function encodeBatchPieces(batches: readonly Batch[]): Uint8Array[] {
  const headers = headersOf(batches, Number.MAX_SAFE_INTEGER)
  const target = encodeTarget(headers.length * batchHeaderBytes)
  let checksum = 0
  return headers.flatMap((header, index) => {
    const { payload } = batches[index]!
    const position = index * batchHeaderBytes
    checksum = writeDetachedHeader(target, position, header, payload, checksum)
    return [target.bytes.subarray(position, position + batchHeaderBytes), payload]
  })
}

/**
 * Decodes the output of {@link encodeBatches}, and verifies checksums, lengths, order and chain.
 *
 * Payloads are views of `bytes`, not copies.
 *
 * @param options.maxBatches Maximum number of batches. @default no limit
 * @throws LOG_CORRUPT, without returning the valid batches before the corrupt one
 */
export function decodeBatches(bytes: Uint8Array, options: { readonly maxBatches?: number } = {}): Batch[] {
  return decodeBatchBytes(bytes, { maxBatches: options.maxBatches, previousChecksum: 0 }).batches
}

import { type Batch, encodedBytes, nextOffset, type Offset } from '@quorate/base'

/** The memory that a batch costs beside its payload. */
export const batchOverheadBytes = 256

/** The index of the batch that holds `offset`, or of the first one after it. */
export function batchIndex(batches: readonly Batch[], offset: Offset): number {
  let [low, high] = [0, batches.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (nextOffset(batches[middle]!) <= offset) low = middle + 1
    else high = middle
  }
  return low
}

/** The batches from the one that holds `from`, up to `maxBytes` of payload but at least one. */
export function sliceBatches(batches: readonly Batch[], from: Offset, maxBytes: number): Batch[] {
  const first = batchIndex(batches, from)
  let end = first
  for (let bytes = 0; end < batches.length; end++) {
    bytes += batches[end]!.payload.length
    if (bytes > maxBytes && end > first) break
  }
  return batches.slice(first, end)
}

/** The payload bytes of `batches`. */
export function payloadBytes(batches: readonly Batch[]): number {
  return batches.reduce((bytes, { payload }) => bytes + payload.length, 0)
}

/** `batch`, with a copy of its payload if the original is a view that would keep a much larger buffer alive. */
export function retainable(batch: Batch): Batch {
  const { payload } = batch
  return payload.buffer.byteLength > 2 * encodedBytes([batch])
    ? { ...batch, payload: unpooled(payload) }
    : batch
}

/** A copy of `parts` for keeping. A small result of `Buffer.from` or `Buffer.concat` keeps a whole slab of Node's pool alive. */
export function unpooled(...parts: readonly Uint8Array[]): Buffer {
  const copy = Buffer.allocUnsafeSlow(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    copy.set(part, at)
    at += part.length
  }
  return copy
}

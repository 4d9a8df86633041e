/** Position of a record in a log. The first record ever written has offset 0. Always below 2^53. */
export type Offset = number

/** The number of a leadership period; Raft calls it a term. Every batch carries the epoch of the leader that appended it. */
export type Epoch = number

/** Bits of {@link Batch.attributes}. Other bits are preserved. */
export const BatchAttribute = {
  /** The payload is a control record of the consensus layer, not application data. */
  control: 1,
} as const

/**
 * The unit of the log: `count` records that were appended together and are read together.
 *
 * A batch occupies the offsets `baseOffset` to `baseOffset + count - 1`. The payload is opaque to the log.
 */
export interface Batch {
  readonly baseOffset: Offset
  /** Number of records, and so of offsets, in the batch. At least 1. */
  readonly count: number
  readonly epoch: Epoch
  /** Wall-clock milliseconds since 1970 at the leader when it appended the batch. */
  readonly timestampMs: number
  /** Bit set of {@link BatchAttribute}. */
  readonly attributes: number
  readonly payload: Uint8Array
}

/** The offset after the last record of `batch`. */
export function nextOffset(batch: Pick<Batch, 'baseOffset' | 'count'>): Offset {
  return batch.baseOffset + batch.count
}

/** Bytes that the header of every batch adds to its payload. See docs/formats/log.md. */
export const batchHeaderBytes = 40

/** Bytes that `batches` take when encoded. */
export function encodedBytes(batches: readonly { readonly payload: Uint8Array }[]): number {
  return batches.reduce(addEncodedBytes, 0)
}

function addEncodedBytes(bytes: number, { payload }: { readonly payload: Uint8Array }): number {
  return bytes + batchHeaderBytes + payload.byteLength
}

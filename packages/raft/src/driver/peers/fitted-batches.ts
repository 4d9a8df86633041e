import { type Batch, batchHeaderBytes, type Epoch, type Offset } from '@quorate/base'
import type { FetchRequest, FetchResponse } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import type { RaftStatus } from '../../status.ts'
import { sessionHeaderBytes } from '../sessions/session-header.ts'

/** What a response carries of the log. */
export type Fitted = Pick<FetchResponse, 'batches' | 'batchPart'>

/** Fits the leader's batches to the size that a fetch asks for, and to the transport's frames. */
export class FittedBatches {
  readonly #options: NodeOptions
  /** The batches that are being sent in parts, so that the disk is not read for each part. The oldest comes first. */
  readonly #divided = new Map<Offset, Batch>()
  #dividedBytes = 0
  /** The epoch in which this node read them as the leader. */
  #epoch: Epoch = 0
  #oversized:
    | { readonly batch: NonNullable<RaftStatus['oversizedBatch']>; readonly seenMs: number }
    | undefined

  constructor(options: NodeOptions) {
    this.#options = options
  }

  /** See `RaftStatus.oversizedBatch`. */
  get oversized(): RaftStatus['oversizedBatch'] {
    if (this.#oversized === undefined) return undefined
    const { clock, fetchTimeoutMs } = this.#options
    return clock.now() - this.#oversized.seenMs <= 2 * fetchTimeoutMs ? this.#oversized.batch : undefined
  }

  /** The most bytes of batches in the response to `request`, unless it has only one. */
  maxBytesFor({ maxBytes = Infinity }: FetchRequest): number {
    return Math.min(maxBytes, this.#options.maxPayloadBytes, this.#options.fetchMaxBytes)
  }

  /** The batch that `request` continues, if it is in memory. */
  continued({ epoch, fetchOffset, batchPosition = 0 }: FetchRequest): readonly Batch[] | undefined {
    const batch = batchPosition > 0 && epoch === this.#epoch ? this.#divided.get(fetchOffset) : undefined
    return batch && [batch]
  }

  /**
   * @param batches - from the fetch offset on, read by the leader of the request's epoch
   * @returns `undefined` if the first batch exceeds a frame, and cannot be sent in parts
   */
  fit(request: FetchRequest, batches: readonly Batch[]): Fitted | undefined {
    const { maxPayloadBytes, transport, clock } = this.#options
    const [first] = batches
    if (first === undefined) return { batches }
    const bytes = first.payload.byteLength
    const maxBytes = Math.min(request.maxBytes ?? Infinity, maxPayloadBytes)
    const { batchPosition } = request
    if (batchPosition !== undefined && transport.carriesBatchParts === true) {
      const position = batchPosition < bytes ? batchPosition : 0
      if (position > 0 || bytes > maxBytes) return this.#part(request.epoch, first, position, maxBytes)
    }
    if (bytes <= maxPayloadBytes + sessionHeaderBytes) return { batches: leading(batches, maxBytes) }
    this.#oversized = { batch: { offset: first.baseOffset, bytes }, seenMs: clock.now() }
    return undefined
  }

  #part(epoch: Epoch, batch: Batch, position: number, maxBytes: number): Fitted {
    const { baseOffset, count, timestampMs, attributes } = batch
    const totalBytes = batch.payload.byteLength
    const payload = batch.payload.subarray(position, position + maxBytes)
    if (epoch !== this.#epoch) for (const offset of this.#divided.keys()) this.#forget(offset)
    this.#epoch = epoch
    this.#forget(baseOffset)
    if (position + maxBytes < totalBytes) this.#keep(batch)
    const cut = { baseOffset, count, epoch: batch.epoch, timestampMs, attributes, payload }
    return { batches: [], batchPart: { batch: cut, position, totalBytes } }
  }

  #keep(batch: Batch): void {
    this.#dividedBytes += batch.payload.byteLength
    for (const offset of this.#divided.keys())
      if (this.#dividedBytes > this.#options.tailCacheBytes) this.#forget(offset)
    this.#divided.set(batch.baseOffset, batch)
  }

  #forget(offset: Offset): void {
    this.#dividedBytes -= this.#divided.get(offset)?.payload.byteLength ?? 0
    this.#divided.delete(offset)
  }
}

/** The first batch, and as many more as fit `maxBytes` with their headers. The log counts only payloads. */
function leading(batches: readonly Batch[], maxBytes: number): readonly Batch[] {
  let bytes = 0
  for (let index = 0; index < batches.length; index += 1) {
    bytes += batchHeaderBytes + batches[index]!.payload.byteLength
    if (bytes > maxBytes && index > 0) return batches.slice(0, index)
  }
  return batches
}

import type { Epoch, Offset } from '@quorate/base'
import type { BatchPart, FetchRequest, FetchResponse } from '../../messages.ts'

interface Partial {
  /** The epoch of the leader that sends it. One leader has one batch at each offset. */
  readonly epoch: Epoch
  readonly baseOffset: Offset
  readonly totalBytes: number
  readonly payloads: Uint8Array[]
  bytes: number
}

/** Joins the parts of a batch that is too large for one response. The parts are kept in memory, and across changes of role. */
export class BatchAssembly {
  #partial: Partial | undefined

  /** The `batchPosition` of a fetch. Discards the parts of any other batch. */
  positionFor({ epoch, fetchOffset }: FetchRequest): number {
    const partial = this.#partial
    if (partial === undefined) return 0
    // The core may have dropped the response that completed the batch, and then gets it again with the last byte.
    if (partial.epoch === epoch && partial.baseOffset === fetchOffset)
      return Math.min(partial.bytes, partial.totalBytes - 1)
    this.#partial = undefined
    return 0
  }

  /** @returns the response for the core: with the whole batch, or without a batch. It keeps `batchPart` if that was new. */
  add({ fetchOffset }: FetchRequest, response: FetchResponse, part: BatchPart): FetchResponse {
    const { batchPart: _, ...rest } = response
    const { batch, position, totalBytes } = part
    const { baseOffset, payload } = batch
    const { epoch } = response
    const known = this.#partial
    const isSame =
      known?.epoch === epoch && known.baseOffset === baseOffset && known.totalBytes === totalBytes
    const partial = isSame ? known : { epoch, baseOffset, totalBytes, payloads: [], bytes: 0 }
    // Responses may be repeated or reordered.
    const isNew = position <= partial.bytes && position + payload.byteLength > partial.bytes
    if (isNew) {
      partial.payloads.push(payload.subarray(partial.bytes - position))
      partial.bytes = position + payload.byteLength
      this.#partial = partial
    }
    const news = isNew ? { batchPart: part } : {}
    if (partial.bytes === totalBytes)
      return { ...rest, ...news, batches: [{ ...batch, payload: Buffer.concat(partial.payloads) }] }
    // A response without batches must not commit beyond this node's log.
    return { ...rest, ...news, highWatermark: Math.min(response.highWatermark, fetchOffset) }
  }
}

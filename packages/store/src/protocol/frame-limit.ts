import { errorCode } from '@quorate/base'
import { maxPayloadBytes } from '@quorate/base/internal'
import { StoreError } from '../errors.ts'
import type { ReturnPath } from './return-path.ts'

/** The lowest frame limit to which a store fits its messages. */
export const minFrameBytes = 262_144

/** The bytes of a batch, an input, a result or a page that one frame carries. A limit below {@link minFrameBytes} counts as none. */
export function payloadBytes(maxFrameBytes: number | undefined): number {
  return (maxFrameBytes ?? 0) < minFrameBytes ? Infinity : maxPayloadBytes(maxFrameBytes)
}

/** The bytes of a message of the store: a payload, and the fields around it. */
export function messageBytes(maxFrameBytes: number | undefined): number {
  return payloadBytes(maxFrameBytes) + 4_096
}

/** The bytes of records and tags, or of imported entries, in one batch. */
export function batchBytes(limits: {
  readonly maxBatchBytes?: number | undefined
  readonly maxFrameBytes?: number | undefined
}): number {
  return Math.min(limits.maxBatchBytes ?? 1_048_576, Math.floor(payloadBytes(limits.maxFrameBytes) / 2))
}

/** The key under which the ordering of a shared log states the largest batch that fits an entry. */
export const maxAppendBytes: unique symbol = Symbol('maxAppendBytes')

/** The bytes of the largest batch that `ordering` appends. */
export function appendBytes(ordering: object): number {
  return (Reflect.get(ordering, maxAppendBytes) as number | undefined) ?? Infinity
}

/** STORE_INPUT_TOO_LARGE */
export function inputTooLarge(
  what: string,
  bytes: number,
  maxBytes: number,
  limit: string = "the transport's maxFrameBytes",
): StoreError {
  const message = `${what} has ${bytes} bytes, and ${limit} allows ${maxBytes}; nothing was executed`
  return new StoreError('STORE_INPUT_TOO_LARGE', message, { bytes })
}

/** STORE_RESULT_TOO_LARGE */
export function resultTooLarge(bytes: number, maxBytes: number): StoreError {
  const message = `the request was executed, but its response has ${bytes} bytes, and the transport's maxFrameBytes allows ${maxBytes}`
  return new StoreError('STORE_RESULT_TOO_LARGE', message, { bytes })
}

/** No retry helps a request that failed for its size. @throws STORE_INPUT_TOO_LARGE, STORE_RESULT_TOO_LARGE */
export function assertFitted(cause: unknown): void {
  const code = errorCode(cause)
  if (code === 'STORE_RESULT_TOO_LARGE') throw new StoreError(code, (cause as Error).message, {}, { cause })
  if (code === 'TRANSPORT_FRAME_TOO_LARGE')
    throw new StoreError(
      'STORE_INPUT_TOO_LARGE',
      `${(cause as Error).message}; nothing was executed`,
      {},
      { cause },
    )
}

/** The sizes to which a node fits its response to a read. */
export interface ResponseRoom {
  /** What one frame carries. */
  readonly maxBytes: number
  /** What the link carries in time; at most `maxBytes`. */
  readonly pageBytes: number
  /** Tells when there is room. */
  readonly path?: ReturnPath | undefined
}

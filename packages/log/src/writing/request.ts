import { inspect } from 'node:util'
import { batchHeaderBytes, encodedBytes } from '@quorate/base'
import type { Batch, Epoch, HardState, Offset } from '@quorate/base'
import { onlyOptions } from '@quorate/base/internal'
import { callOptions } from '../call-options.ts'
import { LogError } from '../errors.ts'
import { checkBatch, headersOf, payloadBytesOf } from '../format/batch-check.ts'
import type { BatchHeader, UnplacedHeader } from '../format/batch-check.ts'
import { copyHardState } from '../format/hard-state-codec.ts'
import type { LogChange, NewBatch, ResetOptions } from '../log.ts'

/** What a request takes of the queue. */
export interface RequestSize {
  readonly batchCount: number
  /** Headers, payloads and checkpoint. */
  readonly bytes: number
}

/** A validated request that waits to be written, without its payloads. It shares no memory with the caller. */
export type WriteRequest = RequestSize &
  (
    | {
        readonly kind: 'write'
        readonly truncateTo: Offset | undefined
        readonly headers: readonly BatchHeader[]
        readonly hardState: HardState | undefined
        readonly checkpoint: Uint8Array | undefined
      }
    /** The batches get their offsets when the request is planned. */
    | {
        readonly kind: 'append'
        readonly headers: readonly UnplacedHeader[]
        readonly expectedEndOffset: Offset | undefined
      }
    /** `deleteBefore` rounds down to a segment boundary; `setStart` is exact. */
    | { readonly kind: 'deleteBefore' | 'setStart'; readonly offset: Offset; readonly isRetention?: true }
    | {
        readonly kind: 'reset'
        readonly offset: Offset
        readonly epoch: Epoch
        readonly force: boolean
        readonly checkpoint: Uint8Array | undefined
      }
    | { readonly kind: 'replace'; readonly headers: readonly BatchHeader[] }
    /** Adds a log to a set, or removes one. */
    | { readonly kind: 'create' | 'delete' }
  )

/** The base offsets of an append; empty for any other request. */
export type WriteResult = Offset[]

/**
 * Validates everything about `change` that does not depend on the state of the log.
 *
 * @throws LOG_BATCH_INVALID, LOG_BATCH_TOO_LARGE, LOG_OFFSET_OUT_OF_RANGE, LOG_HARD_STATE_INVALID, TypeError
 */
export function writeRequest(change: LogChange, maxBatchBytes: number): WriteRequest {
  onlyOptions('write', change, callOptions.write)
  const { truncateTo, batches = [], hardState } = change
  const headers = headersOf(batches, maxBatchBytes)
  const checkpoint = copyCheckpoint(change.checkpoint, maxBatchBytes)
  return {
    kind: 'write',
    truncateTo,
    headers,
    hardState: hardState && copyHardState(hardState),
    checkpoint,
    batchCount: headers.length,
    bytes: encodedBytes(batches) + (checkpoint?.byteLength ?? 0),
  }
}

/** Changes nothing, and resolves after all earlier requests. */
export const emptyRequest = writeRequest({}, 0)

/** @throws LOG_BATCH_INVALID, LOG_BATCH_TOO_LARGE, TypeError */
export function appendRequest(
  batches: readonly NewBatch[],
  maxBatchBytes: number,
  expectedEndOffset: Offset | undefined,
): WriteRequest {
  if (expectedEndOffset !== undefined && !(Number.isSafeInteger(expectedEndOffset) && expectedEndOffset >= 0))
    throw new TypeError(
      `expectedEndOffset must be an integer of at least 0, not ${inspect(expectedEndOffset)}`,
    )
  const headers: UnplacedHeader[] = []
  let bytes = 0
  for (const { payload, count = 1, epoch, timestampMs, attributes = 0 } of batches) {
    const payloadBytes = payloadBytesOf(payload)
    const header = { baseOffset: undefined, count, epoch, timestampMs, attributes, payloadBytes }
    checkBatch(header, maxBatchBytes)
    headers.push(header)
    bytes += batchHeaderBytes + payloadBytes
  }
  return { kind: 'append', headers, expectedEndOffset, batchCount: headers.length, bytes }
}

export function startRequest(kind: 'deleteBefore' | 'setStart', offset: Offset): WriteRequest {
  return { kind, offset, batchCount: 0, bytes: 0 }
}

export function retentionRequest(offset: Offset): WriteRequest {
  return { kind: 'deleteBefore', offset, isRetention: true, batchCount: 0, bytes: 0 }
}

/** Whether a caller asked for this change, and not the log's housekeeping. */
export function isForCaller({ request }: { readonly request: WriteRequest }): boolean {
  return request.kind === 'deleteBefore' ? request.isRetention !== true : request !== emptyRequest
}

/** @throws LOG_BATCH_INVALID (not an epoch), LOG_BATCH_TOO_LARGE, TypeError */
export function resetRequest(
  offset: Offset,
  epoch: Epoch,
  options: ResetOptions | undefined,
  maxBatchBytes: number,
): WriteRequest {
  onlyOptions('reset', options, callOptions.reset)
  if (!Number.isInteger(epoch) || epoch < 0 || epoch > 0xffff_ffff) {
    const message = `reset: epoch must be an integer from 0 to 2^32-1, not ${inspect(epoch)}`
    throw new LogError('LOG_BATCH_INVALID', message, { field: 'epoch', found: epoch })
  }
  const checkpoint = copyCheckpoint(options?.checkpoint, maxBatchBytes)
  const force = options?.force === true
  return {
    kind: 'reset',
    offset,
    epoch,
    force,
    checkpoint,
    batchCount: 0,
    bytes: checkpoint?.byteLength ?? 0,
  }
}

/** @throws LOG_BATCH_INVALID, LOG_BATCH_TOO_LARGE, LOG_OFFSET_OUT_OF_RANGE (a gap) */
export function replaceRequest(batches: readonly Batch[], maxBatchBytes: number): WriteRequest {
  const headers = headersOf(batches, maxBatchBytes)
  if (headers.length === 0) return emptyRequest
  return { kind: 'replace', headers, batchCount: headers.length, bytes: encodedBytes(batches) }
}

/** Whether `request` does more than add to the end. Such a request must be the first of its log in a write. */
export function isStructural(request: WriteRequest): boolean {
  if (request.kind === 'append') return false
  return request.kind !== 'write' || request.truncateTo !== undefined
}

/** Whether planning `request` reads chunks, which requires that all earlier writes are durable. */
export function needsRead(request: WriteRequest): boolean {
  return request.kind === 'replace' || (request.kind === 'write' && request.truncateTo !== undefined)
}

function copyCheckpoint(checkpoint: unknown, maxBatchBytes: number): Uint8Array | undefined {
  if (checkpoint === undefined) return undefined
  if (!(checkpoint instanceof Uint8Array))
    throw new TypeError(
      `checkpoint must be a Uint8Array, not ${checkpoint === null ? 'null' : typeof checkpoint}`,
    )
  const bytes = checkpoint.byteLength
  if (bytes <= maxBatchBytes) return new Uint8Array(checkpoint)
  const message = `a checkpoint of ${bytes} bytes exceeds maxBatchBytes (${maxBatchBytes}): shrink it or raise the limit`
  throw new LogError('LOG_BATCH_TOO_LARGE', message, { bytes, maxBatchBytes })
}

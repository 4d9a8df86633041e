import { nextOffset } from '@quorate/base'
import type { Epoch, Offset } from '@quorate/base'
import { LogError } from '../errors.ts'
import { olderEpoch } from '../format/batch-check.ts'
import type { BatchHeader } from '../format/batch-check.ts'
import { epochAt, epochsFrom } from '../format/epochs.ts'
import { lastEpoch } from '../storage/tail.ts'
import type { Tail } from '../storage/tail.ts'
import type { WriteRequest } from './request.ts'

/** What a request leaves of a log before it appends anything. */
export interface Trimmed {
  readonly tail: Tail
  /** Where the end of the log moves back to; `undefined` if it does not. */
  readonly truncateTo: Offset | undefined
}

/**
 * Removes from the start or end of a log what `request` removes. Used on disk and in memory.
 *
 * @throws LOG_OFFSET_OUT_OF_RANGE (outside the log), LOG_BATCH_INVALID (a lower epoch)
 */
export function trim(tail: Tail, request: WriteRequest): Trimmed {
  if (request.kind === 'deleteBefore' || request.kind === 'setStart')
    return { tail: withoutPrefix(tail, request.offset), truncateTo: undefined }
  if (request.kind === 'reset') {
    const { offset, epoch, force } = request
    return {
      tail: restarted(tail, offset, epoch, force),
      truncateTo: offset < tail.endOffset ? offset : undefined,
    }
  }
  if (request.kind === 'write') {
    const { truncateTo } = request
    if (truncateTo !== undefined && truncateTo !== tail.endOffset)
      return { tail: truncated(tail, truncateTo), truncateTo }
  }
  return { tail, truncateTo: undefined }
}

/**
 * The offsets of the log that `headers` replace. The caller checks that both are batch boundaries.
 *
 * @throws LOG_OFFSET_OUT_OF_RANGE (outside the log), LOG_BATCH_INVALID (an offset would change its epoch)
 */
export function replacedRange(tail: Tail, headers: readonly BatchHeader[]): { from: Offset; to: Offset } {
  const [first, last] = [headers[0]!, headers.at(-1)!]
  const to = nextOffset(last)
  if (nextOffset(first) <= tail.startOffset) throw outside('replace the batch at', first.baseOffset, tail)
  if (to > tail.endOffset || tail.startOffset === tail.endOffset)
    throw outside('replace batches up to', to, tail)
  for (const header of headers)
    for (const offset of [Math.max(header.baseOffset, tail.startOffset), nextOffset(header) - 1]) {
      const expected = epochAt(tail.epochs, offset)
      if (header.epoch === expected) continue
      const message = `replace: offset ${offset} has epoch ${expected} and cannot be given epoch ${header.epoch}`
      throw new LogError('LOG_BATCH_INVALID', message, { offset, epoch: header.epoch, expected })
    }
  return { from: Math.max(first.baseOffset, tail.startOffset), to }
}

/** The error for an offset that must be a batch boundary. */
export function insideBatch(action: string, offset: Offset): LogError {
  return new LogError('LOG_OFFSET_OUT_OF_RANGE', `cannot ${action} ${offset}: it is inside a batch`, {
    offset,
  })
}

function truncated(tail: Tail, offset: Offset): Tail {
  if (!Number.isInteger(offset) || offset < tail.startOffset || offset > tail.endOffset)
    throw outside('truncate at', offset, tail)
  return { ...tail, endOffset: offset, epochs: tail.epochs.filter(({ startOffset }) => startOffset < offset) }
}

function withoutPrefix(tail: Tail, offset: Offset): Tail {
  if (!Number.isInteger(offset) || offset < 0 || offset > tail.endOffset)
    throw outside('delete records before', offset, tail)
  if (offset <= tail.startOffset) return tail
  return {
    ...tail,
    startOffset: offset,
    epochs: epochsFrom(tail.epochs, offset, tail.endOffset),
    startEpoch: epochAt(tail.epochs, offset - 1),
  }
}

function restarted(tail: Tail, offset: Offset, epoch: Epoch, force: boolean): Tail {
  if (!Number.isSafeInteger(offset) || offset < (force ? 0 : tail.endOffset))
    throw outside('reset to', offset, tail)
  if (!force && epoch < lastEpoch(tail)) throw olderEpoch(epoch, lastEpoch(tail))
  return { ...tail, startOffset: offset, endOffset: offset, epochs: [], startEpoch: epoch }
}

function outside(action: string, offset: Offset, { startOffset, endOffset }: Tail): LogError {
  return new LogError(
    'LOG_OFFSET_OUT_OF_RANGE',
    `cannot ${action} ${offset}: the log ranges from ${startOffset} to ${endOffset}`,
    { offset, startOffset, endOffset },
  )
}

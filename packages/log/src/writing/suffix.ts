import type { Epoch, HardState, Offset } from '@quorate/base'
import { LogError } from '../errors.ts'
import { gap, olderEpoch } from '../format/batch-check.ts'
import type { BatchHeader, UnplacedHeader } from '../format/batch-check.ts'
import { newEpochs } from '../format/epochs.ts'
import { lastEpoch } from '../storage/tail.ts'
import type { Tail } from '../storage/tail.ts'
import type { WriteRequest, WriteResult } from './request.ts'

const maxOffset = Number.MAX_SAFE_INTEGER

/** What one write puts at the end of a log: the batches of its requests, in order. Used on disk and in memory. */
export class Suffix {
  /** Its batches, without their payloads. */
  readonly headers: BatchHeader[] = []
  readonly #before: Tail
  readonly #timestampMs: number
  #endOffset: Offset
  #lastEpoch: Epoch
  #hardState: HardState | undefined
  #checkpoint: Uint8Array | undefined

  /** Begins after `before`. Batches without a time get `timestampMs`. */
  constructor(before: Tail, timestampMs: number) {
    this.#before = before
    this.#timestampMs = timestampMs
    this.#endOffset = before.endOffset
    this.#lastEpoch = lastEpoch(before)
    this.#hardState = before.hardState
    this.#checkpoint = before.checkpoint
  }

  /** The log with everything that was added. */
  get tail(): Tail {
    const before = this.#before
    const known = before.epochs.at(-1)?.epoch
    // Epochs never go back: where the last one was known already, none began.
    const begun = this.#lastEpoch === known ? [] : newEpochs(this.headers, known)
    return {
      startOffset: before.startOffset,
      endOffset: this.#endOffset,
      epochs: begun.length === 0 ? before.epochs : [...before.epochs, ...begun],
      startEpoch: before.startEpoch,
      hardState: this.#hardState,
      checkpoint: this.#checkpoint,
    }
  }

  /**
   * Adds what `request` brings, all of it or nothing.
   *
   * @throws LOG_OFFSET_OUT_OF_RANGE (a gap), LOG_CONFLICT, LOG_BATCH_INVALID (a lower epoch, or an invalid time)
   */
  add(request: WriteRequest): WriteResult {
    const { length } = this.headers
    try {
      if (request.kind === 'append') return this.#append(request.headers, request.expectedEndOffset)
      if (request.kind === 'write') this.#write(request.headers, request.hardState)
      if ('checkpoint' in request) this.#checkpoint = request.checkpoint ?? this.#checkpoint
      return []
    } catch (error) {
      this.headers.length = length
      throw error
    }
  }

  /** Throws what {@link add} would throw, and adds nothing. */
  check(request: WriteRequest): void {
    const end = { ...this.#before, endOffset: this.#endOffset, epochs: [], startEpoch: this.#lastEpoch }
    new Suffix(end, this.#timestampMs).add(request)
  }

  #append(unplaced: readonly UnplacedHeader[], expectedEndOffset: Offset | undefined): Offset[] {
    if (expectedEndOffset !== undefined && expectedEndOffset !== this.#endOffset)
      throw conflict(expectedEndOffset, this.#endOffset)
    const offsets: Offset[] = []
    let [endOffset, epochBefore] = [this.#endOffset, this.#lastEpoch]
    for (const header of unplaced) {
      const { count, epoch = epochBefore } = header
      if (epoch < epochBefore) throw olderEpoch(epoch, epochBefore)
      header.baseOffset = endOffset
      header.epoch = epoch
      header.timestampMs ??= time(this.#timestampMs)
      this.headers.push(header as BatchHeader)
      offsets.push(endOffset)
      endOffset += count
      epochBefore = epoch
    }
    this.#advance(endOffset, epochBefore)
    return offsets
  }

  #write(headers: readonly BatchHeader[], hardState: HardState | undefined): void {
    const [first] = headers
    const last = headers.at(-1)
    if (first !== undefined && last !== undefined) {
      if (first.baseOffset !== this.#endOffset) throw gap(first.baseOffset, this.#endOffset)
      if (first.epoch < this.#lastEpoch) throw olderEpoch(first.epoch, this.#lastEpoch)
      for (const header of headers) this.headers.push(header)
      this.#advance(last.baseOffset + last.count, last.epoch)
    }
    this.#hardState = hardState ?? this.#hardState
  }

  #advance(endOffset: Offset, epoch: Epoch): void {
    if (endOffset > maxOffset)
      throw new LogError('LOG_OFFSET_OUT_OF_RANGE', 'offsets must stay below 2^53', { endOffset })
    this.#endOffset = endOffset
    this.#lastEpoch = epoch
  }
}

function conflict(expectedEndOffset: Offset, endOffset: Offset): LogError {
  const message = `expected the log to end at ${expectedEndOffset}, but it ends at ${endOffset}: read it and try again`
  return new LogError('LOG_CONFLICT', message, { expectedEndOffset, endOffset })
}

function time(timestampMs: number): number {
  if (Number.isSafeInteger(timestampMs) && timestampMs >= 0) return timestampMs
  const message = `the clock must return whole milliseconds since 1970, not ${timestampMs}`
  throw new LogError('LOG_BATCH_INVALID', message, { field: 'timestampMs', found: timestampMs })
}

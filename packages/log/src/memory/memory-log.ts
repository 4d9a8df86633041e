import { encodedBytes, nextOffset } from '@quorate/base'
import type { Batch, Clock, Epoch, EpochStart, HardState, Offset } from '@quorate/base'
import { onlyOptions } from '@quorate/base/internal'
import { callOptions } from '../call-options.ts'
import type { BatchHeader } from '../format/batch-check.ts'
import { endOffsetForEpoch } from '../format/epochs.ts'
import { encodeBatches } from '../format/wire.ts'
import type {
  AppendOptions,
  EpochEnd,
  Log,
  LogChange,
  NewBatch,
  ResetOptions,
  ScrubOptions,
  ScrubProgress,
  Segment,
  TailOptions,
  TimestampOffset,
} from '../log.ts'
import { LogChanges } from '../reading/log-changes.ts'
import { checkReadable, maxBytesOf } from '../reading/selection.ts'
import { tailOf } from '../reading/tailing.ts'
import { nothingAudited } from '../recovery-report.ts'
import type { RecoveryReport } from '../recovery-report.ts'
import { closedError, failedError } from '../refusals.ts'
import { scrub } from '../scrub/scrub.ts'
import type { ScrubSource } from '../scrub/scrub.ts'
import { AbortWatch } from '../writing/abort-watch.ts'
import { QueueRoom } from '../writing/queue-room.ts'
import {
  appendRequest,
  replaceRequest,
  resetRequest,
  startRequest,
  writeRequest,
} from '../writing/request.ts'
import type { WriteRequest, WriteResult } from '../writing/request.ts'
import { Suffix } from '../writing/suffix.ts'
import { replacedRange, trim } from '../writing/trim.ts'
import type { Trimmed } from '../writing/trim.ts'
import type { MemoryStorage } from './storage.ts'

/** Which unsynced writes survive a crash. */
export interface CrashOptions {
  /** The number of unacknowledged writes, oldest first, that survive the crash. @default 0 */
  readonly keepUnsynced?: number
  /** The write after those reached the disk in part; reopening finds it torn and drops it. @default false */
  readonly tornTail?: boolean
}

/** An in-memory log with fault injection. */
export interface MemoryLog extends Log {
  /** Pass it to `openMemoryLog` to reopen the log after `close` or `crash`. */
  readonly storage: MemoryStorage
  /** Writes that wait for a sync. */
  readonly unsyncedWrites: number
  /** Makes every waiting write durable, in order, and settles it. */
  sync(): void
  /**
   * Simulates a crash. Synced writes stay in {@link storage}, and `options` selects which others do. Pending writes reject with
   * LOG_FAILED, and the log is closed.
   */
  crash(options?: CrashOptions): void
  /**
   * The next non-empty sync fails with `error`, and the log closes for writing. With `persisted` the writes are stored
   * regardless, to test an unknown outcome.
   */
  failNextWrite(error: Error, options?: { readonly persisted?: boolean }): void
  /** Corrupts the batch that holds `offset`. Reads of it throw LOG_CORRUPT, and opening throws LOG_DAMAGED if it is the last. */
  corrupt(offset: Offset): void
}

/** Dependencies of a {@link MemoryLog}. */
export interface MemoryLogParts {
  readonly storage: MemoryStorage
  readonly limits: { readonly maxBatchBytes: number; readonly maxQueueBytes: number }
  readonly clock: Pick<Clock, 'wallTime'>
  /** Calls back when unsynced writes should be synced; absent where only `sync()` does it. */
  readonly scheduleSync: ((sync: () => void) => void) | undefined
}

interface Unsynced {
  readonly request: WriteRequest
  /** The payloads of its batches, which the log owns. */
  readonly payloads: readonly Uint8Array[]
  readonly resolve: (result: WriteResult) => void
  readonly reject: (reason: unknown) => void
  readonly signal: AbortSignal | undefined
}

interface PlannedFailure {
  readonly error: Error
  readonly persisted: boolean
}

/** Shares checks, placement and selection with the log on disk; only the disk is another. Made by `openMemoryLog`. */
export class InMemoryLog implements MemoryLog {
  readonly storage: MemoryStorage
  readonly #parts: MemoryLogParts
  readonly #room: QueueRoom
  readonly #changes = new LogChanges()
  readonly #unsynced = new Set<Unsynced>()
  readonly #aborts = new AbortWatch<Unsynced>((write, reason) => {
    this.#unsynced.delete(write)
    this.#room.leave(write.request.bytes)
    write.reject(reason)
  })
  #plannedFailure: PlannedFailure | undefined
  #failure: Error | undefined
  #closed = false

  constructor(parts: MemoryLogParts) {
    this.#parts = parts
    this.storage = parts.storage
    this.#room = new QueueRoom(parts.limits.maxQueueBytes)
  }

  get startOffset(): Offset {
    return this.storage.tail.startOffset
  }

  get endOffset(): Offset {
    return this.storage.tail.endOffset
  }

  get epochs(): readonly EpochStart[] {
    return this.storage.tail.epochs
  }

  get abstentionWrite(): MemoryLog['write'] {
    return unwrappedWrite
  }

  get hardState(): HardState | undefined {
    return this.storage.tail.hardState
  }

  get checkpoint(): Uint8Array | undefined {
    return this.storage.tail.checkpoint
  }

  get recovery(): RecoveryReport {
    return nothingAudited
  }

  get unsyncedWrites(): number {
    return this.#unsynced.size
  }

  async write(write: LogChange): Promise<void> {
    const { batches = [], givesPayloads = false } = write
    const request = writeRequest(write, this.#parts.limits.maxBatchBytes)
    await this.#request(request, givesPayloads ? batches.map(({ payload }) => payload) : copies(batches))
  }

  append(batches: readonly NewBatch[], options?: AppendOptions): Promise<Offset[]> {
    return new Promise((resolve, reject) => {
      onlyOptions('append', options, callOptions.append)
      const request = appendRequest(batches, this.#parts.limits.maxBatchBytes, options?.expectedEndOffset)
      this.#submit({ request, payloads: copies(batches), resolve, reject, signal: options?.signal })
    })
  }

  truncate(offset: Offset): Promise<void> {
    return this.write({ truncateTo: offset })
  }

  get segments(): readonly Segment[] {
    return this.storage.segments()
  }

  async deleteBefore(offset: Offset): Promise<Offset> {
    await this.#request(startRequest('deleteBefore', offset))
    return this.startOffset
  }

  async setStartOffset(offset: Offset): Promise<void> {
    await this.#request(startRequest('setStart', offset))
  }

  async reset(offset: Offset, epoch: Epoch, options?: ResetOptions): Promise<void> {
    await this.#request(resetRequest(offset, epoch, options, this.#parts.limits.maxBatchBytes))
  }

  async replace(batches: readonly Batch[]): Promise<void> {
    await this.#request(replaceRequest(batches, this.#parts.limits.maxBatchBytes), copies(batches))
  }

  async compact(options?: { readonly everything?: boolean }): Promise<void> {
    onlyOptions('compact', options, callOptions.compact)
    if (this.#closed) throw closedError()
  }

  endOffsetForEpoch(epoch: Epoch): EpochEnd | undefined {
    return endOffsetForEpoch(this.epochs, this.endOffset, epoch)
  }

  async offsetForTimestamp(timestampMs: number): Promise<TimestampOffset | undefined> {
    if (this.#closed) throw closedError()
    return this.storage.findTimestamp(timestampMs)
  }

  async read(from: Offset, options?: { readonly maxBytes?: number }): Promise<readonly Batch[]> {
    if (this.#closed) throw closedError()
    const maxBytes = maxBytesOf(options)
    checkReadable(this.storage.tail, from)
    if (from === this.endOffset) return []
    return this.storage.read(from, maxBytes)
  }

  tail(options?: TailOptions): AsyncIterable<Batch> {
    return tailOf(this, this.#changes, options)
  }

  scrub(options?: ScrubOptions): AsyncIterable<ScrubProgress> {
    return scrub(scrubbed(this), options)
  }

  sync(): void {
    if (this.#unsynced.size === 0) return
    const failure = this.#plannedFailure
    const timestampMs = this.#parts.clock.wallTime()
    const writes = this.#takeAll()
    if (failure !== undefined) {
      if (failure.persisted) for (const write of writes) this.#applyIfValid(write, timestampMs)
      this.#fail(writes, failure.error)
      return
    }
    for (const write of writes) {
      this.#room.leave(write.request.bytes)
      try {
        write.resolve(this.#apply(write, timestampMs))
      } catch (error) {
        write.reject(error)
      }
    }
  }

  crash(options: CrashOptions = {}): void {
    onlyOptions('crash', options, ['keepUnsynced', 'tornTail'])
    if (this.#closed) return
    const writes = this.#takeAll()
    const keep = Math.min(options.keepUnsynced ?? 0, writes.length)
    this.#closed = true
    const timestampMs = this.#parts.clock.wallTime()
    for (const write of writes.slice(0, keep)) this.#applyIfValid(write, timestampMs)
    const torn = writes[keep]
    if (torn !== undefined && options.tornTail === true) this.#tear(torn, timestampMs)
    this.#fail(writes, new Error('the process crashed'))
    this.storage.release()
  }

  failNextWrite(error: Error, options: { readonly persisted?: boolean } = {}): void {
    onlyOptions('failNextWrite', options, ['persisted'])
    this.#plannedFailure = { error, persisted: options.persisted ?? false }
  }

  corrupt(offset: Offset): void {
    this.storage.corrupt(offset)
  }

  close(): Promise<void> {
    if (!this.#closed) {
      this.sync()
      this.#closed = true
      this.#changes.closed()
      this.storage.release()
    }
    return Promise.resolve()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #request(request: WriteRequest, payloads: readonly Uint8Array[] = []): Promise<WriteResult> {
    return new Promise((resolve, reject) => {
      this.#submit({ request, payloads, resolve, reject, signal: undefined })
    })
  }

  #submit(write: Unsynced): void {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#closed) throw closedError()
    write.signal?.throwIfAborted()
    this.#room.enter(write.request.bytes)
    this.#unsynced.add(write)
    if (this.#unsynced.size === 1) this.#parts.scheduleSync?.(() => this.sync())
    if (write.signal !== undefined) this.#aborts.add(write, write.signal)
  }

  /** Takes every waiting write. They can no longer be aborted. */
  #takeAll(): readonly Unsynced[] {
    const writes = [...this.#unsynced]
    this.#unsynced.clear()
    for (const write of writes) if (write.signal !== undefined) this.#aborts.delete(write, write.signal)
    return writes
  }

  #fail(writes: readonly Unsynced[], cause: Error): void {
    this.#failure = failedError(cause)
    this.#changes.failed(this.#failure)
    for (const { reject } of writes) reject(this.#failure)
  }

  /** @throws what the caller of the write got wrong; nothing is applied then */
  #apply(write: Unsynced, timestampMs: number): WriteResult {
    const { request, payloads } = write
    if (request.kind === 'replace') {
      const { from, to } = replacedRange(this.storage.tail, request.headers)
      for (const offset of [from, to]) this.storage.checkBoundary(offset, 'replace batches at')
      this.storage.replace(from, to, batchesOf(request, payloads))
      return []
    }
    const { trimmed, suffix, result } = this.#place(request, timestampMs)
    this.storage.apply(trimmed.truncateTo, batchesOf(suffix, payloads), suffix.tail)
    this.#changes.written(trimmed.truncateTo)
    return result
  }

  #applyIfValid(write: Unsynced, timestampMs: number): void {
    try {
      this.#apply(write, timestampMs)
    } catch {
      // The process has died, so there is no caller to reject.
    }
  }

  /** Every batch is a segment of its own as far as dropping goes. */
  #bounded(request: WriteRequest): WriteRequest {
    if (request.kind !== 'deleteBefore') return request
    if (!Number.isInteger(request.offset) || request.offset < 0) return request
    return { ...request, offset: this.storage.boundaryBefore(request.offset) }
  }

  #place(
    request: WriteRequest,
    timestampMs: number,
  ): { trimmed: Trimmed; suffix: Suffix; result: WriteResult } {
    const trimmed = trim(this.storage.tail, this.#bounded(request))
    if (request.kind === 'write' && trimmed.truncateTo !== undefined)
      this.storage.checkBoundary(trimmed.truncateTo, 'truncate at')
    const suffix = new Suffix(trimmed.tail, timestampMs)
    return { trimmed, suffix, result: suffix.add(request) }
  }

  #tear({ request, payloads }: Unsynced, timestampMs: number): void {
    try {
      const batches = batchesOf(this.#place(request, timestampMs).suffix, payloads)
      if (batches.length > 0) this.storage.tear(encodeBatches(batches).subarray(0, -1))
    } catch {
      // A write that would have been refused never got to the disk.
    }
  }
}

/** What callers passed is theirs again when the call returns. */
function copies(batches: readonly { readonly payload: Uint8Array }[]): Uint8Array[] {
  return batches.map(({ payload }) => new Uint8Array(payload))
}

function batchesOf(
  { headers }: { readonly headers: readonly BatchHeader[] },
  payloads: readonly Uint8Array[],
): Batch[] {
  return headers.map(({ baseOffset, count, epoch, timestampMs, attributes }, index) => {
    const payload = payloads[index]!
    return { baseOffset, count, epoch, timestampMs, attributes, payload }
  })
}

/** The batches of `log`, as a scrub reads them. The storage has no chain of checksums, only whole batches. */
function scrubbed(log: MemoryLog): ScrubSource {
  return {
    log,
    async verify(from, maxBytes) {
      const batches = await log.read(Math.max(from, log.startOffset), { maxBytes })
      const last = batches.at(-1)
      return { offset: last === undefined ? log.endOffset : nextOffset(last), bytes: encodedBytes(batches) }
    },
  }
}

// oxlint-disable-next-line typescript/unbound-method -- only compared
const unwrappedWrite: MemoryLog['write'] = InMemoryLog.prototype.write

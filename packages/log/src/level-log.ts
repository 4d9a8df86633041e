import type { Batch, Clock, Epoch, EpochStart, HardState, Offset } from '@quorate/base'
import { onlyOptions } from '@quorate/base/internal'
import { callOptions } from './call-options.ts'
import { LogError } from './errors.ts'
import { endOffsetForEpoch } from './format/epochs.ts'
import { retentionOffset } from './housekeeping/retention.ts'
import type { RetentionLimits } from './housekeeping/retention.ts'
import type * as api from './log.ts'
import type { Metrics } from './metrics.ts'
import { readBatches } from './reading/batch-source.ts'
import type { BatchSource } from './reading/batch-source.ts'
import { LogChanges } from './reading/log-changes.ts'
import { checkReadable, maxBytesOf } from './reading/selection.ts'
import { SharedReads } from './reading/shared-reads.ts'
import { tailOf } from './reading/tailing.ts'
import type { RecoveryReport } from './recovery-report.ts'
import { closedError, readOnlyError } from './refusals.ts'
import { scrub } from './scrub/scrub.ts'
import { emptyState } from './storage/log-state.ts'
import type { LogState } from './storage/log-state.ts'
import { SegmentMeter } from './storage/segment-meter.ts'
import type { LogObserver, StoredLog } from './volume/stored-log.ts'
import type { ChunkLimits } from './writing/chunk-plan.ts'
import { newEntry } from './writing/entry.ts'
import type { WriteTarget } from './writing/entry.ts'
import type { GroupWriter } from './writing/group-writer.ts'
import * as requests from './writing/request.ts'
import type { Engine } from './engine.ts'

/** The limits of one log. */
export interface LogLimits extends ChunkLimits, RetentionLimits {
  readonly maxBatchBytes: number
}

/** Dependencies of a {@link LevelLog}. */
export interface LevelLogParts {
  readonly stored: StoredLog
  readonly source: BatchSource
  /** Without it, the log is read-only. */
  readonly engine: Engine | undefined
  readonly recovery: RecoveryReport
  readonly limits: LogLimits
  readonly clock: Clock
  readonly metrics?: Metrics | undefined
  /** Verifies LevelDB's tables, if they are the log's own, and yields the size of each. */
  readonly verifyTables?: (() => AsyncIterable<number>) | undefined
  /** Follows the chunks that another opener has moved. */
  readonly catchUp?: (() => Promise<void>) | undefined
  /** Called once, when the log is closed and has nothing in flight. */
  readonly release: () => Promise<void>
}

/** An open log in an abstract-level database. Made by `openLog` and by a log set. */
export class LevelLog implements api.Log, WriteTarget, LogObserver {
  readonly stored: StoredLog
  readonly limits: LogLimits
  failure: Error | undefined
  readonly #parts: LevelLogParts
  readonly #changes = new LogChanges()
  #tailReads: SharedReads | undefined
  readonly #failed = Promise.withResolvers<Error>()
  readonly #meter: SegmentMeter | undefined
  /** The end of the log when retention last ran, and since when it has been there, on the monotonic clock. */
  #idle: { readonly endOffset: Offset; readonly sinceMs: number }
  #closing: Promise<void> | undefined

  constructor(parts: LevelLogParts) {
    this.#parts = parts
    this.stored = parts.stored
    this.limits = parts.limits
    this.#idle = { endOffset: this.endOffset, sinceMs: parts.clock.now() }
    this.#meter = parts.metrics && new SegmentMeter(parts.metrics)
    this.#meter?.show(this.stored.state)
    this.stored.observers.add(this)
    if (parts.engine?.writer.failure !== undefined) this.failed(parts.engine.writer.failure)
  }

  get startOffset(): Offset {
    return this.stored.state.tail.startOffset
  }

  get endOffset(): Offset {
    return this.stored.state.tail.endOffset
  }

  get epochs(): readonly EpochStart[] {
    return this.stored.state.tail.epochs
  }

  get abstentionWrite(): api.Log['write'] {
    return unwrappedWrite
  }

  get hardState(): HardState | undefined {
    return this.stored.state.tail.hardState
  }

  get checkpoint(): Uint8Array | undefined {
    return this.stored.state.tail.checkpoint
  }

  get recovery(): RecoveryReport {
    return this.#parts.recovery
  }

  get segments(): readonly api.Segment[] {
    return this.#parts.source.segments(this.stored.state)
  }

  async write(change: api.LogChange): Promise<void> {
    await this.#submit(requests.writeRequest(change, this.limits.maxBatchBytes), change.batches)
  }

  append(batches: readonly api.NewBatch[], options?: api.AppendOptions): Promise<Offset[]> {
    return new Promise((resolve, reject) => {
      onlyOptions('append', options, callOptions.append)
      const request = requests.appendRequest(batches, this.limits.maxBatchBytes, options?.expectedEndOffset)
      const entry = newEntry(this, request, batches, resolve, reject)
      entry.signal = options?.signal
      this.writer().submit(entry)
    })
  }

  truncate(offset: Offset): Promise<void> {
    return this.write({ truncateTo: offset })
  }

  async deleteBefore(offset: Offset): Promise<Offset> {
    await this.#submit(requests.startRequest('deleteBefore', offset))
    return this.startOffset
  }

  async setStartOffset(offset: Offset): Promise<void> {
    await this.#submit(requests.startRequest('setStart', offset))
  }

  async reset(offset: Offset, epoch: Epoch, options?: api.ResetOptions): Promise<void> {
    await this.#submit(requests.resetRequest(offset, epoch, options, this.limits.maxBatchBytes))
  }

  async replace(batches: readonly Batch[]): Promise<void> {
    await this.#submit(requests.replaceRequest(batches, this.limits.maxBatchBytes), batches)
  }

  endOffsetForEpoch(epoch: Epoch): api.EpochEnd | undefined {
    return endOffsetForEpoch(this.epochs, this.endOffset, epoch)
  }

  offsetForTimestamp(timestampMs: number): Promise<api.TimestampOffset | undefined> {
    return this.#consistently((state) => this.#parts.source.findTimestamp(state, timestampMs))
  }

  read(from: Offset, options?: { readonly maxBytes?: number }): Promise<readonly Batch[]> {
    return this.#consistently(async (state) => {
      const maxBytes = maxBytesOf(options)
      checkReadable(state.tail, from)
      if (from === state.tail.endOffset) return []
      const unknownFrom = this.failure === undefined ? Infinity : this.stored.truncatingTo
      if (from >= unknownFrom) {
        const message = `truncating at ${unknownFrom} failed: reopen the log to read from there`
        throw new LogError('LOG_FAILED', message)
      }
      const endOffset = Math.min(state.tail.endOffset, unknownFrom)
      return readBatches(this.#parts.source, state, { from, endOffset, maxBytes })
    })
  }

  tail(options?: api.TailOptions): AsyncIterable<Batch> {
    this.#tailReads ??= new SharedReads((from, maxBytes) => this.read(from, { maxBytes }))
    return tailOf(this, this.#changes, options, this.#tailReads.read)
  }

  scrub(options?: api.ScrubOptions): AsyncIterable<api.ScrubProgress> {
    const { source, verifyTables, metrics } = this.#parts
    const verify = (from: Offset, maxBytes: number): Promise<{ offset: Offset; bytes: number }> =>
      this.#consistently(async (state) => {
        const { startOffset, endOffset } = state.tail
        let [offset, bytes] = [Math.min(Math.max(from, startOffset), endOffset), 0]
        while (bytes < maxBytes && offset < endOffset)
          for (const chunk of await source.chunks(state, offset, maxBytes - bytes)) {
            offset = chunk.endOffset
            if ((bytes += chunk.bytes) >= maxBytes) break
          }
        return { offset, bytes }
      })
    return scrub({ log: this, tables: verifyTables, verify }, options, metrics)
  }

  async compact(options?: { readonly everything?: boolean }): Promise<void> {
    onlyOptions('compact', options, callOptions.compact)
    if (this.#closing !== undefined) throw closedError()
    await this.#parts.engine?.compact(options?.everything === true)
    // Closing ends a pass early.
    if (options?.everything === true && this.#closing !== undefined) throw closedError()
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async enforceRetention(): Promise<void> {
    const { limits, endOffset } = this
    const { clock } = this.#parts
    if (limits.retentionBytes === undefined && limits.retentionMs === undefined) return
    if (endOffset !== this.#idle.endOffset) this.#idle = { endOffset, sinceMs: clock.now() }
    const offset = retentionOffset(this.segments, limits, clock.wallTime(), clock.now() - this.#idle.sinceMs)
    if (offset !== undefined) await this.#submit(requests.retentionRequest(offset))
  }

  written(before: LogState, truncateTo: Offset | undefined): void {
    const { state } = this.stored
    this.#tailReads?.invalidate()
    this.#changes.written(truncateTo)
    this.#meter?.show(state)
    if (state.active?.group !== before.active?.group && state.tail.endOffset > before.tail.endOffset)
      this.enforceRetention().catch((error: unknown) => this.#parts.engine?.report(error))
  }

  failed(failure: Error): void {
    this.failure ??= failure
    this.#changes.failed(failure)
    this.#failed.resolve(failure)
  }

  whenFailed(): Promise<Error> {
    return this.#failed.promise
  }

  /** The writer, if the log accepts writes. @throws LOG_FAILED, LOG_CLOSED, LOG_READ_ONLY */
  writer(): GroupWriter {
    const { engine, recovery } = this.#parts
    if (this.failure !== undefined) throw this.failure
    if (this.#closing !== undefined) throw closedError()
    if (engine === undefined) throw readOnlyError(recovery)
    return engine.writer
  }

  #submit(request: requests.WriteRequest, batches?: readonly Batch[]): Promise<requests.WriteResult> {
    return new Promise((resolve, reject) => {
      this.writer().submit(newEntry(this, request, batches, resolve, reject))
    })
  }

  async #close(): Promise<void> {
    this.#changes.closed()
    // Settles after all earlier requests. Their callers get any failure.
    await this.#submit(requests.emptyRequest).catch(() => {})
    this.stored.observers.delete(this)
    this.#meter?.show(emptyState)
    await this.#parts.release()
  }

  /** Reads, and reads again if anything but an append changed the log meanwhile. */
  async #consistently<Result>(read: (state: LogState) => Promise<Result>): Promise<Result> {
    for (;;) {
      if (this.#closing !== undefined) throw closedError()
      const { revision, state } = this.stored
      try {
        const result = await read(state)
        // A new start keeps the run. It changes no batch that was read, and may happen with every write.
        if (this.stored.revision === revision || this.stored.state.run === state.run) return result
      } catch (error) {
        if (error instanceof LogError && error.code === 'LOG_CORRUPT') await this.#parts.catchUp?.()
        if (this.stored.revision === revision) throw error
      }
    }
  }
}

// oxlint-disable-next-line typescript/unbound-method -- only compared
const unwrappedWrite: api.Log['write'] = LevelLog.prototype.write

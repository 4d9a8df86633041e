import { type Batch, type EpochStart, nextOffset, type Offset } from '@quorate/base'
import { LogError } from '@quorate/log'
import { Serial } from '../../../serial.ts'
import { retainable, unpooled } from '../batch-list.ts'
import type { PartitionLog, PartitionWrite } from '../partition-log.ts'
import { toBytes } from './byte-string.ts'
import { type Change, Kind, offsetForSize, type Segment } from './log-state.ts'
import { canJoinReplacements, replacedSegments } from './rewrite-plan.ts'
import type { StoredLog } from './stored-log.ts'
import type { Tuning } from './tuning.ts'

/** What an open log needs from its storage. */
export interface LogHost {
  readonly tuning: Tuning
  readonly throwIfClosed: () => void
  /** Makes a change durable and applies it. */
  readonly commit: (log: StoredLog, change: Change) => Promise<void>
  /** Writes the log's replacements to its segments. */
  readonly settle: (log: StoredLog) => Promise<void>
  /** @throws LOG_DISK_FULL unless a copy of the segments fits beyond the reserve */
  readonly admitCopy: (log: StoredLog, segments: readonly Segment[]) => Promise<void>
  readonly onClose: (log: StoredLog) => void
}

/** An open log of the file storage. It validates each change, because the journal replays whatever it was given. */
export class FileLog implements PartitionLog {
  readonly #log: StoredLog
  readonly #host: LogHost
  readonly #changes = new Serial()
  #closed: Promise<void> | undefined

  constructor(log: StoredLog, host: LogHost) {
    this.#log = log
    this.#host = host
  }

  get startOffset(): Offset {
    return this.#log.state.startOffset
  }

  get endOffset(): Offset {
    return this.#log.state.endOffset
  }

  get epochs(): readonly EpochStart[] {
    return this.#log.state.epochs
  }

  get sizeBytes(): number {
    return this.#log.sizeBytes
  }

  get checkpoint(): Uint8Array | undefined {
    const bytes = toBytes(this.#log.state.checkpoint)
    return bytes && unpooled(bytes)
  }

  write({ truncateTo, batches = [], checkpoint, usesReserve }: PartitionWrite): Promise<void> {
    const copy = checkpoint && unpooled(checkpoint)
    return this.#change(async () => {
      const offset = truncateTo === this.endOffset ? undefined : truncateTo
      if (offset !== undefined) await this.#prepareTruncation(offset)
      const end = offset ?? this.endOffset
      checkBatches(batches, end, this.epochs.findLast(({ startOffset }) => startOffset < end)?.epoch ?? 0)
      await this.#commit({ kind: Kind.write, offset, batches, checkpoint: copy, usesReserve })
    })
  }

  setStartOffset(offset: Offset): Promise<void> {
    return this.#change(async () => {
      if (!Number.isSafeInteger(offset) || offset > this.endOffset)
        throw this.#outOfRange(offset, 'is not in')
      const kind = offset === this.endOffset ? Kind.reset : Kind.start
      if (offset > this.startOffset) await this.#commit({ kind, offset, batches: [] })
    })
  }

  /** Without a checkpoint, the last one stays. */
  reset(offset: Offset, checkpoint?: Uint8Array): Promise<void> {
    const copy = checkpoint && unpooled(checkpoint)
    return this.#change(async () => {
      if (!Number.isSafeInteger(offset) || offset < 0) throw this.#outOfRange(offset, 'cannot start')
      await this.#commit({ kind: Kind.reset, offset, batches: [], checkpoint: copy })
    })
  }

  replace(batches: readonly Batch[]): Promise<void> {
    return this.#change(async () => {
      if (batches.length === 0) return
      const { baseOffset } = batches[0]!
      checkBatches(batches, baseOffset, 0)
      if (baseOffset > this.startOffset) await this.#checkBoundary(baseOffset)
      await this.#checkBoundary(nextOffset(batches.at(-1)!))
      const epochAt = (offset: Offset): number | undefined =>
        this.epochs.findLast(({ startOffset }) => startOffset <= Math.max(offset, this.startOffset))?.epoch
      const live = batches.filter((batch) => nextOffset(batch) > this.startOffset)
      if (
        live.some(
          (one) => epochAt(one.baseOffset) !== one.epoch || epochAt(nextOffset(one) - 1) !== one.epoch,
        )
      )
        throw new LogError('LOG_BATCH_INVALID', 'a replacement must keep the epoch of every offset')
      if (live.length === 0) return
      if (!canJoinReplacements(this.#log.state, live, this.#host.tuning)) await this.#settle()
      const { state } = this.#log
      const replacements = [...state.replacements, ...live].toSorted(
        (one, other) => one.baseOffset - other.baseOffset,
      )
      await this.#host.admitCopy(this.#log, replacedSegments({ ...state, replacements }, this.#host.tuning))
      await this.#commit({ kind: Kind.replace, batches: live.map(retainable) })
    })
  }

  async read(from: Offset, maxBytes: number): Promise<readonly Batch[]> {
    this.#throwIfUnusable()
    return this.#log.reader.read(from, maxBytes)
  }

  async offsetForTimestamp(timestampMs: number): Promise<Offset | undefined> {
    this.#throwIfUnusable()
    return this.#log.offsetForTimestamp(timestampMs)
  }

  offsetForSize(bytes: number): Offset {
    return offsetForSize(this.#log.state, this.sizeBytes, bytes)
  }

  close(): Promise<void> {
    return (this.#closed ??= this.#changes.idle().then(() => this.#host.onClose(this.#log)))
  }

  async #change(task: () => Promise<void>): Promise<void> {
    this.#throwIfUnusable()
    return this.#changes.run(task)
  }

  #commit(change: Omit<Change, 'id'>): Promise<void> {
    return this.#host.commit(this.#log, { id: this.#log.state.id, ...change })
  }

  async #settle(): Promise<void> {
    await this.#host.settle(this.#log)
    this.#log.throwIfDamaged()
  }

  async #prepareTruncation(offset: Offset): Promise<void> {
    if (offset !== this.startOffset) await this.#checkBoundary(offset)
    // A boundary between replacements need not be one in the segments.
    const last = this.#log.state.replacements.at(-1)
    if (last !== undefined && offset < nextOffset(last)) await this.#settle()
  }

  async #checkBoundary(offset: Offset): Promise<void> {
    const [batch] = await this.#log.reader.read(offset, 0)
    if ((batch?.baseOffset ?? this.endOffset) !== offset)
      throw this.#outOfRange(offset, 'is inside a batch of')
  }

  #outOfRange(offset: Offset, relation: string): LogError {
    const { name, startOffset, endOffset } = this.#log.state
    const message = `offset ${offset} ${relation} log ${name}, which has the range [${startOffset}, ${endOffset}]`
    return new LogError('LOG_OFFSET_OUT_OF_RANGE', message, { offset, startOffset, endOffset })
  }

  #throwIfUnusable(): void {
    if (this.#closed !== undefined) throw new LogError('LOG_CLOSED', `log ${this.#log.state.name} is closed`)
    this.#host.throwIfClosed()
    this.#log.throwIfDamaged()
  }
}

function checkBatches(batches: readonly Batch[], offset: Offset, epoch: number): void {
  for (const batch of batches) {
    const { baseOffset, count, timestampMs } = batch
    if (baseOffset !== offset || batch.epoch < epoch) {
      const message = `a batch at offset ${baseOffset} in epoch ${batch.epoch} cannot follow offset ${offset} in epoch ${epoch}`
      throw new LogError('LOG_BATCH_INVALID', message, { baseOffset, offset })
    }
    offset += count
    epoch = batch.epoch
    if (
      count < 1 ||
      !Number.isSafeInteger(offset) ||
      !Number.isSafeInteger(epoch) ||
      !Number.isSafeInteger(timestampMs)
    )
      throw new LogError(
        'LOG_BATCH_INVALID',
        `the batch at offset ${baseOffset} has an invalid count, epoch or time`,
      )
  }
}

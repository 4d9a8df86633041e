import { type Batch, type EpochStart, errorCode, nextOffset, type Offset, Turn } from '@quorate/base'
import { type BatchHeader, readBatchHeader } from '@quorate/kafka-protocol'
import {
  type CleanerState,
  decodeCheckpoint,
  encodeCheckpoint,
  neverCleaned,
} from '../partition/checkpoint.ts'
import { isDamage } from '../errors.ts'
import { type ProducerEntry, ProducerStates } from '../partition/producer-states.ts'
import { batchOverheadBytes, payloadBytes } from '../storage/batch-list.ts'
import type { PartitionLog, PartitionStorage } from '../storage/partition-log.ts'

/** What the logs of one broker share. */
export interface LogContext {
  readonly storage: PartitionStorage
  readonly wallTime: () => number
  /** Counts bytes that begin to wait for the disk, or (negative) have stopped waiting. */
  readonly buffer: (bytes: number) => void
  /** Records were written. */
  readonly onWritten: () => void
  /** A change wrote nothing because the disk is full. */
  readonly onDiskFull: () => void
  /** The storage has failed as a whole. The log takes no more changes. */
  readonly onFailure: (name: string, error: unknown) => void
}

/** How a log tells its replica what has happened. */
export interface LogListener {
  /** A change has ended. */
  readonly onChange: () => void
  /** The log has lost data, and takes no more changes. Called at most once. */
  readonly onDamage: (error: unknown) => void
}

/** Bounds what must be replayed after a crash. */
const checkpointEveryBytes = 16 * 1024 * 1024
/** The bytes of checkpoint that an interval with any change pays for. */
const checkpointBytesPerInterval = 4 * 1024
const sizeCheckBytes = 512 * 1024
const scanBytes = 256 * 1024

/** Resolves after all promise jobs of the current event, so that the work they cause can be batched. */
export function endOfTurn(): Promise<void> {
  return new Promise((resolve) => new Turn(resolve).touch())
}

/**
 * A replica's log and the state that is derived from it. Changes run one at a time, and the appends that arrive meanwhile share
 * the next write. A change resolves with whether it succeeded. The stored log is created at the first change.
 */
export class ReplicaLog {
  producers = new ProducerStates()
  highWatermark: Offset = 0
  cleaner: CleanerState = neverCleaned
  /** The offset of the next append. */
  nextOffset: Offset = 0
  /** The end of what is durable. Nothing above it is served, to followers either. */
  endOffset: Offset = 0
  /** Counts the failed writes, each of which discarded the appends above `endOffset`. */
  rollbacks = 0
  /** Counts the changes that removed records, other than compaction. */
  removals = 0
  /** Every replica of the partition has the records below this offset. Tracked for compacted topics only, and not stored. */
  replicatedOffset: Offset = 0
  /** The memory that the last read cost for each byte of payload. It starts at the cost of the smallest batches. */
  memoryPerByte = 5
  /** Whether the storage has the log, even if it did not open. */
  exists = false
  readonly #name: string
  readonly #context: LogContext
  readonly #listener: LogListener
  #stored: PartitionLog | undefined
  #pending: Batch[] = []
  #queue: Promise<boolean> | undefined
  #isClosed = false
  #closing: Promise<void> | undefined
  #saved = { offset: 0, highWatermark: 0, cleaner: neverCleaned }
  #unsavedBytes = 0
  /** The size after the last {@link ReplicaLog.limitSize} that looked at the log. */
  #limitedAtBytes = 0
  /** What a periodic checkpoint may cost: the appended bytes and an allowance for each interval since the last one. */
  #checkpointCredit = 0

  constructor(name: string, context: LogContext, listener: LogListener) {
    this.#name = name
    this.#context = context
    this.#listener = listener
  }

  /** For lookups; `undefined` until the first change. */
  get stored(): Pick<PartitionLog, 'offsetForSize' | 'sizeBytes'> | undefined {
    return this.#stored
  }

  get startOffset(): Offset {
    return this.#stored?.startOffset ?? 0
  }

  get epochs(): readonly EpochStart[] {
    return this.#stored?.epochs ?? []
  }

  /** The leader epoch of the last batch, or -1 if there is none. */
  get lastEpoch(): number {
    return this.epochs.at(-1)?.epoch ?? -1
  }

  /** Resolves when the changes requested so far are finished; `undefined` if there are none. */
  get busy(): Promise<boolean> | undefined {
    return this.#queue
  }

  /** Opens an existing log and rebuilds the producer state. */
  load(): Promise<boolean> {
    this.exists = true
    return this.#change(async (log) => {
      const checkpoint = (this.#saved = decodeCheckpoint(log.checkpoint))
      this.producers = new ProducerStates(checkpoint.producers)
      this.cleaner = checkpoint.cleaner
      this.nextOffset = this.endOffset = log.endOffset
      this.highWatermark = Math.max(log.startOffset, checkpoint.highWatermark)
      for await (const batches of this.scan(checkpoint.offset, log.endOffset))
        for (const { payload } of batches) {
          const header = readBatchHeader(payload)
          this.producers.record(header, header.baseOffset, this.#context.wallTime())
        }
    })
  }

  /** Queues a batch that is stamped with `baseOffset` and `epoch`. It may start after `nextOffset`, or before it. */
  append(payload: Uint8Array, header: BatchHeader, baseOffset: Offset, epoch: number): void {
    const wallTimeMs = this.#context.wallTime()
    const count = baseOffset + header.lastOffsetDelta + 1 - this.nextOffset
    const { maxTimestamp } = header
    const timestampMs = maxTimestamp < 0 ? wallTimeMs : Math.min(maxTimestamp, Number.MAX_SAFE_INTEGER)
    this.#pending.push({ baseOffset: this.nextOffset, count, epoch, timestampMs, attributes: 0, payload })
    this.nextOffset += count
    this.producers.record(header, baseOffset, wallTimeMs)
    this.#context.buffer(payload.length)
    if (this.#pending.length === 1) void this.#change((log) => this.#flush(log))
  }

  async read(from: Offset, maxBytes: number): Promise<readonly Batch[]> {
    if (this.#stored === undefined || from >= this.endOffset) return []
    try {
      const batches = await this.#stored.read(from, maxBytes)
      if (batches.length > 0)
        this.memoryPerByte = 1 + (batches.length * batchOverheadBytes) / payloadBytes(batches)
      return batches
    } catch (error) {
      return this.#readFailed(error)
    }
  }

  /** The offset of the first batch whose time is at or after `timestampMs`. */
  async offsetForTimestamp(timestampMs: number): Promise<Offset | undefined> {
    return this.#stored?.offsetForTimestamp(timestampMs).catch((error: unknown) => this.#readFailed(error))
  }

  /** Reads, in small groups, the batches that overlap a range. */
  async *scan(from: Offset, to: Offset): AsyncGenerator<readonly Batch[], void, undefined> {
    for (let offset = from; (offset = Math.max(offset, this.startOffset)) < to;) {
      const batches = (await this.read(offset, scanBytes)).filter(({ baseOffset }) => baseOffset < to)
      if (batches.length === 0) return
      yield batches
      offset = nextOffset(batches.at(-1)!)
    }
  }

  /** Removes the batch that holds `offset`, and all later ones. */
  truncate(offset: Offset): Promise<boolean> {
    return this.#change(async (log) => {
      const [first] = await log.read(Math.max(offset, log.startOffset), 1)
      const truncateTo = Math.max(log.startOffset, first?.baseOffset ?? offset)
      await this.#moveEnd(truncateTo, this.producers.before(truncateTo), (checkpoint) =>
        truncateTo > log.startOffset
          ? log.write({ truncateTo, checkpoint })
          : log.reset(truncateTo, checkpoint),
      )
    })
  }

  /** Discards all records and continues at `offset` with the leader's producer state. */
  reset(offset: Offset, producers: readonly ProducerEntry[]): Promise<boolean> {
    return this.#change(async (log) => {
      await this.#moveEnd(offset, producers, (checkpoint) => log.reset(offset, checkpoint))
      this.highWatermark = offset
    })
  }

  /** Advances the start offset, at most to the high watermark. */
  deleteBefore(wanted: Offset): Promise<boolean> {
    return this.#change(async (log) => {
      const offset = Math.min(wanted, this.highWatermark)
      if (offset <= log.startOffset) return
      this.removals++
      this.#limitedAtBytes = 0
      if (offset === log.endOffset) return this.#save((checkpoint) => log.reset(offset, checkpoint))
      // Deleted batches cannot be replayed.
      if (this.#saved.offset < offset) await this.#save((checkpoint) => log.write({ checkpoint }))
      await log.setStartOffset(offset)
    })
  }

  /** Deletes the oldest committed batches as the log grows beyond `bytes`. A fast producer would far exceed that between two periodic checks. */
  limitSize(bytes: number): void {
    const stored = this.#stored
    if (stored === undefined || stored.sizeBytes <= Math.max(bytes, this.#limitedAtBytes) + sizeCheckBytes)
      return
    const offset = Math.min(stored.offsetForSize(bytes), this.highWatermark)
    this.#limitedAtBytes = offset > this.startOffset ? Infinity : stored.sizeBytes
    if (offset > this.startOffset)
      void this.deleteBefore(offset).then(() => (this.#limitedAtBytes = stored.sizeBytes))
  }

  /** Stores compacted batches, unless records were removed since `removals` was read. */
  async replace(batches: readonly Batch[], removals: number): Promise<boolean> {
    const isDone = await this.#change(async (log) => {
      if (removals === this.removals) await log.replace(batches)
    })
    return isDone && removals === this.removals
  }

  /** Writes a checkpoint if the last one is out of date. */
  async checkpoint(): Promise<void> {
    if (this.#isSaved) return
    await this.#change((log) => this.#save((checkpoint) => log.write({ checkpoint })))
  }

  /**
   * Writes a checkpoint if enough has changed to pay for it. Each one holds the whole producer table, so a large one is written
   * less often. Until then the log itself records the changes, and they are replayed after a crash.
   */
  async checkpointIfWorthwhile(): Promise<void> {
    if (this.#isSaved) return
    this.#checkpointCredit += checkpointBytesPerInterval
    const isPaidFor = this.#checkpointCredit >= (this.#stored?.checkpoint?.length ?? 0)
    if (isPaidFor || this.#saved.cleaner.cleanOffset !== this.cleaner.cleanOffset) await this.checkpoint()
  }

  /** Finishes the queued changes and closes the stored log. Idempotent. */
  async close(): Promise<void> {
    while (this.#queue !== undefined) await this.#queue
    this.#isClosed = true
    await (this.#closing ??= this.#stored?.close())
  }

  get #isSaved(): boolean {
    const { offset, highWatermark, cleaner } = this.#saved
    return offset === this.endOffset && highWatermark === this.highWatermark && cleaner === this.cleaner
  }

  async #flush(log: PartitionLog): Promise<void> {
    await endOfTurn()
    const batches = this.#pending
    if (batches.length === 0) return
    this.#pending = []
    const bytes = payloadBytes(batches)
    try {
      await log.write({ batches })
    } finally {
      this.#context.buffer(-bytes)
    }
    this.endOffset = log.endOffset
    this.#context.onWritten()
    this.#checkpointCredit += bytes
    this.#unsavedBytes += bytes
    if (this.#unsavedBytes < checkpointEveryBytes) return
    this.#unsavedBytes = 0
    void this.checkpoint()
  }

  async #save(write: (checkpoint: Uint8Array) => Promise<void>): Promise<void> {
    const saved = { offset: this.endOffset, highWatermark: this.highWatermark, cleaner: this.cleaner }
    await write(encodeCheckpoint({ ...saved, producers: this.producers.before(saved.offset) }))
    this.#saved = saved
    this.#checkpointCredit = 0
  }

  async #moveEnd(
    offset: Offset,
    producers: readonly ProducerEntry[],
    write: (checkpoint: Uint8Array) => Promise<void>,
  ): Promise<void> {
    this.removals++
    this.replicatedOffset = 0
    const highWatermark = Math.min(this.highWatermark, offset)
    const cleaner = offset < this.cleaner.cleanOffset ? neverCleaned : this.cleaner
    await write(encodeCheckpoint({ offset, highWatermark, cleaner, producers }))
    this.#saved = { offset, highWatermark, cleaner }
    Object.assign(this, { highWatermark, cleaner, producers: new ProducerStates(producers) })
    this.nextOffset = this.endOffset = offset
  }

  #change(task: (log: PartitionLog) => Promise<void>): Promise<boolean> {
    const result: Promise<boolean> = Promise.resolve(this.#queue).then(async () => {
      const isDone = !this.#isClosed && (await this.#attempt(task))
      if (!isDone) this.#rollBack()
      if (this.#queue === result) this.#queue = undefined
      this.#listener.onChange()
      return isDone
    })
    return (this.#queue = result)
  }

  async #attempt(task: (log: PartitionLog) => Promise<void>): Promise<boolean> {
    try {
      this.#stored ??= await this.#context.storage.open(this.#name)
      this.exists = true
      await task(this.#stored)
      return true
    } catch (error) {
      // A log that exists but did not open must not pass for an empty one.
      const isUsable = this.#stored !== undefined || !this.exists
      if (isDamage(error)) this.#damaged(error)
      else if (errorCode(error) === 'LOG_DISK_FULL' && isUsable) this.#context.onDiskFull()
      else {
        this.#isClosed = true
        this.#context.onFailure(this.#name, error)
      }
      return false
    }
  }

  #readFailed(error: unknown): never {
    if (isDamage(error)) this.#damaged(error)
    throw error
  }

  #damaged(error: unknown): void {
    if (this.#isClosed) return
    this.#isClosed = this.exists = true
    this.#listener.onDamage(error)
  }

  /** Takes back the offsets and sequence numbers of the appends that are not durable. */
  #rollBack(): void {
    this.#context.buffer(-payloadBytes(this.#pending))
    this.#pending = []
    this.rollbacks++
    this.nextOffset = this.endOffset
    this.producers = new ProducerStates(this.producers.before(this.endOffset))
  }
}

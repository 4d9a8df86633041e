import { type Batch, type EpochStart, nextOffset, type Offset } from '@quorate/base'
import { Turn } from '@quorate/base/internal'
import type { BatchHeader } from '@quorate/kafka-protocol'
import {
  type CleanerState,
  decodeCheckpoint,
  encodeCheckpoint,
  neverCleaned,
  requireReach,
} from '../partition/checkpoint.ts'
import { isDamage, isRefusal, unlessRefused } from '../../errors.ts'
import { none, pushed } from '../lists.ts'
import { readMarker } from '../partition/marker.ts'
import type { ProducerSnapshot } from '../partition/producer-entry.ts'
import { noProducers, ProducerStates } from '../partition/producer-states.ts'
import { batchOverheadBytes, payloadBytes } from '../storage/batch-list.ts'
import type { PartitionLog, PartitionStorage } from '../storage/partition-log.ts'
import { AbortIndex } from './abort-index.ts'
import { DerivedState } from './derived-state.ts'

/** What the logs of one broker share. */
export interface LogContext {
  readonly storage: PartitionStorage
  readonly wallTime: () => number
  /** Counts bytes that begin to wait for the disk, or (negative) have stopped waiting. */
  readonly buffer: (bytes: number) => void
  /** Records were written. */
  readonly onWritten: (usesReserve: boolean) => void
  /** A change wrote nothing because the disk is full, or the process lacks file descriptors or memory. */
  readonly onDiskFull: (error: Error) => void
  /** The storage has failed as a whole. The log takes no more changes. */
  readonly onFailure: (name: string, error: unknown) => void
}

/** How a log tells its replica what has happened. */
export interface LogListener {
  /** A change has ended. */
  review(): void
  /** The log has lost data, and takes no more changes. Called at most once. */
  logDamaged(error: unknown): void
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
  /** Every replica has compacted the records below this offset. Not stored either. */
  compactedOffset: Offset = 0
  /** The memory that the last read cost for each byte of payload. It starts at the cost of the smallest batches. */
  memoryPerByte = 5
  /** Whether the storage has the log, even if it did not open. */
  exists = false
  readonly #name: string
  readonly #context: LogContext
  readonly #listener: LogListener
  #stored: PartitionLog | undefined
  #derived: DerivedState | undefined
  #pending: readonly Batch[] = none
  #usesReserve = false
  #queue: Promise<boolean> | undefined
  #isClosed = false
  #closing: Promise<unknown> | undefined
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
  get stored(): Pick<PartitionLog, 'expectRead' | 'offsetForSize' | 'sizeBytes'> | undefined {
    return this.#stored
  }

  /** Whether the stored log has been closed. An application's own log may then throw from its getters. */
  get isReleased(): boolean {
    return this.#closing !== undefined
  }

  get derived(): DerivedState {
    return (this.#derived ??= new DerivedState({
      log: this,
      index: new AbortIndex(this.#context.storage, this.#name),
      wallTime: this.#context.wallTime,
      change: (task) => void this.#change(task),
      adopt: (producers) => {
        for (const { payload } of this.#pending) producers.replay(payload, this.#context.wallTime())
        this.producers = producers
        this.#saved = { ...this.#saved, highWatermark: -1 }
      },
    }))
  }

  get startOffset(): Offset {
    return this.#stored?.startOffset ?? 0
  }

  get lastStableOffset(): Offset {
    return Math.max(this.startOffset, this.producers.transactions.stableOffset(this.highWatermark))
  }

  /** No batch that is in the log needs an abort whose marker is before this offset. */
  get abortStartOffset(): Offset {
    return Math.max(this.startOffset, this.cleaner.markerOffset)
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

  /** Keeps a new log busy until the previous one of its name is removed. If that fails, this one is closed, and never opens it. */
  startAfter(removal: Promise<boolean>): void {
    const result: Promise<boolean> = removal.then((isRemoved) => {
      this.#isClosed ||= !isRemoved
      if (this.#queue === result) this.#queue = undefined
      return isRemoved
    })
    this.#queue = result
  }

  /** Opens an existing log and rebuilds the producer state. */
  load(): Promise<boolean> {
    this.exists = true
    return this.#change(async (log) => {
      const checkpoint = decodeCheckpoint(log.checkpoint)
      const { offset, highWatermark, cleaner, indexedOffset } = checkpoint
      this.#saved = { offset, highWatermark, cleaner }
      requireReach(this.#name, log, checkpoint)
      this.producers = new ProducerStates(checkpoint)
      this.cleaner = cleaner
      this.nextOffset = this.endOffset = log.endOffset
      this.highWatermark = Math.max(log.startOffset, highWatermark)
      if (offset < log.endOffset || indexedOffset > 0) await this.derived.load(checkpoint)
    })
  }

  /** Queues a batch that is stamped with `baseOffset` and `epoch`. It may start after `nextOffset`, or before it. */
  append(
    payload: Uint8Array,
    header: BatchHeader,
    baseOffset: Offset,
    epoch: number,
    usesReserve = header.isControl,
  ): void {
    const wallTimeMs = this.#context.wallTime()
    const count = baseOffset + header.lastOffsetDelta + 1 - this.nextOffset
    const { maxTimestamp } = header
    const timestampMs = maxTimestamp < 0 ? wallTimeMs : Math.min(maxTimestamp, Number.MAX_SAFE_INTEGER)
    this.#usesReserve = usesReserve && (this.#usesReserve || this.#pending.length === 0)
    const batch = { baseOffset: this.nextOffset, count, epoch, timestampMs, attributes: 0, payload }
    this.#pending = pushed(this.#pending, batch)
    this.nextOffset += count
    this.producers.record(header, baseOffset, wallTimeMs, header.isControl ? readMarker(payload) : undefined)
    this.#context.buffer(payload.length)
    if (this.#pending.length === 1) void this.#change((log) => this.#flush(log))
  }

  async read(from: Offset, maxBytes: number, isAnnounced = false): Promise<readonly Batch[]> {
    if (this.#stored === undefined || from >= this.endOffset) return []
    try {
      const batches = await this.#stored.read(from, maxBytes, isAnnounced)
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
      // The transactions that have a committed marker are forgotten, so only the log can tell which of them are open again.
      const losesMarkers =
        truncateTo < Math.min(this.highWatermark, this.producers.transactions.markerEndOffset)
      const from = losesMarkers ? log.startOffset : truncateTo
      await this.#moveEnd(truncateTo, from, this.producers.before(from), (checkpoint) =>
        truncateTo > log.startOffset
          ? log.write({ truncateTo, checkpoint })
          : log.reset(truncateTo, checkpoint),
      )
    })
  }

  /** Discards all records and continues at `offset` with the leader's producer state. */
  reset(offset: Offset, state: Pick<ProducerSnapshot, 'producers' | 'transactions'>): Promise<boolean> {
    return this.#change(async (log) => {
      await this.#moveEnd(offset, offset, { ...noProducers, ...state }, (checkpoint) =>
        log.reset(offset, checkpoint),
      )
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
      if (offset === log.endOffset) await this.#save((checkpoint) => log.reset(offset, checkpoint))
      else {
        // Deleted batches cannot be replayed.
        if (this.#saved.offset < offset) await this.#save((checkpoint) => log.write({ checkpoint }))
        await log.setStartOffset(offset)
      }
      await this.#trim()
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
    let isStored = false
    await this.#change(async (log) => {
      // A disk that has no room for a rewrite may still have room for appends.
      if (removals === this.removals) isStored = await log.replace(batches).then(() => true, unlessRefused)
    })
    return isStored && removals === this.removals
  }

  /** Writes a checkpoint if the last one is out of date. */
  async checkpoint(): Promise<boolean> {
    return this.isSaved || this.#change((log) => this.#save((checkpoint) => log.write({ checkpoint })))
  }

  /**
   * Writes a checkpoint if enough has changed to pay for it. Each one holds the whole producer table, so a large one is written
   * less often. Until then the log itself records the changes, and they are replayed after a crash.
   */
  async checkpointIfWorthwhile(): Promise<void> {
    if (this.isSaved) return
    this.#checkpointCredit += checkpointBytesPerInterval
    const isPaidFor = this.#checkpointCredit >= (this.#stored?.checkpoint?.length ?? 0)
    if (isPaidFor || this.#saved.cleaner.cleanOffset !== this.cleaner.cleanOffset) await this.checkpoint()
  }

  /** Finishes the queued changes and closes the stored log. Idempotent. */
  async close(): Promise<void> {
    while (this.#queue !== undefined) await this.#queue
    this.#isClosed = true
    await (this.#closing ??= Promise.all([this.#stored?.close(), this.#derived?.close()]))
  }

  /** Whether its checkpoint is up to date. */
  get isSaved(): boolean {
    const { offset, highWatermark, cleaner } = this.#saved
    return offset === this.endOffset && highWatermark === this.highWatermark && cleaner === this.cleaner
  }

  async #flush(log: PartitionLog): Promise<void> {
    await endOfTurn()
    const batches = this.#pending
    if (batches.length === 0) return
    this.#pending = none
    const bytes = payloadBytes(batches)
    const usesReserve = this.#usesReserve
    try {
      await log.write(usesReserve ? { batches, usesReserve } : { batches })
    } finally {
      this.#context.buffer(-bytes)
    }
    this.endOffset = log.endOffset
    this.#context.onWritten(usesReserve)
    this.#checkpointCredit += bytes
    this.#unsavedBytes += bytes
    if (this.#unsavedBytes < checkpointEveryBytes) return
    this.#unsavedBytes = 0
    void this.checkpoint()
  }

  /** A log that has never had a marker needs no derived state. */
  async #trim(): Promise<void> {
    const { markerEndOffset, indexedOffset, aborts } = this.producers.transactions
    if (this.#derived !== undefined || markerEndOffset + indexedOffset + aborts.length > 0)
      await this.derived.trim(this.producers)
  }

  async #save(write: (checkpoint: Uint8Array) => Promise<void>): Promise<void> {
    await this.#trim()
    const saved = { offset: this.endOffset, highWatermark: this.highWatermark, cleaner: this.cleaner }
    await write(encodeCheckpoint(Object.assign(this.producers.before(saved.offset), saved)))
    this.#saved = saved
    this.#checkpointCredit = 0
  }

  /** Ends the log at `offset`. `state` covers the batches before `from`, and the others are replayed. */
  async #moveEnd(
    offset: Offset,
    from: Offset,
    state: ProducerSnapshot,
    write: (checkpoint: Uint8Array) => Promise<void>,
  ): Promise<void> {
    this.removals++
    this.replicatedOffset = this.compactedOffset = 0
    const highWatermark = Math.min(this.highWatermark, offset)
    const cleaner = offset < this.cleaner.cleanOffset ? neverCleaned : this.cleaner
    const saved = { offset: from, highWatermark, cleaner }
    await write(encodeCheckpoint({ ...state, ...saved }))
    this.#saved = saved
    Object.assign(this, { highWatermark, cleaner, producers: new ProducerStates(state) })
    this.nextOffset = this.endOffset = offset
    // A compaction that began meanwhile has seen the old log.
    this.removals++
    if (from < offset) await this.derived.rebuild()
  }

  #change(task: (log: PartitionLog) => Promise<void>): Promise<boolean> {
    const result: Promise<boolean> = Promise.resolve(this.#queue).then(async () => {
      const isDone = !this.#isClosed && (await this.#attempt(task))
      if (!isDone) this.#rollBack()
      if (this.#queue === result) this.#queue = undefined
      this.#listener.review()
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
      else if (isRefusal(error) && isUsable) this.#context.onDiskFull(error as Error)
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
    this.#listener.logDamaged(error)
  }

  /** Takes back the offsets and sequence numbers of the appends that are not durable. */
  #rollBack(): void {
    this.#context.buffer(-payloadBytes(this.#pending))
    this.#pending = none
    this.rollbacks++
    this.nextOffset = this.endOffset
    this.producers = new ProducerStates(this.producers.before(this.endOffset))
  }
}

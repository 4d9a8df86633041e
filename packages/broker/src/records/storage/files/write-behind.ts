import type { Batch } from '@quorate/base'
import { batchOverheadBytes } from '../batch-list.ts'
import type { StoredLog } from './stored-log.ts'
import { logsAtOnce, type Tuning } from './tuning.ts'

/** Bounds the work for many partitions that each get a few records. */
const flushesPerTick = 200
/** More logs than this wait for their checkpoint. It opens their files anyway, and would read back what a flush had written. */
const maxLogsInTurn = 2_000

/** Decides when pending batches are written to their segments: in large pieces, soon, and within a limit on their memory. */
export class WriteBehind {
  /** The last flush failed. Appends must not add to what cannot be written. */
  isBlocked = false
  /** The memory of all pending batches. */
  bytes = 0
  readonly #tuning: Tuning
  readonly #onError: (error: unknown) => void
  /** The logs with pending batches and the memory of those, oldest first. */
  readonly #waiting = new Map<StoredLog, number>()
  /** Where the search for the oldest continues. A new iterator would pass every deleted entry again. */
  #oldest: Iterator<StoredLog, undefined> | undefined
  readonly #large = new Set<StoredLog>()
  readonly #flushing = new Map<StoredLog, Promise<void>>()
  /** A payload keeps its whole buffer alive, so each buffer is counted once, in full. */
  readonly #counted = new WeakSet<ArrayBufferLike>()
  #allowance = 0
  /** The least memory that has been pending since the replay. */
  #replayedBytes = 0
  #isClosed = false
  #drained: PromiseWithResolvers<void> | undefined

  constructor(tuning: Tuning, onError: (error: unknown) => void) {
    this.#tuning = tuning
    this.#onError = onError
  }

  add(log: StoredLog, batches: readonly Batch[]): void {
    let bytes = 0
    for (const { payload } of batches) {
      const { buffer } = payload
      bytes += batchOverheadBytes + payload.length
      if (this.#counted.has(buffer)) continue
      this.#counted.add(buffer)
      bytes += Math.min(buffer.byteLength - payload.length, maxSlackBytes)
    }
    this.#wait(log, bytes)
    this.bytes += bytes
    if (log.state.pendingBytes >= this.#tuning.flushBytes) this.#large.add(log)
    this.#pump()
  }

  /** What is pending has been replayed, and may exceed the limit. Appends go in step with its flushes, instead of waiting for all. */
  replayed(): void {
    this.#replayedBytes = this.bytes
  }

  /** A promise while appends must wait for the flushes. */
  drained(): Promise<void> | undefined {
    return this.#isOverloaded ? (this.#drained ??= Promise.withResolvers()).promise : undefined
  }

  /** Runs a task that writes the log's pending batches itself, so that no flush repeats the work for a few later ones. */
  async flushedBy(log: StoredLog, task: () => Promise<void>): Promise<void> {
    try {
      await this.#writing(log, task)
    } finally {
      this.#pump()
    }
  }

  /** Flushes the logs that have waited longest, and retries after a failure. */
  tick(): void {
    const { size } = this.#waiting
    this.#oldest = undefined
    this.#allowance = size > maxLogsInTurn && !this.isBlocked ? 0 : Math.min(size, flushesPerTick)
    if (this.#waiting.size + this.#flushing.size === 0) this.isBlocked = false
    this.#pump()
  }

  /** Starts no more flushes, and waits for those that run. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#flushing.values())
  }

  /** A flush of one small batch costs as many calls as a large one, so many logs get more memory to collect several. */
  get #limit(): number {
    const { maxPendingBytes, pendingBytesPerLog } = this.#tuning
    return Math.min(maxPendingBytes + this.#waiting.size * pendingBytesPerLog, 9 * maxPendingBytes)
  }

  get #isOverloaded(): boolean {
    return (
      this.bytes > Math.max(this.#limit, this.#replayedBytes) + 2 * this.#tuning.maxPendingBytes &&
      !this.isBlocked
    )
  }

  #wait(log: StoredLog, bytes: number): void {
    this.#waiting.set(log, (this.#waiting.get(log) ?? 0) + bytes)
  }

  #pump(): void {
    const atOnce = logsAtOnce(this.#waiting.size)
    for (let log; this.#flushing.size < atOnce && (log = this.#next()) !== undefined;)
      this.#flushing.set(log, this.#flush(log))
    if (this.#drained === undefined || this.#isOverloaded) return
    this.#drained.resolve()
    this.#drained = undefined
  }

  #next(): StoredLog | undefined {
    if (this.#isClosed) return undefined
    if (!this.isBlocked) for (const log of this.#large) if (!this.#flushing.has(log)) return log
    if (this.#allowance <= 0 && (this.isBlocked || this.bytes <= this.#limit)) return undefined
    const log = this.#nextWaiting(this.#oldest) ?? this.#nextWaiting((this.#oldest = this.#waiting.keys()))
    if (log !== undefined) this.#allowance--
    return log
  }

  #nextWaiting(logs: Iterator<StoredLog, undefined> | undefined): StoredLog | undefined {
    for (let log; (log = logs?.next().value) !== undefined;) if (!this.#flushing.has(log)) return log
    return undefined
  }

  async #flush(log: StoredLog): Promise<void> {
    try {
      await this.#writing(log, () => log.flush())
      if (this.#waiting.size === 0) this.isBlocked = false
    } catch (error) {
      this.isBlocked = true
      this.#onError(error)
    }
    this.#flushing.delete(log)
    this.#pump()
  }

  async #writing(log: StoredLog, task: () => Promise<void>): Promise<void> {
    const bytes = this.#waiting.get(log) ?? 0
    this.#waiting.delete(log)
    this.#large.delete(log)
    try {
      await task()
      this.bytes -= bytes
      this.#replayedBytes = Math.min(this.#replayedBytes, this.bytes)
    } catch (error) {
      if (bytes > 0) this.#wait(log, bytes)
      throw error
    }
  }
}

/** The rest of a larger buffer is usually the batches of other partitions, which are counted themselves. */
const maxSlackBytes = 64 * 1024

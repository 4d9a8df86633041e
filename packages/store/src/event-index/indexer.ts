import {
  backoffMs,
  type Clock,
  EarliestTimer,
  errorCode,
  type Logger,
  type Random,
  sleep,
} from '@quorate/base'
import { StoreError } from '../errors.ts'
import type { HistoryState } from '../protocol/history/history-state.ts'
import type { OrderedBatch, Ordering } from '../protocol/ordering.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
import { type OpenIndex, openIndex } from './open-index.ts'
import type { EventIndex } from './event-index.ts'
import { IndexDamagedError, type IndexPlace } from './storage.ts'
import { Waiters } from './waiters.ts'

/** Dependencies of an {@link Indexer}. */
export interface IndexerOptions {
  readonly place: IndexPlace
  readonly catalog: EventCatalog
  readonly ordering: Pick<Ordering, 'read' | 'members'>
  /** What this node has applied. */
  readonly applied: () => {
    readonly history: HistoryState | undefined
    readonly id: number
    readonly offset: number
  }
  readonly onIndexed: (offset: number) => void
  readonly onRebuild: () => void
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** The index is flushed at this many buffered bytes, or after this time. The log has whatever a crash loses. */
const flushBytes = 4_194_304
const flushMs = 1_000
/** With this many buffered bytes, the disk is slower than the writers. The index then falls behind, and reads the log later. */
const maxBufferedBytes = 8 * flushBytes
/** Bytes of the log that are indexed before yielding to the event loop. */
const sliceBytes = 32_768
const retry = { minMs: 100, maxMs: 10_000 }

/**
 * Keeps a node's index up to date with its log. While the index is current, each batch is added as it is applied. After a start,
 * a failure or damage, the indexer reads the log instead.
 */
export class Indexer {
  /** Why the index is unavailable, until it has caught up again. */
  failure: StoreError | undefined
  readonly #options: IndexerOptions
  readonly #readers: Waiters
  readonly #work: Waiters
  readonly #timer: EarliestTimer
  readonly #closed = new AbortController()
  #running: Promise<void> | undefined
  #open: OpenIndex | undefined
  /** The open index is known to be of this log. */
  #isVerified = false
  #isAttached = false
  /** The batches that were applied during a read of the log; undefined if they are too many. */
  #missed: OrderedBatch[] | undefined
  #missedBytes = 0
  #fault: { readonly error: unknown } | undefined

  constructor(options: IndexerOptions) {
    this.#options = options
    this.#readers = new Waiters(options.clock)
    this.#work = new Waiters(options.clock)
    this.#timer = new EarliestTimer(options.clock, () => this.#work.wake())
  }

  /** The index, while it can be read. */
  get index(): EventIndex | undefined {
    return this.#isVerified && this.#isUsable ? this.#open?.index : undefined
  }

  /** The index has every event up to this offset; -1 if it cannot be read. */
  get offset(): number {
    return this.index === undefined ? -1 : this.#open!.offset
  }

  /** Whether the index has everything that is applied. */
  get isCurrent(): boolean {
    return this.#isAttached && this.offset >= 0
  }

  /** Call it once the log can be read. */
  start(): void {
    this.#running ??= this.#run()
  }

  /** The node has applied `batches`. */
  applied(batches: readonly OrderedBatch[]): void {
    if (this.#isAttached && this.#isUsable) this.#takeLive(batches)
    else {
      this.#isAttached = false
      this.#miss(batches)
      if (this.#options.applied().history !== undefined || this.#open !== undefined) this.#work.wake()
    }
    this.#readers.wake()
  }

  /** The node has loaded a snapshot. */
  loaded(): void {
    this.#isAttached = false
    this.#missed = undefined
    this.#work.wake()
    this.#readers.wake()
  }

  /** A use of the index has thrown `error`. The index is opened again, or rebuilt if it is damaged. */
  report(error: unknown): void {
    this.#fault ??= { error }
    this.#work.wake()
  }

  /** Resolves when the index or the applied state may have changed, after `timeoutMs`, or when `signal` aborts. */
  changed(timeoutMs: number, signal?: AbortSignal): Promise<void> {
    return this.#readers.wait(timeoutMs, signal)
  }

  /** Resolves when `isMet` returns true, the index has failed, or `signal` aborts. */
  async until(isMet: () => boolean, signal: AbortSignal): Promise<void> {
    while (!isMet() && this.failure === undefined && !signal.aborted) await this.changed(Infinity, signal)
  }

  /** Makes what was put into `index` durable. @throws Error if it is no longer this node's index, or cannot be written */
  async flush(index: EventIndex): Promise<void> {
    if (this.index !== index) throw new Error('the index was closed')
    await this.#open!.flush().catch((error: unknown) => {
      if (this.index === index) this.report(error)
      throw error
    })
  }

  /** Flushes and closes the index. Call it before the log closes. */
  async close(): Promise<void> {
    this.#closed.abort()
    this.#timer.cancel()
    this.#work.wake()
    this.#readers.wake()
    await this.#running
    await this.#options.place.release?.()
  }

  get #isUsable(): boolean {
    const isOfHistory = this.#open?.historyId === this.#options.applied().history?.id
    return this.#open !== undefined && this.#fault === undefined && isOfHistory
  }

  async #run(): Promise<void> {
    const { clock, random, applied } = this.#options
    const { signal } = this.#closed
    let [failures, isDamaged] = [0, false]
    while (!signal.aborted) {
      const { history } = applied()
      if (history === undefined) {
        await this.#work.wait(Infinity)
        continue
      }
      const beganMs = clock.now()
      try {
        this.#open = await openIndex({ ...this.#options, history, isDamaged })
        isDamaged = false
        await this.#follow(this.#open)
      } catch (error) {
        isDamaged ||= error instanceof IndexDamagedError
        failures = clock.now() - beganMs > retry.maxMs ? 1 : failures + 1
        // A node can start from a snapshot of an import that was later abandoned, and whose log is gone.
        const isAbandoned = errorCode(error) === 'STORE_HISTORY_INCOMPLETE' && history.phase !== 'complete'
        if (!signal.aborted && !isAbandoned) this.#failed(error, failures)
      }
      await this.#closeIndex()
      if (failures > 1)
        await sleep(clock, backoffMs(failures - 2, random, retry), signal).catch(() => undefined)
    }
  }

  /** Returns when the store closes, or has another history. */
  async #follow(open: OpenIndex): Promise<void> {
    while (this.#isUsable && !this.#closed.signal.aborted) {
      if (!this.#isAttached) await this.#catchUp(open)
      else {
        if (open.index.bufferedBytes < flushBytes) await this.#work.wait(open.isDirty ? flushMs : Infinity)
        if (this.#isUsable && open.isDirty) await open.flush()
      }
    }
    if (this.#fault !== undefined) throw this.#fault.error
    if (this.#isUsable && open.isDirty) await open.flush()
  }

  async #catchUp(open: OpenIndex): Promise<void> {
    const { ordering, applied, clock } = this.#options
    const { cursor, index } = open
    const before = applied()
    let [isEmpty, bytes] = [true, 0]
    this.#missed = []
    this.#missedBytes = 0
    for await (const batches of ordering.read?.(cursor.last.position) ?? []) {
      for (const batch of batches) {
        if (!this.#isUsable || this.#closed.signal.aborted || !cursor.take(batch)) return
        isEmpty = false
        this.#isVerified = true
        bytes += batch.bytes.length
        if (bytes < sliceBytes) continue
        bytes = 0
        this.#progressed(open)
        await (index.bufferedBytes >= flushBytes ? open.flush() : sleep(clock, 0))
      }
    }
    if (isEmpty) {
      // A member of a quorum can restart with less than it had applied. Any other log has been rolled back.
      if (ordering.members === undefined || open.offset < before.offset) throw cursor.notContinued()
      this.#isVerified = true
      this.#readers.wake()
      if (applied().id === before.id && !this.#closed.signal.aborted) await this.#work.wait(Infinity)
      return
    }
    for (const batch of this.#missed ?? [])
      if (batch.position > cursor.last.position && (!this.#isUsable || !cursor.take(batch))) return
    this.#missed = undefined
    this.#isAttached = cursor.last.id === applied().id
    if (this.#isAttached && open.offset >= 0 && open.offset !== applied().offset)
      throw new IndexDamagedError(`it ends at offset ${open.offset}, and the image at ${applied().offset}`)
    if (this.#isAttached) this.failure = undefined
    else await sleep(clock, 0)
    this.#progressed(open)
  }

  #takeLive(batches: readonly OrderedBatch[]): void {
    const open = this.#open!
    const { clock, onIndexed } = this.#options
    try {
      this.#isAttached = batches.every((batch) => open.cursor.take(batch))
    } catch (error) {
      return this.report(error)
    }
    onIndexed(open.offset)
    this.#isAttached &&= open.index.bufferedBytes < maxBufferedBytes
    if (!this.#isAttached || open.index.bufferedBytes >= flushBytes) this.#work.wake()
    else if (!this.#closed.signal.aborted) this.#timer.arm(clock.now() + flushMs)
  }

  #miss(batches: readonly OrderedBatch[]): void {
    if (this.#missed === undefined) return
    for (const batch of batches) this.#missedBytes += batch.bytes.length
    if (this.#missedBytes > 8 * sliceBytes) this.#missed = undefined
    else this.#missed.push(...batches)
  }

  #progressed({ offset }: OpenIndex): void {
    this.#options.onIndexed(offset)
    this.#readers.wake()
  }

  #failed(error: unknown, failures: number): void {
    const { logger } = this.#options
    const { message } = error as Error
    // Damage is repaired without failing any call, unless it keeps coming back.
    if (error instanceof IndexDamagedError && failures < 3) {
      const fields = { code: 'STORE_INDEX_DAMAGED', err: error }
      return logger.warn(fields, `the event index is damaged, and is rebuilt from the log: ${message}`)
    }
    const isOwn = ['STORE_HISTORY_INCOMPLETE', 'STORE_TAGS_INVALID'].includes(errorCode(error) ?? '')
    this.failure = isOwn
      ? (error as StoreError)
      : new StoreError(
          'STORE_INDEX_FAILED',
          `the event index is unavailable: ${message}`,
          {},
          { cause: error },
        )
    logger.error({ code: this.failure.code, err: error }, this.failure.message)
  }

  async #closeIndex(): Promise<void> {
    const open = this.#open
    this.#open = this.#fault = this.#missed = undefined
    this.#isAttached = this.#isVerified = false
    this.#readers.wake()
    await open
      ?.close()
      .catch((err: unknown) => this.#options.logger.warn({ err }, 'cannot close the event index'))
  }
}

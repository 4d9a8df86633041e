import { type Clock, EarliestTimer, errorCode, type Logger, sleep } from '@quorate/base'
import type { StoreError } from '../errors.ts'
import type { Generation, HistoryState } from '../protocol/history/history-state.ts'
import type { PurgeState } from '../protocol/history/purge-state.ts'
import type { OrderedBatch, Ordering } from '../protocol/ordering.ts'
import type { IndexContents } from './contents.ts'
import { CopyPace, purgeLoss } from './copy-pace.ts'
import type { EventIndex } from './event-index.ts'
import { explained, isMissing, isPurged, isUnexplained } from './missing-generation.ts'
import { openContents } from './open-contents.ts'
import { type IndexContext, OpenIndex } from './open-index.ts'
import { reportFailure } from './report-failure.ts'
import { IndexDamagedError, type IndexPlace, type IndexSlot } from './storage.ts'
import { Waiters } from './waiters.ts'
import { bounds } from '../problems/problem.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../problems/retry.ts'

/** The generation in a slot. It is complete once it has all imports, although it may still lag. */
export interface Held extends Generation {
  readonly isComplete: boolean
}

/** Dependencies of an {@link IndexFollower}. */
export interface IndexFollowerOptions extends IndexContext, Pick<RetryPorts, 'problems'> {
  readonly place: IndexPlace
  readonly slot: IndexSlot
  readonly ordering: Pick<Ordering, 'read' | 'members' | 'confirm'>
  /** What this node has applied. */
  readonly applied: () => {
    readonly history: HistoryState | undefined
    readonly purge?: PurgeState | undefined
    readonly id: number
    readonly offset: number
  }
  /** Whether to keep the index in this slot. */
  readonly isWanted: (held: Held, history: HistoryState) => boolean
  /** What to build while the slot is empty, if anything. */
  readonly nextTarget: (history: HistoryState) => Generation | undefined
  /** Whether nothing but a purge waits for this index, so that it gives way to writes. */
  readonly isInBackground: (held: Held) => boolean
  /** The index has advanced; or, with `isOfState`, the slot holds something else. */
  readonly onChange: (isOfState: boolean) => void
  /** A complete index was opened, or has caught up. @throws IndexDamagedError */
  readonly onComplete: (index: EventIndex) => void
  readonly onRebuild: () => void
  readonly clock: Clock
  readonly logger: Logger
}

/** The index is flushed at this many buffered bytes, or after this time. The log has whatever a crash loses. */
const flushBytes = 4_194_304
const flushMs = 1_000
/** With this many buffered bytes, the disk is slower than the writers. The index then falls behind, and reads the log later. */
const maxBufferedBytes = 8 * flushBytes
/** Bytes of the log that are indexed before yielding to the event loop. */
const sliceBytes = 32_768
const backoff = { minMs: 100, maxMs: 10_000 }
const policy: RetryPolicy = {
  code: 'STORE_INDEX_FAILED',
  what: 'cannot open or write the event index',
  backoff,
  steadyMs: backoff.maxMs,
  afterMs: bounds.stallMs,
  isLoggedByLoop: true,
}
/** The policy for failed merges. The next flush starts the merge again. */
const mergePolicy: RetryPolicy = {
  code: 'STORE_MAINTENANCE_FAILED',
  details: { task: 'index-merge' },
  what: 'cannot merge the files of the event index, so reads get slower',
  backoff,
  afterMs: 0,
  steadyMs: bounds.stallMs,
}

/**
 * Keeps the index in one slot up to date with the log.
 *
 * An open index is *verified* once the log has shown the batch at which it ends; until then it may be of another log, and is not
 * read. It is *attached* while it has everything that is applied, and each batch is then added as it is applied. After a start, a
 * failure or a burst of writes it is detached, and reads the log. The few batches that it *misses* meanwhile are kept, so that it
 * can attach under load.
 */
export class IndexFollower {
  /** Why the index is unavailable, until it has caught up again. */
  failure: StoreError | undefined
  /** What the slot held at the start is known. */
  isProbed = false
  readonly #options: IndexFollowerOptions
  readonly #work: Waiters
  readonly #timer: EarliestTimer
  readonly #closed = new AbortController()
  readonly #merges: Retry
  #running: Promise<void> | undefined
  #open: OpenIndex | undefined
  #held: Held | undefined
  #contents: 'unknown' | 'useless' | 'none' = 'unknown'
  #isWoken = false
  #isVerified = false
  /** The node has applied all that was committed before the index was opened. */
  #hasAllCommitted = false
  #isAttached = false
  #wasCurrent = false
  /** Undefined if they are too many. */
  #missed: OrderedBatch[] | undefined
  #missedBytes = 0
  #pacedLag = Infinity
  #fault: { readonly error: unknown } | undefined

  constructor(options: IndexFollowerOptions) {
    this.#options = options
    this.#merges = new Retry(options, mergePolicy)
    this.#work = new Waiters(options.clock)
    this.#timer = new EarliestTimer(options.clock, () => this.#work.wake())
  }

  /** What the slot holds, also while the index is being opened again. */
  get held(): Held | undefined {
    if (this.#held?.isComplete === false && (this.#open?.offset ?? -1) >= 0)
      this.#held = { ...this.#held, isComplete: true }
    return this.#held
  }

  /** How far it has read the log. */
  get position(): number {
    return this.#open?.cursor.last.position ?? 0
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

  /** Whether the slot may have files of a generation that began before `position`. */
  mayHoldBefore(position: number): boolean {
    return this.#held === undefined ? this.#contents !== 'none' : this.#held.position < position
  }

  /** Call it once the log can be read. */
  start(): void {
    this.#running ??= this.#run()
  }

  /** The node has applied `batches`. */
  applied(batches: readonly OrderedBatch[]): void {
    if (this.#open === undefined) return
    if (this.#isAttached && this.#isUsable) return this.#takeLive(batches)
    this.#isAttached = false
    this.#miss(batches)
    this.#work.wake()
  }

  /** The node has loaded a snapshot. */
  loaded(): void {
    this.#isAttached = false
    this.#missed = undefined
    this.wake()
  }

  /** The history or the other slot has changed. */
  wake(): void {
    this.#isWoken = true
    if (!this.#isAttached || !this.#isUsable) this.#work.wake()
  }

  /** A use of the index has thrown `error`. The index is opened again, or rebuilt if it is damaged. */
  report(error: unknown): void {
    this.#fault ??= { error }
    this.#work.wake()
  }

  /** Deletes the index. */
  discard(): void {
    this.#contents = 'useless'
    this.#held = undefined
    this.#options.onChange(true)
  }

  /** Makes what was put into `index` durable. @throws Error if it is no longer this node's index, or cannot be written */
  async flush(index: EventIndex): Promise<void> {
    if (this.index !== index) throw new Error('the index was closed')
    await this.#open!.flush().catch((error: unknown) => {
      if (this.index === index) this.report(error)
      throw error
    })
  }

  /** Flushes and closes the index. */
  async close(): Promise<void> {
    this.#closed.abort()
    this.#timer.cancel()
    this.#work.wake()
    await this.#running
  }

  get #isUsable(): boolean {
    const { history } = this.#options.applied()
    const { held } = this
    const isOfHistory = history !== undefined && this.#open?.historyId === history.id
    return (
      isOfHistory && this.#fault === undefined && held !== undefined && this.#options.isWanted(held, history)
    )
  }

  async #run(): Promise<void> {
    const { clock, applied, onRebuild, ordering, logger } = this.#options
    const { signal } = this.#closed
    using retry = new Retry(this.#options, policy)
    while (!signal.aborted) {
      const { history } = applied()
      let delayMs = 0
      this.#isWoken = false
      try {
        this.#open = history && ((await this.#openStored(history)) ?? (await this.#openEmpty(history)))
        if (this.#open !== undefined) await this.#follow(this.#open)
        else if (!this.#isWoken && !signal.aborted) await this.#work.wait(Infinity)
      } catch (thrown) {
        const held = this.#held
        const isInDoubt = ordering.members ? isUnexplained(thrown, held, applied()) : isMissing(thrown)
        const cause = isInDoubt ? await this.#caughtUp(thrown) : thrown
        const error = explained(cause, held, applied().history)
        const isGone = isPurged(error, held, applied().purge)
        if (error instanceof IndexDamagedError) this.discard()
        if (error instanceof IndexDamagedError && !isGone) onRebuild()
        delayMs = signal.aborted ? 0 : retry.failed(error)
        // A node can start from a snapshot of an import that was later abandoned, and whose log is gone.
        const isAbandoned = errorCode(error) === 'STORE_HISTORY_INCOMPLETE' && history?.phase !== 'complete'
        if (!signal.aborted && !isAbandoned && !isGone)
          this.failure = reportFailure(error, retry.failures, logger) ?? this.failure
        this.#probed()
      }
      await this.#closeIndex()
      // The first retry has no delay, because it usually repairs the damage and calls are waiting for it.
      if (delayMs > 0 && retry.failures > 1) await sleep(clock, delayMs / 2, signal).catch(() => undefined)
    }
    if (this.#contents === 'useless') await this.#options.place.remove?.(this.#options.slot)
  }

  /**
   * A purge that is not applied here yet may explain `error`: on a shared log it waits for no process, and a member that lags can get a
   * snapshot from before its mark.
   *
   * @returns `error`, or why the log cannot be read
   */
  #caughtUp(error: unknown): Promise<unknown> {
    this.#fault ??= { error }
    return this.#options.ordering.confirm({ signal: this.#closed.signal }).then(
      () => error,
      (unavailable: unknown) => unavailable,
    )
  }

  /** @returns undefined if the slot is empty, or held nothing of use and has been emptied */
  async #openStored(history: HistoryState): Promise<OpenIndex | undefined> {
    const { place, slot, isWanted, onComplete } = this.#options
    if (this.#contents === 'unknown' && (await place.has?.(slot)) !== false) {
      const open = await this.#opened(false, (contents) => OpenIndex.stored(contents, history, this.#options))
      const held = open && { ...open.cursor.progress.begin, isComplete: open.offset >= 0 }
      if (open && held && isWanted(held, history) && this.#contents === 'unknown') {
        this.#open = open
        this.#held = held
        if (held.isComplete) onComplete(open.index)
        this.#probed()
        return open
      }
      await open?.close()
      this.#contents = 'useless'
    }
    if (this.#contents === 'useless') await place.remove?.(slot)
    const wasHeld = this.#held !== undefined
    this.#contents = 'none'
    this.#held = undefined
    if (wasHeld || !this.isProbed) this.#probed()
    return undefined
  }

  async #openEmpty(history: HistoryState): Promise<OpenIndex | undefined> {
    const target = this.#options.nextTarget(history)
    if (target === undefined) return undefined
    this.#contents = 'unknown'
    this.#held = { id: target.id, position: target.position, isComplete: false }
    this.#options.onChange(true)
    return this.#opened(true, (contents) => OpenIndex.empty(contents, history, target, this.#options))
  }

  /** Closes the contents again unless `make` returns an index. */
  async #opened(
    isFresh: boolean,
    make: (contents: IndexContents) => OpenIndex | undefined,
  ): Promise<OpenIndex | undefined> {
    const { place, slot } = this.#options
    const onError = (error: unknown): void =>
      error instanceof IndexDamagedError ? this.report(error) : void this.#merges.failed(error)
    const contents = await openContents(await place.open(isFresh, slot), { ...this.#options, onError })
    let open: OpenIndex | undefined
    try {
      return (open = make(contents))
    } finally {
      if (open === undefined) await contents.close()
    }
  }

  #probed(): void {
    this.isProbed = true
    this.#options.onChange(true)
  }

  /** Returns when the store closes, or no longer wants this index. */
  async #follow(open: OpenIndex): Promise<void> {
    while (this.#isUsable && !this.#closed.signal.aborted) {
      if (!this.#isAttached) await this.#catchUp(open)
      else {
        if (open.index.bufferedBytes < flushBytes) await this.#work.wait(open.isDirty ? flushMs : Infinity)
        if (open.isDirty && !(await this.#hasRoom(open)))
          await sleep(this.#options.clock, flushMs, this.#closed.signal).catch(() => undefined)
        else if (this.#isUsable && open.isDirty) await open.flush()
      }
    }
    if (this.#fault !== undefined) throw this.#fault.error
    if (this.#isUsable && open.isDirty) await open.flush()
  }

  /** A flush that fails closes the index. On a full disk, it serves its buffer instead. */
  async #hasRoom({ index }: OpenIndex): Promise<boolean> {
    // `DiskGuard` reports a disk that cannot be measured.
    const free = await this.#options.place.freeBytes?.().catch(() => undefined)
    return free === undefined || free >= index.bufferedBytes + flushBytes
  }

  async #catchUp(open: OpenIndex): Promise<void> {
    const { ordering, applied, isInBackground, clock } = this.#options
    const { cursor, index } = open
    const before = applied()
    let isEmpty = true
    let bytes = 0
    const pace = open.offset < 0 ? undefined : this.#paceFor(before.offset - open.offset)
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
        this.#options.onChange(false)
        await (index.bufferedBytes >= flushBytes ? open.flush() : sleep(clock, 0))
        if (this.#held && isInBackground(this.#held)) await pace?.next(this.#closed.signal)
      }
    }
    if (isEmpty) {
      // A member of a quorum can restart with less than it had applied. Any other log has been rolled back.
      if (ordering.members === undefined || open.offset < before.offset || this.#hasAllCommitted)
        throw cursor.notContinued()
      const { signal } = this.#closed
      this.#hasAllCommitted = await ordering.confirm({ signal }).then(
        () => true,
        () => false,
      )
      // Without a leader, reads wait and then fail with a code.
      if (!this.#hasAllCommitted && !signal.aborted) await this.#work.wait(backoff.minMs)
      return
    }
    for (const batch of this.#missed ?? [])
      if (batch.position > cursor.last.position && (!this.#isUsable || !cursor.take(batch))) return
    this.#missed = undefined
    this.#isAttached = cursor.last.id === applied().id
    if (this.#isAttached && open.offset >= 0 && open.offset !== applied().offset)
      throw new IndexDamagedError(`it ends at offset ${open.offset}, and the image at ${applied().offset}`)
    this.#noteCurrent(open)
    if (this.#isAttached) this.failure = undefined
    else await sleep(clock, 0)
    this.#options.onChange(false)
  }

  /** A pass over the log may give way to writes only while each halves the lag, so that the index catches up with any writers. */
  #paceFor(lag: number): CopyPace | undefined {
    const { clock } = this.#options
    const written = (): number => this.#options.applied().offset
    this.#pacedLag = lag < this.#pacedLag / 2 ? lag : 0
    return this.#pacedLag > 0 ? new CopyPace({ maxLoss: purgeLoss, written, clock }) : undefined
  }

  #takeLive(batches: readonly OrderedBatch[]): void {
    const open = this.#open!
    const { clock } = this.#options
    try {
      this.#isAttached = batches.every((batch) => open.cursor.take(batch))
      // A restore or a move completes an index that is attached already.
      this.#noteCurrent(open)
    } catch (error) {
      return this.report(error)
    }
    this.#isAttached &&= open.index.bufferedBytes < maxBufferedBytes
    if (!this.#isAttached || open.index.bufferedBytes >= flushBytes) this.#work.wake()
    else if (!this.#closed.signal.aborted) this.#timer.arm(clock.now() + flushMs)
  }

  #noteCurrent({ index }: OpenIndex): void {
    if (this.#wasCurrent || !this.isCurrent) return
    this.#wasCurrent = true
    this.#options.onComplete(index)
  }

  #miss(batches: readonly OrderedBatch[]): void {
    if (this.#missed === undefined) return
    for (const batch of batches) this.#missedBytes += batch.bytes.length
    if (this.#missedBytes > 8 * sliceBytes) this.#missed = undefined
    else this.#missed.push(...batches)
  }

  async #closeIndex(): Promise<void> {
    const open = this.#open
    this.#open = this.#fault = this.#missed = undefined
    this.#isAttached = this.#wasCurrent = this.#isVerified = this.#hasAllCommitted = false
    this.#pacedLag = Infinity
    if (open === undefined) return
    this.#options.onChange(false)
    await open
      .close()
      .catch((err: unknown) => this.#options.logger.warn({ err }, 'cannot close the event index'))
  }
}

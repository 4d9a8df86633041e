import {
  type Batch,
  batchHeaderBytes,
  type Clock,
  type Epoch,
  type Logger,
  nextOffset,
  type Offset,
} from '@quorate/base'
import { afterOthers, afterSending, assertInvariant, isInstance } from '@quorate/base/internal'
import { isControlBatch } from '../../core/control-records.ts'
import { RaftError } from '../../errors.ts'
import type { Leadership, StateMachine } from '../../ports.ts'
import type { CoreLoop } from '../core-loop.ts'
import { unbundleAll } from '../proposals/bundle.ts'
import type { Outcomes } from '../proposals/outcomes.ts'
import { proposalsIn, withoutHeaders } from '../proposals/proposals-in.ts'
import type { Sessions } from '../sessions/sessions.ts'
import type { LogStorage } from '../storage/log-storage.ts'
import { OffsetWaits } from './offset-waits.ts'
import { StallWatch } from './stall-watch.ts'

/** The progress of a state machine: it has applied everything before `offset`. */
export interface Position {
  readonly offset: Offset
  /** Epoch and time of the last batch before `offset`; 0 at the beginning. */
  readonly epoch: Epoch
  readonly timestampMs: number
}

/** Bytes of the log per `apply` call, unless a single batch is larger. */
const pieceBytes = 131_072

/** Milliseconds after which delivery yields to the event loop: a starting node may replay millions of records. */
const sliceMs = 5

/** After so many, `ready` may never return `undefined` again. A promise that resolves before the event loop turns then ends a pause too. */
const maxPromisesInARow = 1_000

/** Milliseconds that an awaited `apply` may take before the node warns. */
const stallMs = 10_000

/** The position of an empty state machine. */
export const beginning: Position = { offset: 0, epoch: 0, timestampMs: 0 }

/** Dependencies of a {@link Delivery}. */
export interface DeliveryOptions {
  readonly stateMachine: StateMachine
  readonly clock: Clock
  readonly logger: Logger
  readonly loop: CoreLoop
  readonly storage: LogStorage
  readonly sessions: Sessions
  readonly outcomes: Outcomes
  readonly boundaries?: { isBoundary(batch: Batch): boolean } | undefined
  /** The state machine applied this many bytes of the log. */
  readonly onApplied: (bytes: number, isAtBoundary: boolean) => void
}

/**
 * Delivers the committed log to the state machine in order, without gaps, one call at a time. A snapshot may replace everything
 * before its end.
 *
 * This node's leadership is reported only after everything before its epoch is delivered.
 */
export class Delivery {
  readonly #options: DeliveryOptions
  readonly #awaitsApply: boolean
  readonly #applyWatch: StallWatch
  #position = beginning
  /** Where an awaited `apply` ends, until it resolves. */
  #pending: Position | undefined
  #committedOffset: Offset = 0
  /** The read-ahead. It is usable only if it starts at the state machine's position. */
  #read: readonly Batch[] = []
  #leadership: { readonly leadership: Leadership; readonly epochStart: Offset | undefined } | undefined
  readonly #waits = new OffsetWaits()
  #isBusy = false
  /** The state machine applies backpressure. */
  #isPaused = false
  #holds = 0
  /** The end of the last {@link holdBriefly}. */
  #briefHold: Promise<void> | undefined
  /** `ready` has returned `undefined`. Until then it may be `async`, and would never do so. */
  #isReadySynchronous = false
  #promisesInARow = 0
  /** Set while the last result of `ready` was a promise, unless the state has changed since. */
  #pause: { isImmediate: boolean } | undefined
  /** An offset that was committed at `sinceMs`, and that the state machine had not reached then. */
  #behind: { readonly offset: Offset; readonly sinceMs: number } | undefined
  /** The number of pending state replacements; the last of them settles this promise. */
  #replacements = 0
  #replaced: Promise<void> = Promise.resolve()
  #isStopped = false

  constructor(options: DeliveryOptions) {
    this.#options = options
    this.#awaitsApply = options.stateMachine.awaitsApply === true
    this.#applyWatch = new StallWatch(options.clock, stallMs, () => {
      const offset = this.appliedOffset
      const message = `\`apply\` has been pending for ${stallMs / 1_000} s at offset ${offset}; the outcomes and reads of this node wait for it`
      options.logger.warn({ code: 'APPLY_STALLED', offset }, message)
    })
  }

  get position(): Position {
    return this.#position
  }

  /** The state machine has applied everything before this offset. */
  get appliedOffset(): Offset {
    return this.#position.offset
  }

  /** The position after the last call of `apply`, even if that is pending; `undefined` once a replacement has taken over. */
  get delivered(): Position | undefined {
    return this.#pending ?? (this.isReplacing ? undefined : this.#position)
  }

  /** Whether an awaited `apply` is pending. The state then matches no position. */
  get isApplying(): boolean {
    return this.#pending !== undefined
  }

  /** Whether the state is being replaced. Nothing is delivered meanwhile. */
  get isReplacing(): boolean {
    return this.#replacements > 0
  }

  /** Milliseconds for which committed batches have waited for the state machine, at least. */
  get lagMs(): number {
    this.#noteLag()
    return this.#behind === undefined ? 0 : this.#options.clock.now() - this.#behind.sinceMs
  }

  /** Whether the state machine has been told of the last change of leadership. */
  get knowsLeadership(): boolean {
    return this.#leadership === undefined
  }

  /** Settles when no replacement is in progress. Each replacement has its own promise. */
  get replaced(): Promise<void> {
    return this.#replaced
  }

  /** Everything before `highWatermark` may be delivered. */
  commit(highWatermark: Offset): void {
    this.#committedOffset = highWatermark
    this.#run()
    this.#noteLag()
    // A state machine that Raft waits for may take any time. Any other is about to read the pending batches.
    const isWaiting = this.isReplacing || this.#isPaused || this.#holds > 0 || this.#pending !== undefined
    this.#options.storage.evict(isWaiting ? Infinity : this.appliedOffset)
  }

  /** Leadership changed; `epochStart` is set if this node leads. */
  leadership({ epoch, leaderId }: Leadership, epochStart: Offset | undefined): void {
    this.#leadership = { leadership: { epoch, leaderId }, epochStart }
    this.#run()
  }

  /**
   * Replaces the whole state with `load`, after any replacement or `apply` in progress, and resumes from the position that it returns.
   *
   * @throws what `load` throws; nothing more is delivered then
   */
  replace(load: () => Promise<Position>): Promise<void> {
    this.#replacements += 1
    const replaced = this.#replaced.then(async () => {
      // The wait rejects only when delivery stops.
      if (this.#pending !== undefined)
        await this.applied(this.#pending.offset, undefined).catch(() => undefined)
      if (this.#holds > 0) await this.#briefHold
      if (this.#isStopped) return
      const position = await load()
      assertInvariant(position.offset >= this.#position.offset, 'a state machine never goes back')
      this.#position = position
      this.#committedOffset = Math.max(this.#committedOffset, position.offset)
      this.#replacements -= 1
      this.#pause = undefined
      this.#reached(position.offset)
      this.#run()
    })
    this.#replaced = replaced.catch(() => undefined)
    return replaced
  }

  /** Delivers no batch until `released` resolves. */
  holdUntil(released: Promise<void>): void {
    this.#holds += 1
    released
      .then(() => {
        this.#holds -= 1
        this.#run()
      })
      .catch((error: unknown) => this.#options.loop.fail(error as Error))
  }

  /** Neither applies nor loads until `done` resolves or the event loop turns, so work that waits for I/O delays them by one turn. */
  holdBriefly(done: Promise<unknown>): void {
    this.#briefHold = Promise.race([done, afterOthers()]).then(() => undefined)
    this.holdUntil(this.#briefHold)
  }

  /** Resolves once everything before `offset` is applied. Rejects with the signal's reason, or when delivery stops. */
  async applied(offset: Offset, signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted()
    if (this.appliedOffset < offset) await this.#waits.wait(offset, signal)
  }

  /** Stops delivering, and rejects pending waits with `error`. */
  stop(error: Error): void {
    this.#isStopped = true
    this.#applyWatch.stop()
    this.#waits.end(error)
  }

  #noteLag(): void {
    if (this.appliedOffset >= this.#committedOffset) this.#behind = undefined
    else if (this.appliedOffset >= (this.#behind?.offset ?? 0))
      this.#behind = { offset: this.#committedOffset, sinceMs: this.#options.clock.now() }
  }

  /** @param sliceStartMs - given if the event loop may not have turned since then */
  #run(sliceStartMs?: number): void {
    if (this.#isBusy) return
    this.#isBusy = true
    const { clock, storage } = this.#options
    const startMs = sliceStartMs ?? clock.now()
    while (!this.#isStopped && !this.isReplacing) {
      this.#tellLeadership()
      if (this.#holds > 0 || this.appliedOffset >= this.#committedOffset) break
      if (clock.now() - startMs >= sliceMs) return this.#resumeAfter(afterOthers())
      const pause = this.#nextPause()
      this.#isPaused = pause !== undefined
      if (pause !== undefined) return this.#resumeAfter(pause, startMs)
      if (this.#read[0]?.baseOffset !== this.appliedOffset) {
        const batches = storage.read(this.appliedOffset, this.#committedOffset)
        if (isInstance(batches, Promise)) return this.#resumeAfter(this.#takeLater(batches))
        this.#take(batches, this.#committedOffset)
      }
      const applying = this.#read.length > 0 ? this.#applyPiece() : undefined
      if (applying !== undefined) return this.#resumeAfter(applying, startMs)
    }
    this.#isBusy = false
  }

  /** What to wait for before the next piece. Any earlier pause is over. */
  #nextPause(): Promise<void> | undefined {
    const last = this.#pause
    if (last !== undefined && (!this.#isReadySynchronous || last.isImmediate)) return undefined
    // A repeated promise that resolves within this tick has waited for no I/O or timer. Asking again would never end.
    const pause = { isImmediate: last !== undefined }
    if (last !== undefined) {
      const hasWaited = (): void => void (pause.isImmediate = false)
      if (this.#promisesInARow > maxPromisesInARow) void afterOthers().then(hasWaited)
      // The second wait covers a promise that `process.nextTick` resolves.
      else afterSending(() => afterSending(hasWaited))
    }
    const ready = this.#options.stateMachine.ready?.()
    this.#promisesInARow = ready === undefined ? 0 : this.#promisesInARow + 1
    this.#isReadySynchronous ||= ready === undefined
    this.#pause = ready && pause
    return ready
  }

  #resumeAfter(pause: Promise<void>, sliceStartMs?: number): void {
    pause
      .then(() => {
        this.#isBusy = false
        this.#run(sliceStartMs)
      })
      .catch((error: unknown) => this.#options.loop.fail(error as Error))
  }

  async #takeLater(reading: Promise<readonly Batch[]>): Promise<void> {
    const from = this.appliedOffset
    const to = this.#committedOffset
    // A snapshot may have been installed meanwhile. The read is then obsolete, and its batches may be gone.
    const isWanted = (): boolean => !this.#isStopped && !this.isReplacing && this.appliedOffset === from
    try {
      const batches = await reading
      if (isWanted()) this.#take(batches, to)
    } catch (error) {
      if (isWanted()) throw error
    }
  }

  #take(batches: readonly Batch[], readTo: Offset): void {
    // A peer's wrong offset can put the high watermark inside a batch, which then waits for the next commit.
    if (batches.length === 0 && this.#committedOffset === readTo) this.#committedOffset = this.appliedOffset
    this.#read = batches
  }

  /** Delivers one call's worth of the read-ahead. @returns what to wait for, if `apply` is awaited */
  #applyPiece(): Promise<void> | undefined {
    this.#pause = undefined
    let count = 0
    let bytes = 0
    let isAtBoundary = false
    for (const batch of this.#read) {
      const withIt = bytes + batchHeaderBytes + batch.payload.byteLength
      if (count > 0 && withIt > pieceBytes) break
      count += 1
      bytes = withIt
      if ((isAtBoundary = this.#hasBoundary(batch))) break
    }
    const batches = this.#read.slice(0, count)
    this.#read = this.#read.slice(count)
    const last = batches.at(-1)!
    const { epoch, timestampMs } = last
    const end = { offset: nextOffset(last), epoch, timestampMs }
    if (this.#awaitsApply) return this.#applyAwaited(batches, end, bytes, isAtBoundary)
    this.#position = end
    assertDone('apply', this.#options.stateMachine.apply(this.#unpack(batches)))
    this.#reached(this.appliedOffset)
    this.#options.onApplied(bytes, isAtBoundary)
    return undefined
  }

  async #applyAwaited(
    batches: readonly Batch[],
    end: Position,
    bytes: number,
    isAtBoundary: boolean,
  ): Promise<void> {
    this.#pending = end
    const applying: unknown = this.#options.stateMachine.apply(this.#unpack(batches))
    this.#applyWatch.begin()
    await applying
    this.#applyWatch.end()
    if (this.#isStopped) return
    this.#pending = undefined
    this.#position = end
    this.#reached(end.offset)
    this.#options.onApplied(bytes, isAtBoundary)
  }

  #hasBoundary(batch: Batch): boolean {
    const { boundaries } = this.#options
    if (boundaries === undefined) return false
    if (batch.attributes === 0) return boundaries.isBoundary(batch)
    return !isControlBatch(batch) && proposalsIn(batch).some((each) => boundaries.isBoundary(each))
  }

  /** The proposals in `batches`, as they were made. */
  #unpack(batches: readonly Batch[]): readonly Batch[] {
    if (batches.every(({ attributes }) => attributes === 0)) return batches
    const proposals = unbundleAll(batches)
    this.#options.sessions.apply(proposals)
    return withoutHeaders(proposals)
  }

  #reached(offset: Offset): void {
    this.#waits.reached(offset)
    this.#options.outcomes.applied(offset)
  }

  #tellLeadership(): void {
    const news = this.#leadership
    if (news === undefined) return
    if (news.epochStart !== undefined && this.appliedOffset <= news.epochStart) return
    this.#leadership = undefined
    assertDone('leadership', this.#options.stateMachine.leadership(news.leadership))
  }
}

/** An `async` method may not have done its work when it returns, and its errors would go unnoticed. */
function assertDone(method: 'apply' | 'leadership', returned: unknown): void {
  if (!isInstance(returned, Promise)) return
  returned.catch(() => undefined)
  const remedy = method === 'apply' ? ', unless the state machine has `awaitsApply: true`' : ''
  const message = `\`${method}\` of the state machine returned a promise; it must be synchronous${remedy}`
  throw new RaftError('RAFT_STATE_MACHINE_INVALID', message)
}

import type { Clock } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { finalBatch } from '../protocol/batch-codec.ts'
import { currentGeneration, type Generation, type HistoryState } from '../protocol/history/history-state.ts'
import { purgedUntil } from '../protocol/history/purge-state.ts'
import type { Query } from '../protocol/history/query.ts'
import type { OrderedBatch } from '../protocol/ordering.ts'
import type { StoreError } from '../errors.ts'
import type { EventIndex } from './event-index.ts'
import { type Held, IndexFollower, type IndexFollowerOptions } from './index-follower.ts'
import { MatchWaiters } from './match-waiters.ts'
import { Waiters } from './waiters.ts'

/** Dependencies of an {@link Indexer}. */
export interface IndexerOptions extends Omit<
  IndexFollowerOptions,
  'slot' | 'isWanted' | 'nextTarget' | 'isInBackground' | 'onChange' | 'onEvent'
> {
  readonly onIndexed: (offset: number) => void
}

/**
 * A node's event index. During a rewrite of the history there are two: the old generation serves, and follows the log, until the
 * new one has caught up. Each has the registry of its own tags, so either one gives right answers.
 */
export class Indexer {
  readonly #options: IndexerOptions
  readonly #readers: Waiters
  readonly #subscribers = new MatchWaiters()
  /** The index that the subscribers have searched. */
  #searched: EventIndex | undefined
  readonly #followers: readonly IndexFollower[]
  #serving: IndexFollower
  #history: HistoryState | undefined
  #handOver: Promise<void> | undefined
  #checkpoints: Promise<unknown> = Promise.resolve()

  constructor(options: IndexerOptions) {
    this.#options = options
    this.#readers = new Waiters(options.clock)
    this.#followers = (options.place.remove === undefined ? ([0] as const) : ([0, 1] as const)).map(
      (slot) =>
        new IndexFollower({
          ...options,
          slot,
          isWanted: (held, history) => this.#isWanted(held, history),
          nextTarget: (history) => this.#targetBeside(this.#followers[1 - slot], history),
          isInBackground: ({ position }) =>
            position === options.applied().purge?.ready?.keptFrom &&
            this.#followers[1 - slot]?.isCurrent === true,
          onChange: (isOfState) => this.#changed(isOfState),
          onEvent: (index, typeId, tags) => {
            if (index === this.#searched && !this.#subscribers.isEmpty)
              this.#subscribers.wake(index.registry.linkedWith(typeId), tags.texts())
          },
        }),
    )
    this.#serving = this.#followers[0] as IndexFollower
  }

  /** Why the index is unavailable, until it has caught up again. */
  get failure(): StoreError | undefined {
    return this.#serving.failure
  }

  /** The index, while it can be read. */
  get index(): EventIndex | undefined {
    return this.#serving.index
  }

  /** The index has every event up to this offset; -1 if it cannot be read. */
  get offset(): number {
    return this.#serving.offset
  }

  /** Whether the index has everything that is applied. */
  get isCurrent(): boolean {
    return this.#serving.isCurrent
  }

  /** Whether it is also of the newest generation that is complete. */
  get isNewest(): boolean {
    const { history } = this.#options.applied()
    return this.isCurrent && this.#serving.held?.id === (history && currentGeneration(history).id)
  }

  /** A number that changes while the index of a completed rewrite catches up. */
  get successorProgress(): number {
    return this.isNewest ? 0 : (this.#other?.position ?? 0)
  }

  /** A text that changes while either index advances. */
  get progress(): string {
    return this.#followers.map(({ position }) => position).join()
  }

  /** Whether this node may have files of a generation that began before `position`. */
  mayHoldBefore(position: number): boolean {
    return this.#followers.some((follower) => follower.mayHoldBefore(position))
  }

  /** Call it once the log can be read. */
  start(): void {
    for (const follower of this.#followers) follower.start()
  }

  /** The node has applied `batches`. */
  applied(batches: readonly OrderedBatch[]): void {
    const { history, id } = this.#options.applied()
    for (const follower of this.#followers) follower.applied(batches)
    // A move ends the subscriptions, and a recovery may invalidate their offsets.
    if (id === finalBatch || history?.gaps !== this.#history?.gaps) this.#subscribers.wakeAll()
    this.#changed(history !== this.#history)
    this.#history = history
  }

  /** The node has loaded a snapshot. */
  loaded(): void {
    for (const follower of this.#followers) follower.loaded()
    this.#subscribers.wakeAll()
    this.#readers.wake()
  }

  /** A use of the index has thrown `error`. The index is opened again, or rebuilt if it is damaged. */
  report(error: unknown): void {
    this.#serving.report(error)
  }

  /** Resolves when the index or the applied state may have changed, after `timeoutMs`, or when `signal` aborts. */
  changed(timeoutMs: number, signal?: AbortSignal): Promise<void> {
    return this.#readers.wait(timeoutMs, signal)
  }

  /**
   * Resolves when {@link index} gets an event that may match `query`, when it is replaced or has failed, when the store ends, at
   * its timer, or when `signal` aborts. Other writes cost it nothing.
   */
  matched(
    query: Query,
    timeoutMs: number,
    timers: Pick<Clock, 'setTimer'>,
    signal?: AbortSignal,
  ): Promise<void> {
    this.#noteIndex()
    return this.#subscribers.wait(query, timeoutMs, timers, signal)
  }

  /** Resolves when `isMet` returns true, the index has failed, or `signal` aborts. */
  async until(isMet: () => boolean, signal: AbortSignal): Promise<void> {
    while (!isMet() && this.failure === undefined && !signal.aborted) await this.changed(Infinity, signal)
  }

  /** Runs `use` while no checkpoints move to another index, and no other call runs. */
  withCheckpoints<Result>(use: () => Promise<Result>): Promise<Result> {
    const result = this.#checkpoints.then(use, use)
    this.#checkpoints = result
    return result
  }

  /** Makes what was put into `index` durable. @throws Error if it is no longer this node's index, or cannot be written */
  flush(index: EventIndex): Promise<void> {
    return this.#serving.flush(index)
  }

  /** Flushes and closes the index. Call it before the log closes. */
  async close(): Promise<void> {
    await this.#handOver
    const closed = this.#followers.map((follower) => follower.close())
    this.#subscribers.wakeAll()
    this.#readers.wake()
    await Promise.all(closed)
    await this.#options.place.release?.()
  }

  get #other(): IndexFollower | undefined {
    return this.#followers.find((follower) => follower !== this.#serving)
  }

  /** A node can restart with less than it had applied, so an index that is ahead of `history` is kept. */
  #isWanted({ id, position, isComplete }: Held, history: HistoryState): boolean {
    const current = currentGeneration(history)
    if (id === current.id || id === history.generations?.next?.id) return true
    if (isComplete && this.#followers.length > 1) return true
    return position > (history.generations?.next ?? current).position
  }

  /** The generation to build in an empty slot, if any. */
  #targetBeside(other: IndexFollower | undefined, history: HistoryState): Generation | undefined {
    const current = currentGeneration(history)
    if (other?.isProbed === false) return undefined
    const held = other?.held
    // A history that was never rewritten has its index in the first slot.
    if (held === undefined) return other === this.#followers[0] ? undefined : current
    if (!held.isComplete && held.id !== current.id) return current
    const newest = held.position < current.position ? current : history.generations?.next
    return newest !== undefined && newest.position > held.position ? newest : undefined
  }

  #changed(isOfState: boolean): void {
    const serving = this.#serving
    const other = this.#other
    if (other?.held !== undefined) {
      const own = serving.held
      const others = other.held
      const isBetter =
        own === undefined || (!own.isComplete && (others.isComplete || others.position < own.position))
      if (isBetter) this.#serving = other
      else if (own.isComplete && others.isComplete) {
        const [older, newer] = own.position < others.position ? [serving, other] : [other, serving]
        if (newer.isCurrent)
          this.#handOver ??= this.withCheckpoints(() => this.#replace(older, newer)).finally(
            () => (this.#handOver = undefined),
          )
      }
    }
    if (isOfState) for (const follower of this.#followers) follower.wake()
    this.#options.onIndexed(this.offset)
    this.#noteIndex()
    this.#readers.wake()
  }

  #noteIndex(): void {
    const { index } = this
    if (index !== this.#searched) this.#subscribers.wakeAll()
    this.#searched = index
  }

  async #replace(older: IndexFollower, newer: IndexFollower): Promise<void> {
    const from = older.index
    const to = newer.index
    try {
      // A checkpoint from before an erasure may hold what it has erased.
      if (from && to)
        await from.copyCheckpoints(to, purgedUntil(this.#options.applied()), () => newer.flush(to))
    } catch (err) {
      this.#options.logger.warn(
        { err },
        'cannot copy the checkpoints of projections to the new index; they are built again',
      )
    }
    // The newer index may have fallen behind during the copy. It then takes over once it has caught up again.
    if (!newer.isCurrent) return
    assertInvariant(
      newer.offset >= older.offset,
      'an index is replaced only by one that has reached its offset',
    )
    this.#serving = newer
    older.discard()
  }
}

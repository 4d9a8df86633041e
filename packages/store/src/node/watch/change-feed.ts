import { isInstance, type NewestValue } from '@quorate/base/internal'
import { DiskState } from '../../disk-tables/disk-state.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Change, ChangesOptions } from './change.ts'
import type { EarlierStateSource } from './earlier-state.ts'
import type { Stretch } from './log-pass.ts'
import { PassQueue } from './pass-queue.ts'
import { RefoldedStates } from './refolded-states.ts'
import type { Steps } from './steps.ts'

/** Dependencies of a {@link ChangeFeed}. */
export interface ChangeFeedOptions<D extends Definition> extends EarlierStateSource {
  readonly engine: Engine<D>
  readonly steps: Steps
  readonly newest: NewestValue<State>
  readonly restoredAt: () => number
  /** See `StoreNodeOptions`. */
  readonly resetsReaders?: boolean
  /** The offset of the newest erased event. The records up to it count as compacted. */
  readonly newestErased: () => number
  /** Why the store has ended, if it has. */
  readonly ended: () => Error | undefined
}

/** What a subscriber has processed: a state, the offset at which it resumes, or nothing. */
export type Progress = State | number | undefined

/** A change, and the state that it leads to. */
export interface NextChange<D extends Definition> {
  readonly change: Change<D>
  readonly state: State
}

/** The state at which the readers of one chain resume. They take their turns, so the first one leaves it here. */
export interface SharedStart {
  state?: State | undefined
}

/** Builds the changes for subscribers: from memory while they keep up, and otherwise from the log. */
export class ChangeFeed<D extends Definition> {
  readonly ended: ChangeFeedOptions<D>['ended']
  readonly #options: ChangeFeedOptions<D>
  readonly #states: RefoldedStates
  /** By the state with which a subscriber starts. One that merely lags does not wait for another's rebuild. */
  readonly #queues: Readonly<Record<'kept' | 'refolded' | 'rebuilt' | 'none', PassQueue>>

  constructor(options: ChangeFeedOptions<D>) {
    this.ended = options.ended
    this.#options = options
    const states = (this.#states = new RefoldedStates(options))
    const shared = { source: options, states, ended: options.ended }
    this.#queues = {
      kept: new PassQueue({ ...shared, start: ({ from }) => Promise.resolve(from) }),
      refolded: new PassQueue({ ...shared, start: ({ from }) => states.spillable(from!) }),
      rebuilt: new PassQueue({
        ...shared,
        start: ({ after, newest }, signal) => states.rebuild(after, newest, signal),
      }),
      none: new PassQueue(shared),
    }
  }

  /** See `Store.changes`. */
  async *read(options: ChangesOptions): AsyncGenerator<Change<D>, void, undefined> {
    let last = this.resume(options.after)
    try {
      for await (const newest of this.#options.newest.read(options.signal)) {
        while (last !== newest) {
          const pending = this.next(last, newest, options)
          const { change, state } = isInstance(pending, Promise) ? await pending : pending
          if (options.signal?.aborted) return
          yield change
          last = state
        }
      }
    } catch (error) {
      if (error !== this.#options.ended()) throw error
    }
  }

  /** The progress of a subscriber that resumes at `after`. */
  resume(after: number | undefined): Progress {
    return after === undefined ? undefined : (this.#options.steps.at(after) ?? after)
  }

  /** The change that leads from `last` to `newest`, or part of the way. It is a promise only if the log must be read. */
  next(
    last: Progress,
    newest: State,
    options: ChangesOptions,
    start?: SharedStart,
  ): NextChange<D> | Promise<NextChange<D>> {
    if (last === undefined) return this.#change(undefined, newest, undefined)
    const [before, after] = typeof last === 'number' ? [undefined, last] : [last, last.offset]
    const restoredAt = this.#options.restoredAt()
    if (this.#options.resetsReaders === true && after < restoredAt && restoredAt <= newest.offset)
      return this.#change(undefined, newest, undefined)
    if (after < this.#options.newestErased()) return this.#change(before, newest, undefined)
    const isApart = options.readLog !== false && before !== undefined && this.#states.isApart(before, newest)
    const recent = before && !isApart ? this.#options.steps.recordsBetween(after, newest.offset) : undefined
    const isInLog = Number.isInteger(after) && after >= restoredAt && after < newest.offset
    if (recent !== undefined || !isInLog || options.readLog === false)
      return this.#change(before, newest, recent && (() => recent))
    return this.#fromLog(before, after, newest, start, options.signal)
  }

  async #fromLog(
    known: State | undefined,
    after: number,
    newest: State,
    start: SharedStart | undefined,
    signal: AbortSignal | undefined,
  ): Promise<NextChange<D>> {
    const { engine, steps, newestErased } = this.#options
    const { kept, refolded, rebuilt, none } = this.#queues
    const from = known ?? start?.state ?? this.#keptBefore(after)
    const recent = known && steps.recordsBetween(after, newest.offset)
    const isWhole = recent !== undefined && DiskState.of(engine, known!)?.isScratch !== true
    let found =
      from &&
      (await (this.#states.has(from) ? refolded : kept).read({ after, newest, from, isWhole }, signal))
    if (known === undefined) {
      found ??= await rebuilt.read({ after, newest }, signal)
      // The rows of a table that waits for its migration cannot be compared.
      if (found?.before === undefined || engine.migrations.arePending(found.before))
        found = await none.read({ after, newest }, signal)
      if (start !== undefined) start.state = found?.before
    }
    if (found === undefined) return this.#change(known, newest, undefined)
    // The log may have been compacted beyond what memory still has.
    const written = found.written ?? (recent && (() => recent))
    return this.#change(
      found.before,
      found.state,
      after < newestErased() ? undefined : written,
      found.compared,
    )
  }

  /** A kept state from which the log leads to `offset`, without an erasure or a restore. */
  #keptBefore(offset: number): State | undefined {
    const { steps, restoredAt, newestErased } = this.#options
    const state = steps.before(offset)
    // The state at offset 0 has its disk tables on the heap.
    return state !== undefined && state.offset >= Math.max(1, restoredAt(), newestErased())
      ? state
      : undefined
  }

  /** @param compared - has the same rows as `state` */
  #change(
    before: State | undefined,
    state: State,
    written: Stretch['written'],
    compared = state,
  ): NextChange<D> {
    const { engine } = this.#options
    const change = {
      offset: state.offset,
      image: engine.imageOf(state),
      get rows() {
        return engine.changes(before ?? engine.empty, compared)
      },
      get records() {
        return written?.().flatMap((bytes) => engine.recordsOf(bytes))
      },
      reset: before === undefined,
    }
    return { change, state }
  }
}

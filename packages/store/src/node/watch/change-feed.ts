import { afterOthers, errorCode, isInstance, type NewestValue } from '@quorate/base'
import { DiskState } from '../../disk-tables/disk-state.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Change, ChangesOptions } from './change.ts'
import { earlierState, type EarlierStateSource } from './earlier-state.ts'
import { type PastRecords, readRecords } from './read-records.ts'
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

/** Bytes of records from the log that end a change. A subscriber that is further behind gets several. */
const maxChangeBytes = 4_194_304
/** Without an earlier image, a change cannot be split. This many bytes of records are the most that it carries. */
const maxResetBytes = 134_217_728
/** Heap bytes of changes to a disk table that a subscriber which reads the log may hold. */
const maxStrayBytes = 33_554_432

/** Builds the changes for subscribers: from memory while they keep up, and otherwise from the log. */
export class ChangeFeed<D extends Definition> {
  readonly ended: ChangeFeedOptions<D>['ended']
  readonly #options: ChangeFeedOptions<D>

  constructor(options: ChangeFeedOptions<D>) {
    this.ended = options.ended
    this.#options = options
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
  next(last: Progress, newest: State, options: ChangesOptions): NextChange<D> | Promise<NextChange<D>> {
    if (last === undefined) return this.#change(undefined, newest, undefined)
    const [before, after] = typeof last === 'number' ? [undefined, last] : [last, last.offset]
    const restoredAt = this.#options.restoredAt()
    if (this.#options.resetsReaders === true && after < restoredAt && restoredAt <= newest.offset)
      return this.#change(undefined, newest, undefined)
    if (after < this.#options.newestErased()) return this.#change(before, newest, undefined)
    const isApart = options.readLog !== false && this.#isApart(before)
    const recent = before && !isApart ? this.#options.steps.recordsBetween(after, newest.offset) : undefined
    const isInLog = Number.isInteger(after) && after >= restoredAt && after < newest.offset
    if (recent !== undefined || !isInLog || options.readLog === false)
      return this.#change(before, newest, recent)
    return this.#fromLog(before, after, newest, options.signal)
  }

  async #fromLog(
    known: State | undefined,
    after: number,
    newest: State,
    signal?: AbortSignal,
  ): Promise<NextChange<D>> {
    const { engine } = this.#options
    let before = known ?? (await earlierState(this.#options, after, signal))
    // The rows of a table that waits for its migration cannot be compared.
    if (known === undefined && before !== undefined && engine.migrations.arePending(before))
      before = undefined
    const past: PastRecords[] = []
    let bytes = 0
    try {
      for await (const some of readRecords(this.#options, {
        after,
        until: newest.offset,
        end: newest.offset,
      })) {
        if (before !== undefined && bytes >= maxChangeBytes) return await this.#partOfTheWay(before, past)
        // A view would keep the results in its batch in memory too.
        past.push({ ...some, records: Buffer.from(some.records) })
        bytes += some.records.length
        if (bytes > maxResetBytes || signal?.aborted) return this.#change(before, newest, undefined)
      }
    } catch (error) {
      const cause = this.#options.ended() ?? error
      if (errorCode(cause) !== 'STORE_HISTORY_GONE') throw cause
      return this.#change(before, newest, undefined)
    }
    const compared = this.#isApart(before) ? await this.#folded(before!, past) : newest
    return this.#change(before, newest, this.#recordsAfter(after, past), compared)
  }

  async #partOfTheWay(known: State, past: readonly PastRecords[]): Promise<NextChange<D>> {
    const before = await this.#spillable(known)
    const state = await this.#folded(before, past)
    return this.#change(before, state, this.#recordsAfter(before.offset, past))
  }

  async #folded(before: State, past: readonly PastRecords[]): Promise<State> {
    const { engine } = this.#options
    const disk = DiskState.of(engine, before)
    let state = before
    let bytes = 0
    for (const some of past) {
      state = engine.fold(state, some.records, some)
      bytes += some.records.length
      if (bytes < 65_536) continue
      bytes = 0
      if (disk?.isScratch === true) await disk.spill(state.images)
      await afterOthers()
    }
    return state
  }

  /** `state`, or a copy with files of its own if it has strayed too far from the node's, which it must not write to. */
  async #spillable(state: State): Promise<State> {
    const { engine, newScratch } = this.#options
    const disk = DiskState.of(engine, state)
    if (disk?.isScratch !== false || newScratch === undefined) return state
    if (disk.mapsIn(state.images).every(({ unsavedBytes }) => unsavedBytes < maxStrayBytes)) return state
    const copy = newScratch()
    const loader = engine.loader({ empty: copy.empty })
    for (const piece of engine.snapshot(state)) {
      loader.add(piece)
      await copy.spill(loader.images)
      await afterOthers()
    }
    return loader.finish()
  }

  /** Whether its disk tables share no files with the node's, so that comparing the two would read both whole. */
  #isApart(state: State | undefined): boolean {
    return state !== undefined && DiskState.of(this.#options.engine, state)?.isScratch === true
  }

  #recordsAfter(offset: number, past: readonly PastRecords[]): readonly Uint8Array[] | undefined {
    return offset < this.#options.newestErased() ? undefined : past.map(({ records }) => records)
  }

  /** @param compared - has the same rows as `state` */
  #change(
    before: State | undefined,
    state: State,
    written: readonly Uint8Array[] | undefined,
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
        return written?.flatMap((bytes) => engine.recordsOf(bytes))
      },
      reset: before === undefined,
    }
    return { change, state }
  }
}

import { afterOthers } from '@quorate/base/internal'
import { DiskState } from '../../disk-tables/disk-state.ts'
import { RowMap } from '../../state-machine/image/row-map.ts'
import type { State } from '../../state-machine/image/state.ts'
import { bytesPerTurn, earlierState, type EarlierStateSource } from './earlier-state.ts'
import type { PastRecords } from './read-records.ts'
import { withSharedRows } from './shared-rows.ts'

/** Heap bytes of changes to a disk table that a subscriber which reads the log may hold. */
const maxStrayBytes = 33_554_432
/** A rebuilt disk table keeps at most this much on the heap. */
const maxUnsavedBytes = 262_144
/** Comparing the rows of this many records takes a few milliseconds. */
const fewRecords = 4_096

/** Makes the states that the node no longer has, for subscribers that read the log. */
export class RefoldedStates {
  readonly #source: EarlierStateSource
  /** The offset after which a state shares no written row with the node's; -Infinity if a whole table is a copy. */
  readonly #forkedAt = new WeakMap<State, number>()

  constructor(source: EarlierStateSource) {
    this.#source = source
  }

  has(state: State): boolean {
    return this.#forkedAt.has(state)
  }

  /** Whether comparing `state` with `newest` would read far more than the rows that were written between them. */
  isApart(state: State, newest: State): boolean {
    const refolded = state.offset - (this.#forkedAt.get(state) ?? state.offset)
    return refolded > newest.offset - state.offset + fewRecords
  }

  /** See {@link earlierState}. */
  async rebuild(
    offset: number,
    live: State,
    signal: Pick<AbortSignal, 'aborted'>,
  ): Promise<State | undefined> {
    const { engine } = this.#source
    const copy = await earlierState(this.#source, offset, signal)
    if (copy === undefined || signal.aborted) return undefined
    const state = await withSharedRows(copy, live)
    await DiskState.of(engine, state)?.save(state.images, maxUnsavedBytes)
    const isShared = engine.tables.every(({ slot }) => state.images[slot.index] instanceof RowMap)
    this.#forkedAt.set(state, isShared ? offset : -Infinity)
    return state
  }

  /** Folds in short steps. */
  async fold(before: State, past: readonly PastRecords[]): Promise<State> {
    if (past.length === 0) return before
    const { engine } = this.#source
    const disk = DiskState.of(engine, before)
    let state = before
    let bytes = 0
    for (const some of past) {
      state = engine.fold(state, some.records, some)
      bytes += some.records.length
      if (bytes < bytesPerTurn) continue
      bytes = 0
      if (disk?.maySpill(state.images) === true) await disk.spill(state.images)
      await afterOthers()
    }
    this.#forkedAt.set(state, this.#forkedAt.get(before) ?? before.offset)
    return state
  }

  /** Prepares a state whose image a subscriber gets. */
  async index(state: State): Promise<void> {
    for (const _ of this.#source.engine.indexes.buildAll(state)) await afterOthers()
  }

  /** `state`, or a copy with files of its own if it has strayed too far from files that it must not write to. */
  async spillable(state: State): Promise<State> {
    const { engine, newScratch } = this.#source
    const disk = DiskState.of(engine, state)
    if (disk === undefined || newScratch === undefined || disk.maySpill(state.images)) return state
    if (disk.mapsIn(state.images).every(({ unsavedBytes }) => unsavedBytes < maxStrayBytes)) return state
    const scratch = newScratch()
    const loader = engine.loader({ empty: scratch.empty })
    for (const piece of engine.snapshot(state)) {
      loader.add(piece)
      await scratch.spill(loader.images)
      await afterOthers()
    }
    const copy = loader.finish()
    this.#forkedAt.set(copy, -Infinity)
    return copy
  }
}

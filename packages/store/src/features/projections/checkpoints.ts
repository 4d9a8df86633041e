import { type Clock, sleep } from '@quorate/base'
import type { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import { timeSlice } from '../../node/time-slice.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'

/** The tables of a projection after every event up to `offset`. */
export interface Checkpoint {
  readonly state: State
  readonly offset: number
}

/** The latest state of a projection. */
export interface Taken extends Checkpoint {
  /** False for a draft that is not served, and for a state with events that a purge covers. Neither may become a checkpoint. */
  readonly isChecked: boolean
}

/** Identifies the code that a checkpoint is valid for. */
export interface CheckpointName {
  readonly fingerprint: string
  /** Changes with the fields and the tags of its events. */
  readonly events: string
  /** See {@link typesOf}. */
  readonly packed?: string | undefined
}

/** Where one projection keeps its tables and its checkpoint. */
export interface ProjectionStorage {
  /** @returns undefined if there is none of this version of the projection @throws if it is damaged */
  load(index: EventIndex | undefined): Promise<Checkpoint | undefined>
  /** Starts over. The last checkpoint stays until the next one. @returns the state without events */
  reset(): State
  /** Whether to save the latest state now. */
  isDue(state: State, unsavedEvents: number): boolean
  /** Whether the projection must wait for the save in progress. @default false */
  readonly isFull?: boolean
  /** Resolves after the next attempt of the save in progress, with the reason if it is to be repeated. */
  attempted?(): Promise<StoreError | undefined>
  /** Whether a read has failed, so that the projection must start over. @default false */
  readonly isDamaged?: boolean
  /** Saves what `take` returns. @returns its offset, if that is now a durable checkpoint @throws if the index closes or fails */
  save(take: () => Taken): Promise<number | undefined>
  /** The handler of the notice at this offset has changed the tables. */
  noticed?(offset: number): void
  /**
   * Removes from the projection's files what the erasures up to offset `until` have erased. The caller
   * ensures that the latest state has none of it, and that no save runs meanwhile.
   */
  purge?(until: number, take: () => Taken): Promise<void>
  /** Lets a save that keeps failing end. */
  stopRetrying?(): Promise<void>
  close?(): Promise<void>
  /** Deletes the files that the index does not hold. */
  discard?(): Promise<void>
}

/** Dependencies of a {@link ProjectionStorage}. */
export interface CheckpointsOptions {
  readonly indexer: Indexer
  readonly engine: Machine
  readonly clock: Clock
  readonly name: string
  readonly code: CheckpointName
}

/** A checkpoint is saved after this many events, or one for every 64 bytes of the last if that is more. */
const minEventsBetween = 1_000
const bytesPerEvent = 64
const rowsPerStep = 2000

/** Keeps a projection on the heap, and its checkpoints in the node's index. They are discarded with it, and move with a rewrite. */
export class Checkpoints implements ProjectionStorage {
  readonly #options: CheckpointsOptions
  /** The size of the latest checkpoint. */
  #bytes = 0

  constructor(options: CheckpointsOptions) {
    this.#options = options
  }

  async load(index: EventIndex | undefined): Promise<Checkpoint | undefined> {
    const { engine, name, code } = this.#options
    const header = index?.checkpoints.header(name)
    if (header?.fingerprint !== code.fingerprint || (header.events ?? code.events) !== code.events)
      return undefined
    if (!engine.schema.types.packed.covers(header.packed)) return undefined
    const loader = engine.loader()
    for await (const piece of this.#paced(index!.checkpoints.read(name))) loader.add(piece)
    const state = loader.finish()
    return (await hasTypes(this.#options, header, state)) ? { state, offset: header.offset } : undefined
  }

  reset(): State {
    const { engine } = this.#options
    return engine.migrated(engine.empty)
  }

  isDue(_: State, unsavedEvents: number): boolean {
    return unsavedEvents >= Math.max(minEventsBetween, this.#bytes / bytesPerEvent)
  }

  save(take: () => Taken): Promise<number | undefined> {
    const { indexer, engine, name, code } = this.#options
    return indexer.withCheckpoints(async () => {
      const { index } = indexer
      const { state, offset, isChecked } = take()
      if (index === undefined || !isChecked) return undefined
      const pieces = this.#paced(engine.snapshot(state))
      await index.checkpoints.write(name, { ...code, offset }, pieces, () => indexer.flush(index))
      return offset
    })
  }

  /** Counts the bytes of `pieces`, and yields to the event loop after each. */
  async *#paced(
    pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    this.#bytes = 0
    for await (const piece of pieces) {
      this.#bytes += piece.length
      yield piece
      await sleep(this.#options.clock, 0)
    }
  }
}

/** The types of a projection's tables, as JSON: those of the packed values by place, and the checksum of all output types. */
export function typesOf({ schema: { types } }: Machine): string | undefined {
  return types.all.isEmpty
    ? undefined
    : JSON.stringify({ ...types.packed.byPlace, 'types-1': types.checksum })
}

/** Whether the rows of a checkpoint have the present types. It reads them only if they were written with others. */
export async function hasTypes(
  { engine, clock }: { readonly engine: Machine; readonly clock: Clock },
  header: Pick<CheckpointName, 'packed'>,
  state: State,
): Promise<boolean> {
  const { types } = engine.schema
  if (header.packed === typesOf(engine)) return true
  let hasRoom = timeSlice(clock, rowsPerStep)
  for (const misfit of types.all.inState(state)) {
    if (misfit !== undefined) return false
    if (hasRoom()) continue
    await sleep(clock, 0)
    hasRoom = timeSlice(clock, rowsPerStep)
  }
  return true
}

/** Keeps a projection on a node that has no index, and so no checkpoints. */
export function withoutCheckpoints(engine: Machine): ProjectionStorage {
  return {
    load: () => Promise.resolve(undefined),
    reset: () => engine.migrated(engine.empty),
    isDue: () => false,
    save: () => Promise.resolve(undefined),
  }
}

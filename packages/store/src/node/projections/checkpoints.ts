import { type Clock, sleep } from '@quorate/base'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'

/** The tables of a projection after every event up to `offset`. */
export interface Checkpoint {
  readonly state: State
  readonly offset: number
}

/** Identifies the code that a checkpoint is valid for. */
export interface CheckpointName {
  readonly fingerprint: string
  /** Changes with the fields and the tags of its events. */
  readonly events: string
}

/** Stores the checkpoints of one projection in the node's index. They are discarded with it, and move with a rewrite. */
export class Checkpoints {
  /** The size of the latest checkpoint. */
  bytes = 0
  readonly #indexer: Indexer
  readonly #engine: Machine
  readonly #clock: Clock
  readonly #name: string
  readonly #code: CheckpointName

  constructor(indexer: Indexer, engine: Machine, clock: Clock, name: string, code: CheckpointName) {
    this.#indexer = indexer
    this.#engine = engine
    this.#clock = clock
    this.#name = name
    this.#code = code
  }

  /** @returns undefined if there is none of this version of the projection @throws IndexDamagedError */
  async load({ checkpoints }: EventIndex): Promise<Checkpoint | undefined> {
    const header = checkpoints.header(this.#name)
    const { fingerprint, events } = this.#code
    if (header?.fingerprint !== fingerprint || (header.events ?? events) !== events) return undefined
    const loader = this.#engine.loader()
    for await (const piece of this.#paced(checkpoints.read(this.#name))) loader.add(piece)
    return { state: loader.finish(), offset: header.offset }
  }

  /** @throws Error if the index is closed or fails meanwhile */
  save(index: EventIndex, { state, offset }: Checkpoint): Promise<void> {
    const pieces = this.#paced(this.#engine.snapshot(state))
    return index.checkpoints.write(this.#name, { ...this.#code, offset }, pieces, () =>
      this.#indexer.flush(index),
    )
  }

  /** Counts the bytes of `pieces`, and yields to the event loop after each. */
  async *#paced(
    pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    this.bytes = 0
    for await (const piece of pieces) {
      this.bytes += piece.length
      yield piece
      await sleep(this.#clock, 0)
    }
  }
}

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

/** Names the pieces of the latest checkpoint. */
interface Pointer {
  readonly fingerprint: string
  /** See {@link CheckpointName}. Release bfdfcf1 stored none. */
  readonly events?: string
  readonly offset: number
  /** Checkpoints alternate between two sets of keys, so that an interrupted one leaves the previous one whole. */
  readonly slot: number
  readonly pieces: number
}

const flushBytes = 4_194_304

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
  async load(index: EventIndex): Promise<Checkpoint | undefined> {
    const pointer = this.#pointer(index)
    if (
      pointer?.fingerprint !== this.#code.fingerprint ||
      (pointer.events ?? this.#code.events) !== this.#code.events
    )
      return undefined
    const loader = this.#engine.loader()
    for (let number = 0; number < pointer.pieces; number++) {
      const [piece] = await index.storage.requireAll([this.#key(pointer.slot, number)])
      loader.add(piece!)
      this.bytes += piece!.length
    }
    return { state: loader.finish(), offset: pointer.offset }
  }

  /** @throws Error if the index is closed or fails meanwhile */
  async save(index: EventIndex, { state, offset }: Checkpoint): Promise<void> {
    const slot = 1 - (this.#pointer(index)?.slot ?? 0)
    let pieces = 0
    this.bytes = 0
    for (const piece of this.#engine.snapshot(state)) {
      index.storage.put(this.#key(slot, pieces++), piece)
      this.bytes += piece.length
      await (index.bufferedBytes >= flushBytes ? this.#indexer.flush(index) : sleep(this.#clock, 0))
    }
    const pointer: Pointer = { ...this.#code, offset, slot, pieces }
    index.storage.put(`p ${this.#name}`, Buffer.from(JSON.stringify(pointer)))
    await this.#indexer.flush(index)
  }

  #pointer(index: EventIndex): Pointer | undefined {
    const bytes = index.storage.get(`p ${this.#name}`)
    return bytes && (JSON.parse(Buffer.from(bytes).toString()) as Pointer)
  }

  #key(slot: number, number: number): string {
    return `p${slot}.${number} ${this.#name}`
  }
}

import type { OrderedMap } from './ordered-map.ts'

/** Every part of a store at one offset, including what newer definitions wrote. Immutable. */
export class State {
  /** Of the next record: how many were folded since the store began. */
  readonly offset: number
  /** For the engine: the images by slot. */
  readonly images: readonly unknown[]
  /** For the engine: state-setting records of unknown types, by type and key. */
  readonly carried: OrderedMap<Uint8Array>
  /** For the engine: the CRC-32 of all records. */
  readonly recordsHash: number
  /** For the engine: the CRC-32 of all that followed from events. */
  readonly effectsHash: number

  constructor(fields: Pick<State, 'offset' | 'images' | 'carried' | 'recordsHash' | 'effectsHash'>) {
    this.offset = fields.offset
    this.images = fields.images
    this.carried = fields.carried
    this.recordsHash = fields.recordsHash
    this.effectsHash = fields.effectsHash
  }

  /** The same state in another form. */
  withImages(images: readonly unknown[]): State {
    const { offset, carried, recordsHash, effectsHash } = this
    return new State({ images, offset, carried, recordsHash, effectsHash })
  }

  /**
   * Equal on all nodes at the same offset, or one of them folded something else: an event's `changes` was edited, or
   * memory is bad. It covers every record and every row that followed from one, 53 bits in all.
   */
  get hash(): number {
    return (this.effectsHash >>> 0) * 2 ** 21 + (this.recordsHash >>> 11)
  }
}

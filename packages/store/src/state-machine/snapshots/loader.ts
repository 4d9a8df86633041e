import { errorText, isInstance } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { Compiled } from '../apply/compiled.ts'
import { RecordApplier } from '../apply/record-applier.ts'
import { RowMap } from '../image/row-map.ts'
import type { State } from '../image/state.ts'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { emptyState, formatVersion } from './snapshot.ts'

/** No record is larger, nor is a piece much. */
const maxPieceBytes = 256 * 2 ** 20

/** Options of a {@link Loader}. */
export interface LoaderOptions {
  /** Leaves the indexes to be built in bulk, which is faster: see `PostponedIndexes`. @default false */
  readonly postponesIndexes?: boolean
  /** The empty state to fill. @default all tables are on the heap */
  readonly empty?: State | undefined
}

/** Builds a state from the bytes of a snapshot, as they come. */
export class Loader {
  readonly #applier: RecordApplier
  readonly #reader = new ByteReader()
  /** The beginning of a piece whose end is yet to come. */
  readonly #begun = new ByteWriter()
  readonly #postponesIndexes: boolean
  #head: Pick<State, 'offset' | 'recordsHash' | 'effectsHash'> | undefined
  #isComplete = false

  constructor(
    compiled: Compiled,
    { postponesIndexes = false, empty = emptyState(compiled) }: LoaderOptions = {},
  ) {
    this.#postponesIndexes = postponesIndexes
    this.#applier = new RecordApplier(compiled, empty, 0)
  }

  /** What is loaded so far, by slot. The next bytes may change it in place. */
  get images(): readonly unknown[] {
    return this.#applier.images
  }

  /**
   * Consumes the next bytes, which may be split anywhere, and does not retain them.
   *
   * @throws STORE_SNAPSHOT_INVALID
   */
  add(bytes: Uint8Array): void {
    this.#begun.raw(bytes)
    const { bytes: all, length } = this.#begun
    let start = 0
    while (length - start >= 4) {
      const end = start + 4 + all.readUInt32BE(start)
      if (end - start > maxPieceBytes) throw invalid('one of its pieces is too large')
      if (end > length) break
      this.#take(all, start + 4, end)
      if (this.#postponesIndexes) this.#dropIndexes()
      start = end
    }
    all.copyWithin(0, start, length)
    this.#begun.length = length - start
  }

  /** @throws STORE_SNAPSHOT_INVALID: the end is missing */
  finish(): State {
    if (this.#head === undefined || !this.#isComplete) throw invalid('its end is missing')
    this.#applier.offset = this.#head.offset
    return this.#applier.stateWith(this.#head.recordsHash, this.#head.effectsHash)
  }

  /** After each piece, because a table with migrations becomes a `RowMap` only with its first record. */
  #dropIndexes(): void {
    const { images } = this.#applier
    for (const [i, image] of images.entries()) if (image instanceof RowMap) images[i] = image.withoutIndexes()
  }

  #take(bytes: Uint8Array, start: number, end: number): void {
    if (this.#isComplete) throw invalid('something follows its end')
    const from = this.#reader.reset(bytes, start, end)
    try {
      if (this.#head === undefined) {
        const values = from.array()
        const version = from.number()
        if (values !== 4 || version !== formatVersion)
          throw invalid(`version ${version} of its format is unknown`)
        this.#head = { offset: from.number(), recordsHash: from.number(), effectsHash: from.number() }
      } else if (start === end) this.#isComplete = true
      else while (!from.isAtEnd) this.#applier.fold(from)
    } catch (error) {
      if (isInstance(error, StoreError)) throw error
      throw invalid(errorText(error), error, this.#applier.lastSlot?.name)
    }
  }
}

function invalid(reason: string, cause?: unknown, type?: string): StoreError {
  return new StoreError(
    'STORE_SNAPSHOT_INVALID',
    `a snapshot cannot be loaded: ${reason}`,
    type === undefined ? {} : { type },
    { cause },
  )
}

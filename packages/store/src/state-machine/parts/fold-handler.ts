import type { Any } from '../../schema/definition/any.ts'
import { isDeepStrictEqual } from 'node:util'
import type { Fold, FoldSteps } from '../../schema/definition/parts.ts'
import type { Slot } from '../../schema/definition/plan.ts'
import { StoreError } from '../../errors.ts'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { action } from '../../schema/record.ts'
import type { PartShape } from '../../schema/codecs/shape.ts'
import { DataHandler } from './data-handler.ts'
import { type Access, assertWritable, type Folding, type PartHandler } from './part-handler.ts'

/** Keeps an image that is folded by hand. */
export class FoldHandler extends DataHandler implements PartHandler {
  readonly empty: unknown
  readonly shape: PartShape
  readonly #how: FoldSteps<Any, unknown>

  /** @throws ValueError */
  constructor(slot: Slot, part: Fold<Any, unknown>) {
    super(slot, part, action.fold)
    const { how } = part
    this.#how = how
    this.empty = how.empty()
    this.shape = { kind: 'fold', fields: this.fields.shapes }
  }

  fold(
    itsAction: number,
    count: number,
    from: ByteReader,
    { images, offset, now, isExecuting }: Folding,
  ): void {
    const data = this.read(itsAction, count, from)
    if (isExecuting) assertWritable(this, data)
    const { index } = this.slot
    images[index] = this.#how.step(images[index], data as never, { offset, now })
  }

  /** Appends the records that rebuild `image`, and yields each as it is read back. @throws ValueError */
  *recordsOf(image: unknown, out?: ByteWriter): Generator<unknown, void, undefined> {
    const reader = new ByteReader()
    for (const data of this.#how.snapshot(image)) {
      const to = out ?? new ByteWriter(64)
      const start = to.length
      this.write(to, { data }, false)
      reader.reset(to.bytes, start, to.length)
      const count = reader.array() - 2
      reader.skip()
      yield this.read(reader.number(), count, reader)
    }
  }

  /** @throws STORE_SNAPSHOT_INVALID: its records would give another image */
  *snapshot(out: ByteWriter, image: unknown): Generator<void, void, undefined> {
    let rebuilt = this.empty
    for (const data of this.recordsOf(image, out)) {
      rebuilt = this.#how.step(rebuilt, data as never, { offset: 0, now: 0 })
      yield
    }
    if (isDeepStrictEqual(rebuilt, image)) return
    throw new StoreError(
      'STORE_SNAPSHOT_INVALID',
      `the records from the snapshot() of ${this.slot.name} rebuild a different image`,
    )
  }

  view(image: unknown): unknown {
    return image
  }

  writer(access: Access): ImageWriter {
    return new ImageWriter(access, this)
  }
}

class ImageWriter {
  readonly #access: Access
  readonly #handler: PartHandler

  constructor(access: Access, handler: PartHandler) {
    this.#access = access
    this.#handler = handler
  }

  get image(): unknown {
    return this.#access.image(this.#handler)
  }
  record(data: unknown): void {
    this.#access.write(this.#handler, { data })
  }
}

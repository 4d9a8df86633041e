import { ByteReader, maxDepth } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { packedCodec } from '../../schema/codecs/packed-codec.ts'
import { readPlain, writePlain } from '../../schema/codecs/plain-value.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'

/** A result may wrap a row whose untyped data is nested to the limit. */
const depth = -maxDepth
const packed = packedCodec('result', depth)

/** Notes which of the binary values are Buffers. */
class ResultWriter extends ByteWriter {
  binaries = 0
  readonly buffers: number[] = []

  override binary(value: Uint8Array): void {
    if (Buffer.isBuffer(value)) this.buffers.push(this.binaries)
    this.binaries += 1
    super.binary(value)
  }
}

class ResultReader extends ByteReader {
  #binaries = 0
  readonly #buffers: ReadonlySet<number>

  constructor(buffers: readonly number[]) {
    super()
    this.#buffers = new Set(buffers)
  }

  override binary(): Uint8Array {
    const bytes = super.binary()
    return this.#buffers.has(this.#binaries++) ? Buffer.from(bytes.buffer) : bytes
  }
}

const out = new ResultWriter()

/**
 * Encodes anything that a table can hold. Plain data keeps the form that every release reads; the positions of its Buffers follow
 * it, where earlier releases do not look. Only values with a set or a map are packed.
 *
 * @throws ValueError
 */
export function writeValues(values: readonly unknown[]): Uint8Array {
  out.length = out.binaries = out.buffers.length = 0
  try {
    writePlain(out, values, depth)
    if (out.buffers.length > 0) writePlain(out, out.buffers)
  } catch (error) {
    if (!(error instanceof ValueError)) throw error
    out.length = 0
    packed.write(out, values, false)
  }
  return out.copy()
}

/** Decodes the output of {@link writeValues}. @throws UnreadableBytesError */
export function readValues(bytes: Uint8Array): unknown {
  const from = new ByteReader().reset(bytes)
  if ((from.next & 0xf0) !== 0x90) return packed.read(from)
  const values = readPlain(from, depth)
  return from.isAtEnd ? values : readPlain(new ResultReader(from.numbers()).reset(bytes), depth)
}

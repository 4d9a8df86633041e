import t from 'tap'
import { ByteReader } from '../../src/schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import type { Codec } from '../../src/schema/codecs/codec.ts'
import { packedCodec } from '../../src/schema/codecs/packed-codec.ts'
import { asInput } from '../../src/schema/definition/marked.ts'

const input = packedCodec('input')
const stored = packedCodec('object')
/** Large enough for the codec to reuse its work. */
const documentOf = (value: unknown) => ({ text: 'x'.repeat(300), value })

function write(codec: Codec, value: unknown): Uint8Array {
  const out = new ByteWriter()
  codec.write(out, documentOf(value), false)
  return out.copy()
}

function read(codec: Codec, bytes: Uint8Array): unknown {
  return (codec.read(new ByteReader().reset(bytes)) as { value: unknown }).value
}

/** The stored bytes and what they decode to, or the error. */
function storedAfter(given: unknown, value: unknown): unknown {
  read(input, write(input, given))
  try {
    const bytes = write(stored, value)
    return [Buffer.from(bytes).toString('hex'), read(stored, bytes)]
  } catch (error) {
    return String(error)
  }
}

t.test('what is stored does not depend on the input before it', async (t) => {
  const valid = [
    [0, -0, 0n, 1, '1', NaN, null, undefined, new Date(0), new Date(1), asInput(1)],
    [
      [],
      [1],
      [2],
      [3],
      [1, 2],
      [undefined],
      new Set([1]),
      new Map([['a', 1]]),
      Buffer.of(1),
      Uint8Array.of(1),
    ],
    [{}, { a: 1 }, { a: 2 }, { a: undefined }, { b: undefined }, { a: 1, b: 1 }, { b: 1, a: 1 }],
  ].flat()
  const invalid = [Object.assign([], { length: 1 }), { [Symbol.iterator]: () => [].values() }, new WeakMap()]
  for (const value of [...valid, ...invalid]) {
    const expected = storedAfter('unrelated', value)
    t.strictSame(
      valid.map((given) => storedAfter(given, value)),
      valid.map(() => expected),
    )
  }
})

t.test('changing a decoded input does not change the next decoding', async (t) => {
  const bytes = write(input, [new Date(5), Buffer.of(1), Uint8Array.of(2)])
  const [date, ...arrays] = read(input, bytes) as [Date, ...Uint8Array[]]
  date.setTime(6)
  for (const array of arrays) array.fill(9)
  t.strictSame(read(stored, bytes), [new Date(5), Buffer.of(1), Uint8Array.of(2)])
})

t.test('every decoding of an input counts its elements', async (t) => {
  const bytes = write(input, [1, 2, 3])
  for (const codec of [input, stored]) {
    const from = new ByteReader().reset(bytes)
    codec.read(from)
    t.equal(from.elements, 6)
  }
})

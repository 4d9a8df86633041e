import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import t from 'tap'
import { z } from 'zod'
import { ByteReader } from '../../src/schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { codecOf, fieldsCodecOf } from '../../src/schema/codecs/schema.ts'

const text = fc.oneof(
  fc.string({ unit: fc.constantFrom('a', 'b', 'Ã', '©', 'é', '\u0080', '漢', '😀'), maxLength: 40 }),
  fc.string({ minLength: 22, maxLength: 22 }),
)
const number = fc.oneof(
  fc.integer({ min: -40, max: 200 }),
  fc.integer(),
  fc.maxSafeInteger(),
  fc.constant(-0),
)
const row = fc.record(
  { id: text, numbers: fc.array(number, { maxLength: 20 }), texts: fc.array(text, { maxLength: 4 }) },
  { noNullPrototype: true },
)

t.test('rows stay as they were read when their buffer is used again', async () => {
  const codec = fieldsCodecOf({
    fields: {
      id: z.string(),
      numbers: z.array(z.int()),
      texts: z.array(z.string()).default([]),
    },
  })
  const out = new ByteWriter()
  const from = new ByteReader()
  await fc.assert(
    fc.property(fc.array(row, { maxLength: 8 }), fc.boolean(), (rows, freezes) => {
      out.length = 0
      const counts = rows.map((each) => codec.write(out, each, true))
      from.reset(out.bytes, 0, out.length)
      from.freezes = freezes
      const read = counts.map((count) => codec.read(from, count))
      out.bytes.fill(0x61)
      assert.deepEqual(read, rows)
    }),
    { seed: 1, numRuns: 5_000 },
  )
})

t.test('an array of numbers has the bytes of its numbers, whatever they are', async () => {
  const numbers = codecOf(z.array(z.number()))
  const any = codecOf(z.json())
  const bytesOf = (codec: typeof any, value: unknown): string => {
    const out = new ByteWriter()
    codec.write(out, value, true)
    return Buffer.from(out.written()).toString('hex')
  }
  const all = fc.array(fc.oneof(number, fc.double({ noNaN: true, noDefaultInfinity: true })), {
    maxLength: 20,
  })
  await fc.assert(
    fc.property(all, (values) => bytesOf(numbers, values) === bytesOf(any, values)),
    { seed: 1, numRuns: 5_000 },
  )
})

t.test('a non-number in an array of numbers is refused with its path', async (t) => {
  const numbers = codecOf(z.array(z.int()))
  const withHole = Object.assign([], { 0: 1, 2: 3 })
  const wrong: readonly (readonly [unknown[], number])[] = [
    [[1, 2.5], 1],
    [withHole, 1],
    [['1'], 0],
    [[1, 2, null], 2],
    [[true], 0],
  ]
  for (const [values, place] of wrong)
    t.throws(() => numbers.write(new ByteWriter(), values, true), { name: 'ValueError', path: [place] })
  t.throws(() => numbers.write(new ByteWriter(), 5, true), { message: 'expected an array, not 5' })
})

import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import t from 'tap'
import { z } from 'zod'
import { ByteReader } from '../../src/schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { codecOf } from '../../src/schema/codecs/schema.ts'
import { typeChangeOf } from '../../src/schema/packed/type-changes.ts'
import { outputTypeOf } from '../../src/schema/types/output-type.ts'
import { checkOf } from '../../src/schema/types/value-check.ts'
import { typeTableOf } from '../../src/schema/types/value-type.ts'
import { anyValue } from './arbitrary-schema.ts'

/** As another member gets it. */
const valueCheckOf = (schema: z.ZodType) => checkOf(JSON.parse(JSON.stringify(outputTypeOf(schema))))

t.test('no schema contradicts its own type, or a value that it has written', async (t) => {
  const property = fc.property(anyValue, ({ schema, value }) => {
    const codec = codecOf(schema)
    const out = new ByteWriter()
    codec.write(out, value, true)
    const stored = codec.read(new ByteReader().reset(out.written()))
    assert.equal(valueCheckOf(schema)(stored), undefined)
    assert.equal(typeChangeOf(typeTableOf(schema), typeTableOf(schema)).problem, undefined)
  })
  await t.resolves(fc.assert(property, { numRuns: Number(process.env['RUNS'] ?? 300) }))
})

t.test('nor does an output that zod does not hold to the declared type', async (t) => {
  const s = z.string()
  const n = z.number()
  const cases: readonly (readonly [z.ZodType, unknown?])[] = [
    [
      z.record(
        z.enum(['a']).transform((key) => key.toUpperCase()),
        n,
      ),
      { a: 1 },
    ],
    [z.record(s.regex(/^a/), n).and(z.record(s.regex(/^b/), s)), { a: 1, b: 'x' }],
    [
      z
        .object({ a: s })
        .transform(() => ({ b: 1 }))
        .and(z.record(s, s)),
      { a: 'x' },
    ],
    [
      s
        .transform((text) => text || undefined)
        .pipe(s.optional())
        .prefault(''),
    ],
    [z.object({ a: n.default(1) }).default({} as never)],
    [s.default(null as never)],
    [s.optional().default(undefined as never)],
    [n.catch(undefined as never), 'x'],
  ]
  for (const [x, input] of cases) {
    const schema = z.object({ x })
    t.equal(valueCheckOf(schema)(schema.parse({ x: input })), undefined)
    t.match(valueCheckOf(schema)({ x: true }), /stored as boolean/)
  }
})

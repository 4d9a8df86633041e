import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import t from 'tap'
import { ByteReader } from '../../src/schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { codecOf } from '../../src/schema/codecs/schema.ts'
import { typeChangeOf } from '../../src/schema/packed/type-changes.ts'
import { valueCheckOf } from '../../src/schema/packed/value-check.ts'
import { typeTableOf } from '../../src/schema/packed/value-type.ts'
import { anyValue } from './arbitrary-schema.ts'

t.test('no schema contradicts its own type, or a value that it has written', async (t) => {
  const property = fc.property(anyValue, ({ schema, value }) => {
    const codec = codecOf(schema)
    const out = new ByteWriter()
    codec.write(out, value, true)
    const stored = codec.read(new ByteReader().reset(out.written()))
    assert.equal(valueCheckOf(schema, false)(stored), undefined)
    assert.equal(typeChangeOf(typeTableOf(schema), typeTableOf(schema)), undefined)
  })
  t.doesNotThrow(() =>
    fc.assert(property, { numRuns: Number(process.env['RUNS'] ?? 300), includeErrorInReport: true }),
  )
})

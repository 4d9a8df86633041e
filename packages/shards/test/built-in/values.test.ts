import { randomUUID } from 'node:crypto'
import t from 'tap'
import { z } from 'zod'
import { decodeValue, encodeValue } from '../../src/built-in/values.ts'
import { shardTable } from '../../src/index.ts'

/** What a table with the schema `after` reads, if one with `before` has stored `value`. */
function reread(before: z.ZodType, value: unknown, after: z.ZodType = before) {
  const bytes = encodeValue('t', 'k', shardTable('t', before).value, value)
  return decodeValue('t', 'k', shardTable('t', after).value, bytes)
}
const invalid = { code: 'SHARD_VALUE_INVALID' }
const containers: Record<string, [(inner: z.ZodType) => z.ZodType, (value: unknown) => unknown]> = {
  itself: [(inner) => inner, (value) => value],
  object: [(inner) => z.object({ inner }), (inner) => ({ inner })],
  array: [(inner) => z.array(inner), (value) => [value]],
  tuple: [(inner) => z.tuple([inner]), (value) => [value]],
  record: [(inner) => z.record(z.string(), inner), (a) => ({ a })],
  map: [(inner) => z.map(z.string(), inner), (value) => new Map([['a', value]])],
  set: [(inner) => z.set(inner), (value) => new Set([value])],
  union: [(inner) => z.union([z.null(), inner]), (value) => value],
  lazy: [(inner) => z.lazy(() => inner), (value) => value],
  optional: [(inner) => inner.nullable().optional().readonly(), (value) => value],
  catchall: [(inner) => z.object({}).catchall(inner), (a) => ({ a })],
  intersection: [(inner) => z.object({ inner }).and(z.object({ b: z.int() })), (inner) => ({ inner, b: 1 })],
}
const first = z.object({ name: z.string() })

for (const [name, [around, wrap]] of Object.entries(containers))
  t.test(`a value in ${name} has its schema's type, or the call fails`, async (t) => {
    const ann = wrap({ name: 'Ann' })
    const withDefault = around(first.extend({ age: z.int().default(7) }))
    const withComputed = around(first.extend({ id: z.string().default(randomUUID) }))
    t.same(reread(around(first), ann, withDefault), wrap({ name: 'Ann', age: 7 }))
    t.throws(() => reread(around(first), ann, around(first.extend({ age: z.int() }))), invalid)
    t.throws(() => reread(around(first), ann, withComputed), invalid, 'a computed default is not filled in')
    t.throws(() => reread(withDefault, ann, around(first)), invalid, 'an older leader drops no field')
    t.throws(() => reread(around(first), wrap({ name: 'Ann', nmae: 1 })), invalid)
    for (const open of [z.record(z.string(), z.int()), z.looseObject({})]) {
      t.same(reread(around(open), wrap({ a: 1 })), wrap({ a: 1 }))
      t.throws(() => reread(around(open), wrap({ ['__proto__']: 1 })), invalid, 'no key is dropped')
    }
    const stored = encodeValue('t', 'k', withComputed, ann)
    t.same(decodeValue('t', 'k', withComputed, stored), decodeValue('t', 'k', withComputed, stored))
    for (const converting of [
      z.int().transform((n) => n + 1),
      z.string().pipe(z.email()),
      z.preprocess(String, z.string()),
      z.codec(z.string(), z.int(), { decode: Number, encode: String }),
      z.int().overwrite((n) => n + 1),
      z.string().min(3).trim(),
      z.record(z.string().toLowerCase(), z.int()),
      z.coerce.string(),
      z.int().catch(0),
      z.string().min(1).default(''),
    ])
      t.throws(() => shardTable('t', around(z.object({ converting }))), TypeError)
  })

t.test('a field is added and removed in two deployments each', async (t) => {
  const knows = first.extend({ age: z.int().optional() })
  const writes = first.extend({ age: z.int().default(7) })
  t.same(reread(knows, { name: 'Ann' }, first), { name: 'Ann' })
  t.same(reread(writes, { name: 'Ann' }, knows), { name: 'Ann', age: 7 })
})

t.test('values keep their types, and each read is a copy', async (t) => {
  const schema = z.object({
    at: z.date(),
    big: z.bigint(),
    bytes: z.instanceof(Uint8Array),
    tags: z.array(z.string()),
  })
  const value = { at: new Date(5), big: 2n ** 70n, bytes: Uint8Array.of(1), tags: ['a'] }
  const read = reread(schema, value) as typeof value
  t.strictSame(read, value)
  t.equal(read.tags.push('b'), 2)
})

t.test('an asynchronous refinement is an error, and no unhandled rejection', async (t) => {
  t.throws(
    () =>
      reread(
        z.int().refine(() => Promise.reject(new Error('no'))),
        1,
      ),
    invalid,
  )
})

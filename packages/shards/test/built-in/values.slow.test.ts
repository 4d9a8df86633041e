import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import { z } from 'zod'
import { decodeValue, encodeValue } from '../../src/built-in/values.ts'
import { shardCommand, shardTable } from '../../src/index.ts'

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
    // Release 4.6 of zod accepted this URL.
    const link = wrap({ name: 'https://example.org\\docs\\plan.pdf' })
    const withFormat = around(z.object({ name: z.httpUrl() }))
    t.same(reread(around(first), link, withFormat), link, 'a read skips a named format')
    t.throws(() => reread(withFormat, link), invalid, 'a write checks it')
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

t.test("a read skips only zod's named formats", async (t) => {
  const named = [
    z.email(),
    z.string().check(z.cidrv6()),
    z.hostname(),
    z.xor([z.email(), z.uuid()]),
    z.templateLiteral([z.uuid(), ' ', z.email()]),
  ]
  for (const schema of named) t.equal(reread(z.string(), 'a b', schema), 'a b')
  const own = [z.email().min(4), z.url().regex(/c/), z.uuid().startsWith('b'), z.ipv4().refine(() => false)]
  for (const schema of own) t.throws(() => reread(z.string(), 'a b', schema), invalid)
  t.throws(() => reread(z.int(), 1, z.email()), invalid)
  t.equal(reread(z.string(), ' HTTP://a.b ', z.url({ normalize: true })), ' HTTP://a.b ')
  const payment = z
    .object({ id: z.int() })
    .and(z.union([z.object({ iban: z.string() }), z.object({ card: z.string(), limit: z.int().default(5) })]))
  t.same(reread(payment, { id: 1, iban: 'x' }), { id: 1, iban: 'x' })
  const option = (to: z.ZodType, by: string) => z.object({ to, by: z.string().default(by) })
  const either = z.union([option(z.email(), 'mail'), option(z.e164(), 'phone')])
  t.same(reread(z.object({ to: z.string() }), { to: '+4930123456' }, either), {
    to: '+4930123456',
    by: 'phone',
  })
})

t.test('a default is a new copy at every depth, in a table and in an input', async (t) => {
  const make = () => ({
    list: [[0]],
    bytes: new Uint8Array(1),
    at: new Date(0),
    map: new Map([[0, [0]]]),
    set: new Set([[0]]),
  })
  const edit = ({ list, bytes, at, map, set }: ReturnType<typeof make>) => {
    for (const numbers of [list[0]!, map.get(0)!, ...set]) numbers.push(1)
    bytes[0] = at.setTime(1)
  }
  const value = z.custom<ReturnType<typeof make>>((given) => given !== undefined)
  const table = z.object({ value: value.default(make()) })
  const readers = [() => reread(z.object({}), {}, table) as z.output<typeof table>]
  for (const filled of [value.default(make()), value.prefault(make()), value.catch(make())])
    for (const field of [
      filled,
      filled.transform((given) => given),
      z.preprocess(
        (given) => given,
        z.lazy(() => filled),
      ),
    ]) {
      const { input } = shardCommand({}, { value: field }, () => 1)
      readers.push(() => input.parse({ value: undefined }) as z.output<typeof table>)
    }
  for (const read of readers) {
    edit(read().value)
    t.strictSame(read().value, make())
  }
  class Counts extends Map {}
  const fields = {
    bare: z.any().default(() => Object.create(null)),
    counts: z.any().default(() => new Counts()),
  }
  const { bare, counts } = shardCommand({}, fields, () => 1).input.parse({}) as Record<string, object>
  t.strictSame([Object.getPrototypeOf(bare), counts instanceof Counts], [null, true])
  t.throws(() => shardTable('t', z.any().default(new URL('a:b'))), /URL cannot be stored/)
})

t.test('a row may have a million elements', async (t) => {
  t.equal((reread(z.array(z.int()), Array(1_000_000).fill(0)) as number[]).length, 1_000_000)
})

t.test('a long array is checked up to its first invalid item, in a new and in a stored value', async (t) => {
  let checks = 0
  const word = z.string().refine(() => ++checks < 0)
  const words = Array(100_001).fill('')
  t.throws(() => reread(z.array(word), words), { ...invalid, message: /at \[0\]/ })
  t.equal(checks, 1)
  t.throws(
    () => reread(z.unknown(), [{ words }, { words }], z.array(z.object({ words: z.array(word) }))),
    invalid,
  )
  t.equal(checks, 2)
})

t.test('two asynchronous refinements leave no unhandled rejection', async (t) => {
  const schema = z
    .int()
    .refine(() => sleep(20, true))
    .refine(() => Promise.reject(new Error('no')))
  t.throws(() => reread(schema, 1), { ...invalid, message: /must be synchronous/ })
  await sleep(40)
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

for (const [name, [around, wrap]] of Object.entries(containers))
  t.test(`an instance in ${name} is refused, and not flattened`, async (t) => {
    const duration = Temporal.Duration.from('PT1H30M')
    const schema = around(z.object({ hours: z.int() }))
    const message = name === 'union' ? /Invalid input/ : /expected an object, not Duration; spread/
    t.throws(() => reread(schema, wrap(duration)), { ...invalid, message })
    t.same(reread(schema, wrap(Object.assign(Object.create(null), { hours: 1 }))), wrap({ hours: 1 }))
    const loose = around(z.looseObject({}))
    t.doesNotThrow(
      () => reread(around(z.date()), wrap(new Date(0)), loose),
      'the guard refuses no stored row',
    )
  })

t.test('a schema of a zod before 4.5 is refused', async (t) => {
  const name = z.string()
  Object.assign(name._zod, { version: { major: 4, minor: 4, patch: 3 } })
  const refusal = { name: 'TypeError', message: /zod 4\.4\.3.*install zod 4\.5/ }
  t.throws(() => shardTable('t', z.object({ name })), refusal)
  t.throws(() => shardCommand({}, { name }, () => undefined), refusal)
})

// Own process: it registers an extension of msgpackr.
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { addExtension, Unpackr } from 'msgpackr'
import t from 'tap'
import { z } from 'zod'
import {
  ByteReader,
  maxDepth,
  maxElements,
  UnreadableBytesError,
} from '../../src/schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { codecOf } from '../../src/schema/codecs/schema.ts'
import { ValueError } from '../../src/schema/codecs/value-error.ts'
import { anyValue, withoutUndefined } from './arbitrary-schema.ts'

function write(schema: z.ZodType, value: unknown, check = true): Uint8Array {
  const out = new ByteWriter(8)
  codecOf(schema).write(out, value, check)
  return out.written()
}

function read(schema: z.ZodType, bytes: Uint8Array): unknown {
  const from = new ByteReader().reset(bytes)
  const value = codecOf(schema).read(from)
  if (!from.isAtEnd) throw new Error('bytes are left over')
  return value
}

t.test('what is written is read again, whatever the schema', async () => {
  await fc.assert(
    fc.property(anyValue, ({ schema, value }) => {
      const bytes = write(schema, value)
      const again = read(schema, bytes)
      const isSame = isDeepStrictEqual(withoutUndefined(again), withoutUndefined(schema.parse(value)))
      return isSame && Buffer.compare(write(schema, again, false), bytes) === 0
    }),
    { seed: 1, numRuns: 500 },
  )
})

t.test('the bytes are MessagePack that others can read', async () => {
  const unpackr = new Unpackr({ useRecords: false })
  addExtension({
    type: 0x51,
    unpack: (packed) => new Unpackr({ useRecords: false }).unpack(packed) as unknown,
  })
  await fc.assert(
    fc.property(anyValue, ({ schema, value }) => {
      const [only, ...more] = unpackr.unpackMultiple(write(schema, value)) as unknown[]
      return only !== Symbol() && more.length === 0
    }),
    { seed: 1, numRuns: 100 },
  )
})

t.test('hostile bytes end in an error or in a value, in bounded time and room', async () => {
  const hostile = fc.oneof(
    fc.uint8Array({ maxLength: 64 }),
    // Real bytes, with some of them changed.
    fc
      .tuple(anyValue, fc.array(fc.tuple(fc.nat(200), fc.nat(255)), { maxLength: 4 }))
      .map(([{ schema, value }, changes]) => {
        const bytes = write(schema, value).slice()
        for (const [at, byte] of changes) if (at < bytes.length) bytes[at] = byte
        return bytes
      }),
  )
  await fc.assert(
    fc.property(anyValue, hostile, ({ schema }, bytes) => {
      try {
        codecOf(schema).read(new ByteReader().reset(bytes))
      } catch (error) {
        if (!(error instanceof UnreadableBytesError)) throw error
      }
    }),
    { seed: 1, numRuns: 400 },
  )
})

t.test('bytes that promise much get no room for it', async (t) => {
  const many = Buffer.from([0xdd, 0x7f, 0xff, 0xff, 0xff, 0xc0])
  t.throws(() => read(z.array(z.null()), many), UnreadableBytesError)
  t.throws(() => read(z.string(), Buffer.from([0xdb, 0x7f, 0xff, 0xff, 0xff])), UnreadableBytesError)

  const nested = Buffer.alloc(maxDepth + 2, 0x91)
  t.throws(() => read(z.unknown(), nested), { message: `they are nested more than ${maxDepth} deep` })

  // Each element takes one byte, and would be an object with many fields.
  const fields = Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`field${i}`, z.int().default(i)]))
  const out = new ByteWriter()
  out.array(maxElements + 1)
  out.raw(Buffer.alloc(maxElements + 1, 0x90))
  t.throws(() => read(z.array(z.object(fields)), out.written()), {
    message: `they have more than ${maxElements} elements`,
  })
})

t.test('what would come back different is refused, with its path', async (t) => {
  class Account {
    id = 1
  }
  const hole: unknown[] = Object.assign([], { 1: 'a' })
  const circle: Record<string, unknown> = {}
  circle['self'] = circle
  const fields = { list: z.array(z.string()), any: z.unknown(), map: z.record(z.string(), z.int()) }
  const good = { list: [], any: 1, map: {} }
  const cases: readonly (readonly [object, string, (string | number)[]])[] = [
    [{ list: ['a', '\ud800'] }, 'a string with half of a surrogate pair cannot be stored', ['list', 1]],
    [{ list: Object.assign(['a'], { 2: 'b' }) }, 'a hole in an array cannot be stored', ['list', 1]],
    [{ any: { deep: hole } }, 'a hole in an array cannot be stored', ['any', 'deep', 0]],
    [{ any: new Map() }, 'Map cannot be stored', ['any']],
    [{ any: new Account() }, 'Account cannot be stored', ['any']],
    [{ any: { when: new Date(NaN) } }, 'an invalid date cannot be stored', ['any', 'when']],
    [{ any: [Symbol('s')] }, 'a symbol cannot be stored', ['any', 0]],
    [{ any: () => 1 }, 'a function cannot be stored', ['any']],
    [{ any: /x/ }, 'RegExp cannot be stored', ['any']],
    [{ any: new Float64Array(1) }, 'Float64Array cannot be stored', ['any']],
    [
      { map: JSON.parse('{"__proto__":1}') },
      `'__proto__' is not allowed as a property name`,
      ['map', '__proto__'],
    ],
    [{ map: { x: 1.5 } }, 'expected a safe integer, not 1.5', ['map', 'x']],
    [{ more: 1 }, 'there is no such field', ['more']],
  ]
  for (const [change, message, path] of cases) {
    t.throws(
      () => write(z.object(fields), { ...good, ...change }),
      { name: 'ValueError', message, path },
      message,
    )
  }
  t.throws(() => write(z.unknown(), circle), {
    message: `it is nested more than ${maxDepth} deep, or holds itself`,
  })
  t.throws(() => write(z.object(fields), Object.assign(new Account(), good)), ValueError)
})

t.test('-0, large numbers and what JSON does not know survive', async (t) => {
  const values = [
    -0,
    2 ** 53,
    -(2 ** 31) - 1,
    2 ** 32 - 1,
    2 ** 32,
    1e300,
    undefined,
    10n ** 30n,
    new Date(-1),
    { a: undefined },
  ]
  for (const value of values) t.strictSame(read(z.unknown(), write(z.unknown(), value)), value)
  t.ok(Object.is(read(z.number(), write(z.number(), -0)), -0))
})

t.test('refinements are checked by the leader, not during a fold', async (t) => {
  const name = z.string().trim().min(2)
  t.throws(() => write(name, 'a'), { message: 'Too small: expected string to have >=2 characters' })
  t.equal(read(name, write(name, 'a', false)), 'a')
  t.equal(read(name, write(name, ' abc ')), 'abc', 'a check may correct the value')

  const range = z
    .object({ from: z.int(), to: z.int() })
    .refine(({ from, to }) => from < to, { message: 'to comes first', path: ['to'] })
  t.throws(() => write(z.array(range), [{ from: 2, to: 1 }]), { message: 'to comes first', path: [0, 'to'] })
})

t.test('limits of length and size are those that zod has, and say what zod says', async (t) => {
  const texts = ['', 'a', 'ab', 'abc', '\u{1F600}', 'abcd']
  const numbers = [-1, 0, 0.5, 1, 2, 3]
  const lists = [[], [1], [1, 2], [1, 2, 3], [-1]]
  const cases: readonly (readonly [z.ZodType, readonly unknown[]])[] = [
    [z.string().min(1).max(3), texts],
    [z.string().length(2, 'two'), texts],
    [z.array(z.int().min(0)).max(2), lists],
    [z.array(z.int()).nonempty().nullable(), [null, ...lists]],
    [z.number().positive().lt(2), numbers],
    [z.number().nonnegative().lte(2), numbers],
    [z.object({ name: z.string().max(2) }), texts.map((name) => ({ name }))],
  ]
  for (const [schema, values] of cases)
    for (const value of values) {
      const parsed = schema.safeParse(value)
      const write = (): unknown => codecOf(schema).write(new ByteWriter(), value, true)
      if (parsed.success) t.doesNotThrow(write, JSON.stringify(value))
      else t.throws(write, { message: parsed.error.issues[0]!.message, path: parsed.error.issues[0]!.path })
    }
})

const endless = (): z.ZodType => z.lazy(() => z.array(endless()))

t.test('schemas whose values cannot be stored are refused, with their path', async (t) => {
  const cases: readonly (readonly [z.ZodType, (string | number)[]])[] = [
    [z.object({ seen: z.map(z.string(), z.symbol()) }), ['seen', '{}']],
    [z.array(z.set(z.function())), ['[]', '[]']],
    [
      z.object({
        at: z
          .string()
          .transform((text) => new URL(text))
          .pipe(z.instanceof(URL)),
      }),
      ['at'],
    ],
    [z.promise(z.string()), []],
    [z.object({ constructor: z.string() }), ['constructor']],
    [z.object({ 1: z.string() }), ['1']],
    [z.object({ n: z.int().default('one' as never) }), ['n']],
    [endless(), []],
  ]
  for (const [schema, path] of cases) t.throws(() => codecOf(schema), { name: 'ValueError', path })
})

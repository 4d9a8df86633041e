// Virtual time.
import assert from 'node:assert/strict'
import { errorCode } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { openStore, outline } from '../../src/index.ts'
import { inMemory, version } from '../support/versions.ts'

/** Each schema is offered every value, and is written with those that it accepts. */
const values: readonly unknown[] = [
  undefined,
  null,
  'x',
  'y',
  '1n',
  'a@example.com',
  0,
  3,
  1.5,
  true,
  1n,
  new Date(3),
]
  .flatMap((value): unknown[] => [value, [value], { p: value }, new Set([value])])
  .concat({}, [[]], { p: 3, q: 'x' }, { q: 3 })

const cores: readonly z.ZodType[] = [
  z.string(),
  z.email(),
  z.enum(['x']),
  z.enum(['x', 'y']),
  z.number(),
  z.int(),
  z.int().min(1),
  z.boolean(),
  z.bigint(),
  z.literal(1n),
  z.date(),
  // A property that is undefined is read back as absent.
  z.unknown().optional(),
  z.union([z.string(), z.number()]),
  z.union([z.number(), z.null(), z.string()]),
]

/** A schema as a list of choices, so that a pair can differ in few of them. */
function schemaOf([core = 0, inner = 0, container = 0, outer = 0]: readonly number[]): z.ZodType {
  const item = wrapped(cores[core % cores.length]!, inner)
  const containers = [
    item,
    item,
    z.array(item),
    z.set(item),
    z.strictObject({ p: item }),
    z.strictObject({ q: item }),
    z.strictObject({ p: item, q: z.string().optional() }),
    z.record(z.string(), item),
    z.tuple([item]),
  ]
  return wrapped(containers[container % containers.length]!, outer)
}

/** zod takes a Set or a Date for an empty object, and the store does not. */
function accepts(schema: z.ZodType, value: unknown): boolean {
  // Nor does z.unknown() take a Set here.
  if (value instanceof Set && schema.safeParse(Symbol()).success) return false
  const { success, data } = schema.safeParse(value)
  return success && (value === undefined || data?.constructor === value?.constructor)
}

function wrapped(schema: z.ZodType, choice: number): z.ZodType {
  const [one, other = one] = values.filter((value) => value !== undefined && accepts(schema, value))
  const choices = [schema, schema, schema.optional(), schema.nullable(), schema.nullish()]
  if (one !== undefined) choices.push(schema.default(schema.parse(one)), schema.default(schema.parse(other)))
  return choices[choice % choices.length]!
}

function pairOf(random: SeededRandom): readonly [Record<string, z.ZodType>, Record<string, z.ZodType>] {
  const choices = Array.from({ length: 4 }, () => random.upTo(1000))
  const changed = choices.map((choice) => (random.chance(0.3) ? random.upTo(1000) : choice))
  const [a, b] = [schemaOf(choices), schemaOf(changed)]
  const last = z.int().default(9)
  return random.pick([
    [{ a }, { a: b }],
    [{ a }, { a: b }],
    [
      { a, last },
      { a: b, last },
    ],
    [{ a }, { b: a }],
    [
      { a, last },
      { last, a },
    ],
    [{ a }, { a, b }],
    [{ a, last }, { a }],
  ])
}

/** Reading may fill in what the new schema adds, and must not otherwise differ from what was written. */
function assertKept(before: unknown, after: unknown): void {
  if (before === undefined) return
  if (typeof before !== 'object' || before === null || before instanceof Date)
    return assert.deepEqual(after, before)
  assert.equal(Object.prototype.toString.call(after), Object.prototype.toString.call(before))
  if (before instanceof Set) return assertKept([...before], [...(after as Set<unknown>)])
  // A dropped trailing field is carried along, as in a rollback.
  const isCarried = Object.getOwnPropertySymbols(after).length > 0
  for (const [name, item] of Object.entries(before))
    if (name in (after as object) || !(isCarried || name === 'last'))
      assertKept(item, Reflect.get(after as object, name))
}

t.test('reopening with another schema gives the right rows or is refused', async (t) => {
  const [firstSeed, runs] = [Number(process.env['SEED'] ?? 1), Number(process.env['RUNS'] ?? 250)]
  const outcomes = { opened: 0, refused: 0 }
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    const random = seededRandom(seed)
    const [was, now] = pairOf(random)
    const place = inMemory()
    const rows = values.flatMap((a, i) =>
      accepts(was['a']!, a) && random.chance(0.7) ? [{ id: `${i}`, a }] : [],
    )
    const first = await openStore(version(was), await place())
    await first.execute.put({ rows })
    if (random.chance(0.5)) await first.snapshot()
    const written = [...first.image.r]
    await first.close()

    const outcome = await openStore(version(now), await place()).catch((error: unknown) => {
      assert.equal(errorCode(error), 'STORE_DEFINITION_CHANGED', `seed ${seed}: ${String(error)}`)
      assert.match(String(error), /r\.(a|b|last)\b/)
    })
    await using store = outcome ?? (await openStore(version(was), await place()))
    const read = [...store.image.r]
    outcomes[outcome === undefined ? 'refused' : 'opened'] += 1
    try {
      assert.equal(read.length, written.length)
      assertKept(written, read)
      // The rows are valid under the schema that opened them, and lack no field that its type promises.
      for (const row of read) {
        for (const [name, schema] of Object.entries(outcome === undefined ? was : now)) {
          const value: unknown = Reflect.get(row, name)
          const parsed: unknown = schema.parse(value)
          assertKept(value, parsed)
          assert.ok(value !== undefined || parsed === undefined || schema._zod.optout === 'optional')
        }
      }
    } catch (cause) {
      const outlines = JSON.stringify([was, now].map((fields) => outline(version(fields))))
      throw new Error(`seed ${seed}: ${outlines}: ${String(cause)}`, { cause })
    }
  }
  t.ok(outcomes.opened > runs / 5 && outcomes.refused > runs / 5, JSON.stringify(outcomes))
})

// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { renamedFrom } from '../../src/index.ts'
import { holding, type Kind, open } from '../support/packed.ts'
import { inMemory } from '../support/versions.ts'

const { object, looseObject, literal } = z
const s = z.string()
const n = z.number()
const note = s.optional()
const count = n.optional()
const [a, b] = [literal('a'), literal('b')]

/** A value, and the schemas that open the store in turn. */
type Sequence = readonly [value: object, ...schemas: z.ZodType[]]

async function run(kind: Kind, [value, ...schemas]: Sequence): Promise<string> {
  const place = inMemory()
  for (const [step, schema] of schemas.entries()) {
    const definition = holding(kind, z.set(schema), { writes: 'output' })
    await using store = await open(definition, place).catch((error: { code: string }) => {
      if (error.code !== 'STORE_DEFINITION_CHANGED' || step < schemas.length - 1) throw error
    })
    if (store === undefined) return 'refused'
    await store.execute.put({ v: new Set(step === 0 ? [value] : []) })
  }
  return 'opened'
}

const opened: Readonly<Record<string, Sequence>> = {
  'a field after a removed enum value': [
    { s: 'a' },
    object({ s: a.or(b) }),
    object({ s: a }),
    object({ s: a, note }),
  ],
  'a field together with a removed enum value': [{ s: 'a' }, object({ s: a.or(b) }), object({ s: a, note })],
  'an enum value together with a dropped field': [
    { s: 'a', note: 'x' },
    object({ s: a, note }),
    object({ s: a.or(b) }),
  ],
  'an enum value after a narrowing': [{ s: 'a' }, object({ s }), object({ s: a }), object({ s: a.or(b) })],
  'another field after a rollback': [{}, object({}), object({ note }), object({}), object({ count })],
  'a field after the rollback of null': [
    { s: 'a' },
    object({ s }),
    object({ s: s.nullable() }),
    object({ s }),
    object({ s, note }),
  ],
  'another option after a rollback': [
    { is: 'a' },
    object({ is: a }),
    object({ is: a }).or(object({ is: b, x: s })),
    object({ is: a }),
    object({ is: a }).or(object({ is: literal('c'), x: n })),
  ],
  'the rollback of null and a removed enum value': [
    { e: 'a', s: 'a' },
    object({ e: a.or(b), s }),
    object({ e: a, s: s.nullable() }),
    object({ e: a.or(b), s }),
  ],
  'the rollback of an option and a dropped field': [
    { s: 'a' },
    object({ s, note }),
    object({ s: s.or(n) }),
    object({ s, note }),
  ],
  'an optional field with a transform': [{}, object({}), object({ note: note.transform((x) => x?.trim()) })],
  'such a field after a dropped one, and its own removal': [
    { s: 'a' },
    object({ s, count }),
    object({ s }),
    object({ s, note: s.nullish().transform((x) => x ?? undefined) }),
    object({ s: note }),
  ],
  'an object split into a union': [
    { is: 'a' },
    object({ is: a.or(b) }),
    object({ is: a }).or(object({ is: b, note })),
  ],
  'a boolean as literals': [
    { on: true },
    object({ on: z.boolean() }),
    object({ on: literal([true, false, 'auto']) }),
  ],
  'an object as JSON': [{}, object({ note }), z.json()],
  'an object as a record': [{}, object({ note }), z.record(s, s)],
  'an optional field of a loose object': [{ x: 1 }, looseObject({}), looseObject({ count })],
  'an optional field of the type of the catchall': [
    { note: 'a' },
    object({}).catchall(s),
    object({ note }).catchall(s),
  ],
  'a default in an option that another one covers': [
    { n: 1 },
    object({ n }).or(object({ n: count, note })),
    object({ n, s: s.default('a') }).or(object({ n: count, note })),
  ],
  'more keys of a partial record': [
    { a: 1 },
    z.partialRecord(a, n),
    z.partialRecord(z.enum(['a', 'b']), n),
    z.record(s, n),
  ],
}

const refused: Readonly<Record<string, Sequence>> = {
  'a default before a transform': [
    {},
    object({ count }),
    object({ count: n.default(1).transform(Math.round) }),
  ],
  'a new field whose transform supplies a default': [
    {},
    object({}),
    object({ note: note.transform((x) => x ?? 'a') }),
  ],
  'a default in place of a transform': [
    {},
    object({ note: note.transform((x) => x) }),
    object({ note: s.default('a') }),
  ],
  'a rename in a loose object': [{ note: 'a' }, looseObject({ note }), looseObject({ remark: note })],
  'a renamed key of a partial record': [{ a: 1 }, z.partialRecord(a, n), z.partialRecord(b, n)],
  'a field that contradicts the catchall': [
    { count: '5' },
    object({}).catchall(s),
    object({ count }).catchall(s),
  ],
  'a loose field that returns with another type': [
    { count: '5' },
    looseObject({ count: s }),
    looseObject({}),
    looseObject({ count }),
  ],
}

for (const kind of ['event', 'table'] as const)
  for (const [outcome, sequences] of Object.entries({ opened, refused }))
    t.test(`${kind}: ${outcome}`, async (t) => {
      for (const [name, sequence] of Object.entries(sequences))
        t.equal(await run(kind, sequence), outcome, name)
    })

t.test('a dropped field of an event cannot return with another type or name', async (t) => {
  const dropped: Sequence = [{ note: 'a' }, object({ note }), object({}), object({ count })]
  t.equal(await run('event', [...dropped, object({ count, note })]), 'opened')
  t.equal(await run('event', [...dropped, object({ count, note: count })]), 'refused')
  t.equal(await run('event', [...dropped, object({ count, remark: renamedFrom('note', note) })]), 'refused')
})

import t from 'tap'
import { z } from 'zod'
import { DeclaredTables } from '../../src/built-in/table-record.ts'
import { decodeValue, encodeValue } from '../../src/built-in/values.ts'
import { shardTable } from '../../src/index.ts'

type Case = [stored: unknown, before: z.ZodType, after: z.ZodType]

const flag = (value: boolean) => z.boolean().default(value)
const leaf = (value: boolean) => z.object({ isPublic: flag(value) })
const kind = (name: string, value: boolean) => leaf(value).extend({ kind: z.literal(name) })
const kinds = (...options: z.ZodObject[]) => z.discriminatedUnion('kind', options as [z.ZodObject])
const around = (wrap: (inner: z.ZodType) => z.ZodType, stored: unknown): Case => [
  stored,
  wrap(leaf(false)),
  wrap(leaf(true)),
]
const field = (before: z.ZodType, after: z.ZodType): Case => [
  {},
  z.object({ x: before }),
  z.object({ x: after }),
]
function tree(value: boolean) {
  const node: z.ZodType = leaf(value).extend({ children: z.array(z.lazy(() => node)) })
  return node
}
const [closed, closedTree] = [flag(false), tree(false)]
const contact = (name: string, value: boolean) => leaf(value).extend({ [name]: z.string() })
const link = (to: z.ZodType, value: boolean) => leaf(value).extend({ to })
const byFormat = () => z.union([link(z.email(), false), link(z.e164(), true)])

const changing: Record<string, Case> = {
  array: around((inner) => z.array(inner), [{}]),
  tuple: around((inner) => z.tuple([z.int(), inner]), [1, {}]),
  rest: around((inner) => z.tuple([z.int()], inner), [1, {}]),
  record: around((inner) => z.record(z.string(), inner), { a: {} }),
  catchall: around((inner) => z.object({}).catchall(inner), { a: {} }),
  'map key': around((inner) => z.map(inner, z.int()), new Map([[{}, 1]])),
  'map value': around((inner) => z.map(z.int(), inner), new Map([[1, {}]])),
  set: around((inner) => z.set(inner), new Set([{}])),
  wrappers: around((inner) => z.lazy(() => inner.nullable().readonly().optional()), {}),
  xor: around((inner) => z.xor([z.string(), inner]), {}),
  'inside a default': around((inner) => z.object({ x: inner.default({}) }), {}),
  'a record of an enum': [{}, z.record(z.enum(['a']), flag(false)), z.record(z.enum(['a']), flag(true))],
  date: field(z.date().default(new Date(0)), z.date().default(new Date(1))),
  'a second default': field(closed, closed.default(true)),
  'a record becomes an object': [{ a: {} }, z.record(z.string(), leaf(false)), z.object({ a: leaf(true) })],
  'an array becomes a tuple': [[{}], z.array(leaf(false)), z.tuple([leaf(true)])],
  'an object becomes an intersection': [
    { n: 1 },
    leaf(false).extend({ n: z.int() }),
    leaf(true).and(z.object({ n: z.int() })),
  ],
  'an option is inserted': [{ kind: 'a' }, kinds(kind('a', false)), kinds(kind('b', false), kind('a', true))],
  'an option is split': [
    { kind: 'b' },
    leaf(false).extend({ kind: z.enum(['a', 'b']) }),
    kinds(kind('a', false), kind('b', true)),
  ],
  'two options swap their defaults': [
    { kind: 'a' },
    kinds(kind('a', false), kind('b', true)),
    kinds(kind('a', true), kind('b', false)),
  ],
  'a recursive part': [{ isPublic: true, children: [{ children: [] }] }, tree(false), tree(true)],
  'the second use of a recursive part': [
    { b: { children: [] } },
    z.object({ a: closedTree.optional(), b: closedTree }),
    z.object({ a: closedTree.optional(), b: tree(true) }),
  ],
}
const harmless: Record<string, Case> = {
  'the row has the field': [{ isPublic: false }, leaf(false), leaf(true)],
  'another field is added': [{}, leaf(false), leaf(false).extend({ other: flag(true) })],
  'the field becomes nullable': field(closed, z.boolean().nullable().default(false)),
  'a function gives the default': field(
    z.array(z.int()).default([]),
    z.array(z.int()).default(() => []),
  ),
  'a default has its keys in another order': field(
    z.any().default({ a: 1, b: 2 }),
    z.any().default({ b: 2, a: 1 }),
  ),
  'tagged options move': [
    { kind: 'a' },
    kinds(kind('a', false), kind('b', true)),
    kinds(kind('b', true), kind('c', true), kind('a', false)),
  ],
  'options with other fields move': [
    { mail: '' },
    z.union([contact('mail', false), contact('phone', true)]),
    z.union([contact('phone', true), contact('mail', false)]),
  ],
  'options that differ in a format stay': [{ to: '+4930123456' }, byFormat(), byFormat()],
}

function outcomeOf([stored, ...schemas]: Case) {
  const [before, after] = schemas.map((schema) => shardTable('t', schema))
  const bytes = encodeValue('t', 'k', z.unknown(), stored)
  const record = new DeclaredTables([before!]).recordAfter(undefined)
  return {
    values: schemas.map((schema) => decodeValue('t', 'k', schema, bytes)),
    isRefused: new DeclaredTables([after!]).objectionsTo(record).some(({ test }) => test(bytes)),
  }
}

for (const [name, one] of Object.entries(changing))
  t.test(`a default that changes a stored row is refused: ${name}`, async (t) => {
    const { values, isRefused } = outcomeOf(one)
    t.notSame(values[0], values[1])
    t.ok(isRefused)
  })

for (const [name, one] of Object.entries(harmless))
  t.test(`a change of a schema with defaults passes: ${name}`, async (t) => t.notOk(outcomeOf(one).isRefused))

t.test('the record does not grow with the deployments', async (t) => {
  let record: Uint8Array | undefined
  const sizes = ['a', 'b', 'c'].map((name) => {
    const schema = leaf(name === 'b').extend({ [name]: z.int().optional() })
    return (record = new DeclaredTables([shardTable('t', schema)]).recordAfter(record)).length
  })
  t.equal(new Set(sizes).size, 1)
})

t.test('a default that was replaced is forgotten, although another of its time is remembered', async (t) => {
  const none = z.boolean().optional()
  const tablesOf = (x: z.ZodType, y: z.ZodType) => new DeclaredTables([shardTable('t', z.object({ x, y }))])
  const history = [
    tablesOf(flag(false), flag(false)),
    tablesOf(flag(false), none),
    tablesOf(flag(true), none),
    tablesOf(none, none),
  ]
  const record = history.reduce<Uint8Array | undefined>((last, tables) => tables.recordAfter(last), undefined)
  const objections = (x: z.ZodType, y: z.ZodType) => tablesOf(x, y).objectionsTo(record).length
  t.strictSame(
    [objections(flag(true), none), objections(flag(false), none), objections(none, flag(true))],
    [0, 1, 1],
  )
})

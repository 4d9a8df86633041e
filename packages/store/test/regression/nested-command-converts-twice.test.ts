// A command that declares no `writes: 'output'` must not pass 400 cents to another one, which would make 40,000 of them.
import t from 'tap'
import { z } from 'zod'
import { asInput, asStored, command, entity, event, given, memory, scope, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const writes = 'output'
const cents = z.number().transform((dollars) => Math.round(dollars * 100))
const tax = command({}, { net: cents }, (_, { net }) => net)
const items = table(1, { id: z.int(), price: cents }, { key: 'id', writes })
const Paid = event(2, { price: cents }, { writes, tags: () => ['paid'] })
const paid = entity(
  { Paid },
  { tags: () => ['paid'], initial: 0, evolve: { Paid: (_, { data }) => data.price } },
)
const kept = memory({}, () => ({ net: 400 }))
const emails = table(3, { id: z.string().trim().pipe(z.email()) }, { key: 'id' })
const inner = scope(4, { items: table(1, items.fields, { key: 'id', writes }) })
const tagged = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('count'), n: z.int() }),
  z.object({ kind: z.literal('price'), n: cents }),
])
const records = [
  { type: 'items', set: { id: 1, price: 400 } },
  { type: 'Paid', data: { price: 400 } },
]

function answerOf(
  uses: Any,
  fields: Any,
  body: (tx: Any, input: Any) => unknown,
  input: object = {},
): unknown {
  const definition = { items, Paid, emails, inner, kept, run: command(uses, fields, body as Any) }
  return (given(definition as Any, records as Any) as Any).when.run(input).answer
}

const unmarked = (path: string) => ({
  code: 'STORE_INPUT_INVALID',
  message: new RegExp(`^input\\.${path}: it has a transform.*asStored\\(\\).*asInput\\(\\)`),
})

t.test('a parsed input is refused until it is marked', async (t) => {
  const pay = (body: (tx: Any, input: Any) => unknown) => answerOf({}, { net: cents }, body, { net: 4 })
  t.throws(() => pay((tx, input) => tax(tx, input)), unmarked('net'))
  t.throws(() => pay((tx, input) => tax(tx, { ...input })), unmarked('net'))
  t.throws(() => pay((tx, { net }) => tax(tx, { net: net + 1 })), unmarked('net'))
  t.equal(
    pay((tx, input) => tax(tx, asStored(input))),
    400,
  )
  t.equal(
    pay((tx, { net }) => tax(tx, { net: asStored(net) })),
    400,
  )
  t.equal(
    pay((tx) => tax(tx, { net: asInput(5) })),
    500,
  )
})

t.test('a command that skips invalid input cannot skip that refusal', async (t) => {
  const taxes = (wrap: (net: unknown) => Any) =>
    answerOf({}, {}, (tx) =>
      [1, 'two', 3].flatMap((net) => {
        try {
          return [tax(tx, { net: wrap(net) })]
        } catch {
          return []
        }
      }),
    )
  t.throws(() => taxes((net) => net), unmarked('net'))
  t.same(taxes(asInput), [100, 300])
})

t.test('a converted value that arrives in any other way is refused too', async (t) => {
  const price = command({ items }, {}, (tx) => tx.items.get(1)!.price)
  const forward = command({}, { net: z.number() }, (tx, input) => tax(tx, input))
  const ways: Record<string, readonly [uses: object, read: (tx: Any) => number]> = {
    'the result of a command with a transformed input': [{}, (tx) => tax(tx, { net: 4 })],
    'the result of a command that reads a table': [{}, (tx) => price(tx, {})],
    'an entity': [{ paid }, (tx) => tx.paid.get()],
    'a memory': [{ kept }, (tx) => tx.kept.net],
    'a table beside one with a pipe and without the option': [
      { items, emails },
      (tx) => tx.items.get(1).price,
    ],
  }
  for (const [way, [uses, read]] of Object.entries(ways)) {
    t.throws(() => answerOf(uses, {}, (tx) => tax(tx, { net: read(tx) })), unmarked('net'), way)
    t.throws(() => answerOf(uses, {}, (tx) => forward(tx, { net: read(tx) })), unmarked('net'), way)
    t.equal(
      answerOf(uses, {}, (tx) => tax(tx, { net: asStored(read(tx)) })),
      400,
      way,
    )
  }
})

t.test('every transformed value of a container needs its own mark', async (t) => {
  const [a, b] = [asStored(400), asInput(5)]
  const tree: z.ZodType = z.lazy(() => z.union([z.array(tree), z.object({ cents })]))
  const cases: readonly (readonly [z.ZodType, (last: unknown) => unknown, path: string])[] = [
    [z.array(cents), (last) => [a, last], 'v.1'],
    [z.tuple([cents, z.int()], cents), (last) => [a, 1, last], 'v.2'],
    [z.set(cents), (last) => new Set([a, last]), 'v.1'],
    [
      z.map(z.string(), cents),
      (last) =>
        new Map([
          ['a', a],
          ['b', last],
        ]),
      'v.1',
    ],
    [z.map(cents, cents), (last) => new Map([[last, a]]), 'v.0'],
    [z.record(z.string(), cents), (last) => ({ a, b: last }), 'v.b'],
    [
      z.object({ a: cents, n: z.int(), b: cents.nullable() }).optional(),
      (last) => ({ a, n: 1, b: last }),
      'v.b',
    ],
    [z.object({ a: cents }).catchall(cents), (last) => ({ a, b: last }), 'v.b'],
    [z.object({ a: cents }).and(z.object({ b: cents })), (last) => ({ a, b: last }), 'v.b'],
    [z.array(cents.catch(0)), (last) => [a, last], 'v.1'],
    [tagged, (last) => ({ kind: 'price', n: last }), 'v.n'],
    [tree, (last) => [{ cents: a }, [{ cents: last }]], 'v.1.0.cents'],
  ]
  for (const [v, valueWith, path] of cases) {
    const echo = command({}, { v }, (_, input) => input.v as Any)
    const pass = (last: unknown) =>
      answerOf({}, { net: cents }, (tx) => echo(tx, { v: valueWith(last) }), { net: 4 })
    t.throws(() => pass(500), unmarked(path))
    t.strictSame(pass(b), pass(asStored(500)), path)
  }
})

t.test('a value that no transform gets needs no mark', async (t) => {
  const fields = {
    absent: cents.optional(),
    unset: cents.default(7),
    none: cents.nullable(),
    empty: z.array(cents),
    email: emails.fields.id,
    count: z.coerce.number(),
    tagged,
  }
  const echo = command({}, fields, (_, input) => input)
  const input = {
    unset: undefined,
    none: null,
    empty: [],
    email: ' a@example.com',
    count: '1',
    tagged: { kind: 'count', n: 1 } as const,
  }
  t.same(
    answerOf({}, { net: cents }, (tx) => echo(tx, input), { net: 4 }),
    { ...input, unset: 7, email: 'a@example.com', count: 1 },
  )
})

t.test('a literal is input if nothing converted can have reached the caller', async (t) => {
  t.equal(
    answerOf({}, {}, (tx) => tax(tx, { net: 4 })),
    400,
  )
  t.equal(
    answerOf({ emails }, { net: z.coerce.number() }, (tx, input) => tax(tx, input), { net: '4' }),
    400,
  )
})

t.test(
  'a command that uses a part with the option passes input, also after a call that failed',
  async (t) => {
    const failing = command({}, { net: cents }, (tx) => tax(tx, { net: asInput('one') }))
    for (const uses of [{ items }, { inner }]) {
      const body = (tx: Any): unknown => {
        t.throws(() => failing(tx, { net: 1 }), { code: 'STORE_INPUT_INVALID' })
        return [tax(tx, { net: 4 }), tax(tx, { net: 400 })]
      }
      t.same(answerOf(uses, {}, body), [400, 40_000])
    }
  },
)

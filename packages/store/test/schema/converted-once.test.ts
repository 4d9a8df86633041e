import { isDeepStrictEqual } from 'node:util'
import t from 'tap'
import { z } from 'zod'
import { asInput, command, event, given, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { Leader } from '../support/leader.ts'

const writes = 'output'
const cents = z.number().transform((dollars) => Math.round(dollars * 100))
const line = z.object({ sku: z.string().transform((sku) => sku.toUpperCase()), price: cents })
const items = table(1, { id: z.int(), price: cents, fee: cents, lines: z.array(line) }, { key: 'id', writes })
const lines = ['A', 'B'].map((sku) => ({ sku, price: 100 }))
const stored = { id: 1, price: 100, fee: 7, lines }
const records = [{ type: 'items', set: stored }] as const

t.test('only asInput converts a written value, whatever else it equals', async (t) => {
  const cases: readonly (readonly [(tx: Any, row: Any, n: number) => unknown, object])[] = [
    [(tx, _, n) => tx.items.patch(1, { price: asInput(n) }), { price: 10_000 }],
    [(tx, row, n) => tx.items.set({ ...row, fee: asInput(n) }), { fee: 10_000 }],
    [(tx, row) => tx.items.patch(1, { price: asInput((row.price / 100) * 1.1) }), { price: 110 }],
    [(tx, _, n) => Object.assign(tx.items.edit(1), { price: asInput(n) }), { price: 10_000 }],
    [(tx, row, n) => tx.items.set({ ...row, fee: n }), { fee: 100 }],
    [(tx, row) => tx.items.set({ ...structuredClone(row), price: row.price * 0.9 }), { price: 90 }],
    [(tx, _, n) => (tx.items.edit(1).price += n), { price: 200 }],
    [
      (tx, row, n) => tx.items.patch(1, { lines: [...row.lines, asInput({ sku: 'c', price: n })] }),
      { lines: [...lines, { sku: 'C', price: 10_000 }] },
    ],
    [
      (tx, row) =>
        tx.items.patch(1, { lines: row.lines.filter((each: Any) => each !== tx.items.get(1).lines[0]) }),
      { lines: lines.slice(1) },
    ],
  ]
  for (const [write, changes] of cases) {
    const run = command({ items }, { n: z.number() }, (tx, { n }) => void write(tx, tx.items.get(1), n))
    const { image } = given({ items, run }, records).when.run({ n: 100 })
    t.strictSame(image.items.get(1), { ...stored, ...changes }, String(write))
  }
})

t.test('the rules after a transform apply to a value that is passed on', async (t) => {
  const small = table(
    1,
    { id: z.int(), price: cents.refine((n) => n < 100, 'too much') },
    { key: 'id', writes },
  )
  const put = command({ small }, { id: z.int(), price: cents }, (tx, row) => tx.small.set(row))
  t.throws(() => new Leader({ small, put }).run('put', { id: 1, price: 2 }), {
    message: 'small.price: too much',
  })
})

t.test('stored rows and parsed input are plain data, which can be written as JSON', async (t) => {
  const Logged = event(2, { what: z.json().catch('lost') })
  const log = command({ items, Logged }, line, (tx, input) => {
    tx.Logged({ what: { ...input } })
    tx.Logged({ what: { ...tx.items.get(1) } })
    return isDeepStrictEqual(tx.items.get(1), stored)
  })
  const result = given({ items, Logged, log }, records).when.log({ sku: 'a', price: 1 })
  t.strictSame([result.answer, ...result.records.map(({ data }: Any) => data.what)], [true, lines[0], stored])
})

t.test('`overwrite` runs once, and does not change the bytes of an input', async (t) => {
  const definitionWith = (title: z.ZodString) => {
    const r = table(1, { id: z.int(), title, n: z.int() }, { key: 'id', writes })
    const put = command({ r }, r.fields, (tx, row) => tx.r.set(row))
    return { r, put, bump: command({ r }, {}, (tx) => tx.r.set({ ...tx.r.get(1)!, n: 2 })) }
  }
  const escaped = z
    .string()
    .max(3)
    .overwrite((text) => text.replaceAll('&', '&amp;'))
  const leader = new Leader(definitionWith(escaped))
  const row = { id: 1, title: 'a&b', n: 1 }
  leader.run('put', row)
  leader.run('bump')
  t.strictSame(leader.image.r.get(1), { id: 1, title: 'a&amp;b', n: 2 })
  t.same(leader.engine.encodeInput('put', row), engineOf(definitionWith(z.string())).encodeInput('put', row))
  t.throws(() => leader.run('put', { ...row, title: 'long' }), { code: 'STORE_INPUT_INVALID' })
})

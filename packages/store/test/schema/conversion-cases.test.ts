// Own process: it checks warnings that a process emits once.
import { isDeepStrictEqual } from 'node:util'
import t from 'tap'
import { z } from 'zod'
import { asInput, command, given, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { captureWarnings } from '../support/warnings.ts'
import { formsOf } from './command-forms.ts'

captureWarnings(t)
const cents = z.number().transform((dollars) => Math.round(dollars * 100))
const line = z.object({ sku: z.string().transform((sku) => sku.toUpperCase()) })
const title = z.string().overwrite((text) => text.replaceAll('&', '&amp;'))
const fields = { id: z.int(), name: z.string(), price: cents, fee: cents, title, lines: z.array(line) }
const lines = ['A', 'B', 'C'].map((sku) => ({ sku }))
const stored = { id: 1, name: '', price: 100, fee: 7, title: 'a&amp;b', lines }
const scope = {
  asInput,
  z,
  isDeepStrictEqual,
  standardFee: 5,
  reset: (row: Any, to: number) => (row.price = to),
}

/** The body of a command, its unconverted input, and the fields that it must leave in the row. */
type Case = readonly [body: string, input: Record<string, unknown>, expected: object]

function check(cases: readonly Case[], writes: 'output' | undefined, forms: readonly string[]): void {
  for (const [body, input, expected] of cases) {
    const all = formsOf(`(tx, input) => { const get = () => tx.items.get(1); ${body} }`, scope)
    t.test(`${writes ?? 'inferred'}: ${body}`, async (t) => {
      for (const form of forms) {
        const items = table(1, fields, { key: 'id', writes })
        const totals = table(2, { id: z.int(), price: z.number() }, { key: 'id' })
        const schemas = Object.fromEntries(
          Object.keys(input).map((name) => [name, name === 'sku' ? line.shape.sku : z.any()]),
        )
        const run = command({ items, totals }, schemas, all[form] as Any)
        const records: Any = [
          { type: 'items', set: stored },
          { type: 'totals', set: { id: 1, price: 0 } },
        ]
        const { image } = (given({ items, totals, run }, records) as Any).when.run(input)
        t.strictSame(image.items.get(1), { ...stored, ...expected }, form)
      }
    })
  }
}

const find = 'const cart = tx.items.edit(1); const line = cart.lines.find((each) => each.sku === input.sku);'
const withoutA = { lines: lines.slice(1) }
const sameInBoth: Case[] = [
  [`${find} cart.lines = cart.lines.toSpliced(cart.lines.indexOf(line), 1)`, { sku: 'a' }, withoutA],
  [
    `${find} cart.name = 'x'; cart.lines = cart.lines.filter((each) => each !== line)`,
    { sku: 'a' },
    { ...withoutA, name: 'x' },
  ],
  ['tx.items.patch(1, { lines: get().lines.filter((each) => each !== get().lines[0]) })', {}, withoutA],
  [
    'tx.items.patch(1, { name: z.json().parse(input).sku + z.json().parse(get().lines)[1].sku })',
    { sku: 'a' },
    { name: 'AB' },
  ],
  [
    `tx.items.patch(1, { name: String(isDeepStrictEqual(get().lines[0], { sku: 'A' })) })`,
    {},
    { name: 'true' },
  ],
  [`tx.items.set({ ...get(), name: 'n' + input.count })`, { count: 100 }, { name: 'n100' }],
  ['tx.items.edit(1).price += 1', {}, { price: 101 }],
  ['tx.items.edit(1).price -= input.off', { off: 50 }, { price: 50 }],
]
const totalled = (assign: string) =>
  `const item = tx.items.edit(1); tx.totals.edit(1).price -= item.price; ${assign}; tx.totals.edit(1).price += item.price`

check(
  [
    ...sameInBoth,
    [totalled('Object.assign(item, input)'), { price: 3 }, { price: 300 }],
    [
      'const item = tx.items.edit(1); if (item.price > 0) Object.assign(item, input)',
      { price: 3 },
      { price: 300 },
    ],
    [
      `const item = tx.items.edit(1); if (item.price > 0 && input.log !== 'item.price += 1') reset(item, input.to)`,
      { to: 3 },
      { price: 300 },
    ],
    [
      'const row = tx.items.edit(1); if (row.price > 5000) row.price -= 100; else reset(row, input.to)',
      { to: 3 },
      { price: 300 },
    ],
    ['if (get().price > 0) tx.items.patch(1, { price: 0.99, fee: 0x10 })', {}, { price: 99, fee: 1600 }],
    ['const { fee } = input; tx.items.set({ ...get(), fee })', { fee: 100 }, { fee: 10_000 }],
    ['tx.items.set({ ...get(), fee: input.fee })', { fee: 7 }, { fee: 700 }],
    ['if (get().price > 0) tx.items.patch(1, input)', { price: 100 }, { price: 10_000 }],
    ['if (get().price > 0) tx.items.patch(1, { price: input.price })', { price: 100 }, { price: 10_000 }],
  ],
  undefined,
  ['written', 'commented', 'minified'],
)

check(
  [
    ...sameInBoth,
    [totalled('Object.assign(item, { price: asInput(input.price) })'), { price: 3 }, { price: 300 }],
    [
      'if (get().price > 0) tx.items.patch(1, { price: asInput(input.net + input.tax) })',
      { net: 80, tax: 20 },
      { price: 10_000 },
    ],
    [
      'if (get().price < 500) tx.items.patch(1, { price: asInput(100), fee: asInput(0.5) })',
      {},
      { price: 10_000, fee: 50 },
    ],
    [
      'tx.items.patch(1, { price: asInput(input.dollars) }); return get().price',
      { dollars: 100 },
      { price: 10_000 },
    ],
    [
      'tx.items.patch(1, { title: asInput(get().title ? `Re: ${input.title}` : "") })',
      { title: '&' },
      { title: 'Re: &amp;' },
    ],
    ['tx.items.set({ ...get(), fee: asInput(standardFee) })', {}, { fee: 500 }],
    ['tx.items.patch(1, { price: asInput((get().price / 100) * 1.1) })', {}, { price: 110 }],
    ['const item = { ...get() }; item.price += 1; tx.items.set(item)', {}, { price: 101 }],
    ['tx.items.set(((item) => ({ ...item, price: item.price * 0.9 }))({ ...get() }))', {}, { price: 90 }],
    ['tx.items.patch(1, { price: get().price - input.off })', { off: 50 }, { price: 50 }],
    [
      'tx.items.patch(1, { price: Math.max(get().price - 450, 100), fee: (get().price * 10) / 100 })',
      {},
      { fee: 10 },
    ],
    ['tx.items.patch(1, { fee: get().price / 4 })', { qty: 25 }, { fee: 25 }],
  ],
  'output',
  ['written', 'commented', 'wrapped', 'bound', 'minified'],
)

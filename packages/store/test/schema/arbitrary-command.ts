import { isDeepStrictEqual } from 'node:util'
import { seededRandom } from '@quorate/base/testing'
import { z } from 'zod'
import type { Any } from '../../src/schema/definition/any.ts'
import { formsOf } from './command-forms.ts'

const cents = z.number().transform((n) => n * 100)
const line = z.object({ qty: z.number(), cost: cents })
const fields = { id: z.int(), count: z.number(), price: cents, fee: cents, lines: z.array(line) }
const inputFields = { price: z.number(), other: z.number(), parsed: cents }
/** Few, so that inputs, literals and stored values often coincide. */
const numbers = [0, 0.5, 1, 2, 50, 100, 200]

/**
 * Generates one command, and runs it in each of its forms.
 *
 * @param store - the module `@quorate/store` of any checkout
 * @returns the kind of value that it writes, its text, and by form whether the model's row was stored
 */
export function runGenerated(store: Any, seed: number, writes?: 'output') {
  const random = seededRandom(seed)
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T
  const n = (): number => pick(numbers)
  const row = { id: 1, count: n(), price: n(), fee: n(), lines: [1, 2].map(() => ({ qty: n(), cost: n() })) }
  const [input, literal, constant] = [{ price: n(), other: n(), parsed: n() }, n(), n()]
  const raw = (code: string, value: number) => [writes ? `asInput(${code})` : code, value * 100] as const
  const [kind, [value, stored]] = pick(
    Object.entries({
      literal: raw(String(literal), literal),
      constant: raw('constant', constant),
      'input named price': raw('input.price', input.price),
      'input of another name': raw('input.other', input.other),
      'computed from input': raw('input.price + input.other', input.price + input.other),
      'converted back to input': raw('get().fee / 100', row.fee / 100),
      'parsed input': ['input.parsed', input.parsed * 100],
      stored: ['get().fee', row.fee],
      'stored, nested': ['get().lines[1].cost', row.lines[1]!.cost],
      'computed from stored': ['get().fee + input.other', row.fee + input.other],
    } as const),
  )
  const [first, second] = row.lines
  const priced = { price: stored }
  const [write, changes] = pick<readonly [string, object]>([
    [`tx.items.patch(1, { price: ${value} })`, priced],
    [`tx.items.set({ ...get(), price: ${value} })`, priced],
    [`tx.items.edit(1).price = ${value}`, priced],
    [`const copy = { ...get() }; copy.price = ${value}; tx.items.set(copy)`, priced],
    [`tx.items.set(withPrice(get(), ${value}))`, priced],
    [`const row = tx.items.edit(1); if (row.price < 0) row.price += 1; else assign(row, ${value})`, priced],
    [
      `tx.items.patch(1, { lines: [...get().lines, { qty: 3, cost: ${value} }] })`,
      { lines: [first, second, { qty: 3, cost: stored }] },
    ],
    [
      `const [a, b] = get().lines; tx.items.patch(1, { lines: [{ ...a, cost: ${value} }, b] })`,
      { lines: [{ ...first, cost: stored }, second] },
    ],
    [
      `tx.items.patch(1, { price: ${value}, lines: get().lines.map((line) => ({ ...line, qty: 3 })) })`,
      { ...priced, lines: row.lines.map(({ cost }) => ({ qty: 3, cost })) },
    ],
    [
      `const { price, other, ...rest } = input; tx.items.patch(1, { price: ${value}, count: Object.keys(rest).length })`,
      { ...priced, count: 1 },
    ],
    ['tx.items.set({ ...get(), count: input.other + 1 })', { count: input.other + 1 }],
    [
      'const row = tx.items.edit(1); check(row); row.price += input.other',
      { price: row.price + input.other },
    ],
  ])
  const read = pick([
    '',
    '',
    'if (get().price < 0) return;',
    'if (total(get().lines) < 0) return;',
    'check({ ...input });',
  ])
  const source = `(tx, input) => { const get = () => tx.items.get(1); ${read} ${write} }`
  const scope = {
    asInput: store.asInput,
    constant,
    withPrice: (item: object, price: unknown) => ({ ...item, price }),
    assign: (item: Any, price: unknown) => void (item.price = price),
    total: (lines: Any[]) => lines.reduce((sum, each) => sum + each.qty * each.cost, 0),
    check: (item: unknown) => item,
  }
  const items = store.table(1, fields, { key: 'id', ...(writes && { writes }) })
  const outcomeOf = (body: unknown): 'right' | 'wrong' | 'refused' => {
    const run = store.command({ items }, inputFields, body)
    try {
      const { image } = store.given({ items, run }, [{ type: 'items', set: row }]).when.run(input)
      return isDeepStrictEqual(image.items.get(1), { ...row, ...changes }) ? 'right' : 'wrong'
    } catch (error) {
      if ((error as Any).code === 'STORE_RECORD_INVALID') return 'refused'
      throw error
    }
  }
  const outcomes = Object.entries(formsOf(source, scope)).map(([form, body]) => ({
    form,
    outcome: outcomeOf(body),
  }))
  const shown = `${source} ${JSON.stringify({ input, constant, row })}`
  return { kind: write.includes(value) ? kind : write.includes('+=') ? '+=' : 'spread', shown, outcomes }
}

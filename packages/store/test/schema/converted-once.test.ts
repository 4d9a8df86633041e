// Virtual time.
import { isDeepStrictEqual } from 'node:util'
import t from 'tap'
import { z } from 'zod'
import {
  asInput,
  asStored,
  command,
  event,
  given,
  migration,
  openStore,
  table,
  value,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { Leader } from '../support/leader.ts'
import { inMemory, version } from '../support/versions.ts'

const cents = z.number().transform((n) => Math.round(n * 100))
const hashed = z.string().transform((text) => `hash(${text})`)
const line = z.object({ sku: z.string(), price: cents })
const fields = {
  id: z.int(),
  price: cents,
  login: z.object({ secret: hashed, failures: z.int() }),
  lines: z.array(line),
  prices: z.array(cents),
  parts: z.array(z.object({ at: z.iso.datetime().transform((text) => new Date(text)) })),
  email: z.string().transform((text) => text.toLowerCase()),
}
const carts = table(1, fields, { key: 'id' })
const copies = table(
  2,
  { id: z.int(), price: cents.optional(), lines: z.array(line).optional() },
  { key: 'id' },
)
const Priced = event(3, { price: cents }).changes({ copies }, (tx, { price }) =>
  tx.copies.set({ id: 2, price }),
)
const total = value(4, cents, 700)
const parts = { carts, copies, Priced, total }
const cart = {
  id: 1,
  price: 150,
  login: { secret: 'hash(pw)', failures: 0 },
  lines: [
    { sku: 'a', price: 100 },
    { sku: 'b', price: 200 },
  ],
  prices: [100, 200],
  parts: [{ at: new Date(0) }],
  email: 'ann@example.com',
}

/** The image after one command, with `cart` as the result of its row. */
function after(run: (tx: Any, input: Any) => unknown, input: Any = {}, values: object = {}): Any {
  const definition = { ...parts, run: command(parts, input, run as Any) }
  const { image } = (given(definition, [{ type: 'carts', set: cart }]) as Any).when.run(values)
  return { ...image, cart: image.carts.get(1) }
}
const pricesOf = ({ lines }: Any): number[] => lines.map(({ price }: Any) => price)
const inDoubt = (path: string) => ({
  code: 'STORE_RECORD_INVALID',
  message: new RegExp(`^${path}: cannot tell`),
})

t.test('appending to a list converts only the new element', async (t) => {
  const edits: readonly ((tx: Any, input: Any) => unknown)[] = [
    (tx, added) => tx.carts.patch(1, { lines: [...tx.carts.get(1).lines, added] }),
    (tx, added) => tx.carts.set({ ...tx.carts.get(1), lines: [...tx.carts.get(1).lines, { ...added }] }),
    (tx, added) => void (tx.carts.edit(1).lines = [...tx.carts.edit(1).lines, added]),
    (tx) => tx.carts.patch(1, { lines: tx.carts.get(1).lines.concat({ sku: 'c', price: 3 }) }),
    (tx, added) => tx.carts.patch(1, { lines: [...structuredClone(tx.carts.get(1).lines), added] }),
  ]
  for (const edit of edits) {
    for (const input of [line, { sku: z.string(), price: z.number() }])
      t.same(pricesOf(after(edit, input, { sku: 'c', price: 3 }).cart), [100, 200, 300], String(edit))
  }
})

t.test('a new element that equals a stored one is converted', async (t) => {
  const { cart } = after((tx) =>
    tx.carts.patch(1, { lines: [...tx.carts.get(1).lines, { sku: 'c', price: 100 }] }),
  )
  t.same(pricesOf(cart), [100, 200, 10_000])
})

t.test('a copy of a nested object keeps its unchanged values', async (t) => {
  const { cart } = after((tx) => tx.carts.patch(1, { login: { ...tx.carts.get(1).login, failures: 1 } }))
  t.strictSame(cart.login, { secret: 'hash(pw)', failures: 1 })
})

t.test('a transform that changes the type does not get its own output', async (t) => {
  const at = '2030-01-01T00:00:00Z'
  const { cart } = after((tx) => tx.carts.patch(1, { parts: [...tx.carts.get(1).parts, { at }] }))
  t.strictSame(cart.parts, [{ at: new Date(0) }, { at: new Date(at) }])
})

t.test('`+=` in an edit computes with the stored value, and `=` assigns input', async (t) => {
  t.equal(after((tx) => void (tx.carts.edit(1).price += 1)).cart.price, 151)
  const twice = after((tx) => {
    const row = tx.carts.edit(1)
    row.price *= 2
    row.price++
  })
  t.equal(twice.cart.price, 301)
  const reset = after((tx) => {
    const row = tx.carts.edit(1)
    if (row.price > 100) row.price = 1
  })
  t.equal(reset.cart.price, 100)
  const raise = (row: Any): void => void (row.price *= 2)
  t.throws(() => after((tx) => raise(tx.carts.edit(1))), inDoubt('carts.price'), 'in another function')
  const halve = (tx: Any, { amount }: Any): void => void (tx.carts.edit(1).price -= amount)
  t.equal(after(halve, { amount: z.int() }, { amount: 75 }).cart.price, 75, 'the result equals the input')
})

t.test('a stored value can be passed to another table, an event, a value and a command', async (t) => {
  const inner = command({ copies }, { price: cents }, (tx, { price }) => tx.copies.set({ id: 3, price }))
  const image = after((tx) => {
    const { price, lines } = tx.carts.get(1)
    tx.copies.set({ id: 1, price: tx.total.get(), lines })
    tx.Priced({ price })
    tx.total.set(price)
    inner(tx, { price })
  })
  t.same(
    [image.total, ...image.copies],
    [150, { id: 1, price: 700, lines: cart.lines }, { id: 2, price: 150 }, { id: 3, price: 150 }],
  )
})

t.test('a value that is computed from a converted one is refused until it is marked', async (t) => {
  const step = 7
  t.throws(
    () => after((tx) => tx.carts.patch(1, { price: tx.carts.get(1).price + step })),
    inDoubt('carts.price'),
  )
  t.throws(
    () =>
      after((tx) =>
        tx.carts.patch(1, { prices: tx.carts.get(1).prices.map((price: number) => price + step) }),
      ),
    inDoubt('carts.prices.0'),
  )
  const double = (tx: Any, { price }: Any): void => tx.Priced({ price: price * 2 })
  t.throws(() => after(double, { price: cents }, { price: 3 }), inDoubt('Priced.price'))
  t.equal(after((tx) => tx.carts.patch(1, { price: asStored(tx.carts.get(1).price + step) })).cart.price, 157)
  t.equal(
    after((tx) => tx.carts.patch(1, { price: asInput(tx.carts.get(1).price / 100 + step) })).cart.price,
    850,
  )
})

t.test('a value that is computed in a copy is refused, and an unchanged one is kept', async (t) => {
  const copiers = [
    (row: Any) => ({ ...row }),
    (row: Any) => Object.assign({}, row),
    (row: Any) => structuredClone(row),
    (row: Any) => JSON.parse(JSON.stringify(row)),
  ]
  for (const copyOf of copiers) {
    const raise = (tx: Any): void => {
      const copy = copyOf(tx.carts.get(1))
      copy.price += 1
      tx.carts.set(copy)
    }
    t.throws(() => after(raise), inDoubt('carts.price'))
    const destructure = (tx: Any): void => {
      const { price, ...rest } = copyOf(tx.carts.get(1))
      tx.carts.set({ ...rest, price: price * 2 })
    }
    t.throws(() => after(destructure), inDoubt('carts.price'))
    t.strictSame(after((tx) => tx.carts.set({ ...copyOf(tx.carts.get(1)), parts: [] })).cart, {
      ...cart,
      parts: [],
    })
  }
  const first = (tx: Any): void => {
    const { secret, ...rest } = tx.carts.get(1).login
    tx.carts.patch(1, { login: { ...rest, secret: `${secret}!` } })
  }
  t.throws(() => after(first), inDoubt('carts.login.secret'))
  const fromInput = (tx: Any, input: Any): void =>
    tx.carts.set({ ...tx.carts.get(1), price: input.price * 2 })
  t.equal(after(fromInput, { price: z.number() }, { price: 3 }).cart.price, 600)
})

t.test(
  'an input that equals a stored value is input under its own name, and refused under another',
  async (t) => {
    const input = { id: z.int(), price: z.number() }
    const update = (tx: Any, changes: Any): void => tx.carts.set({ ...tx.carts.get(1), ...changes })
    t.equal(after(update, input, { id: 1, price: 150 }).cart.price, 15_000)
    const renamed = (tx: Any, { dollars }: Any): void => tx.carts.set({ ...tx.carts.get(1), price: dollars })
    t.throws(() => after(renamed, { dollars: z.number() }, { dollars: 150 }), inDoubt('carts.price'))
    t.equal(after(update, { id: z.int() }, { id: 150 }).carts.get(150).price, 150)
  },
)

t.test('literals, unconverted input and idempotent transforms are never in doubt', async (t) => {
  const { cart } = after(
    (tx, { secret }) => {
      const row = tx.carts.get(1)
      if (row.price === 0 || row.login.secret === secret) return
      tx.carts.set({ ...row, price: 5, login: { secret, failures: 0 }, email: `Dr.${row.email}` })
    },
    { secret: z.string() },
    { secret: 'new' },
  )
  t.match(cart, { price: 500, login: { secret: 'hash(new)' }, email: 'dr.ann@example.com' })
})

t.test('a schema that is written out twice is one conversion, and different ones both run', async (t) => {
  const scaled = (factor: number) => z.number().transform((n) => n * factor)
  const put = (tx: Any, { price }: Any): void => tx.carts.patch(1, { price })
  const priceAfter = (price: z.ZodType, given: unknown): number =>
    after(put, { price }, { price: given }).cart.price
  t.equal(
    priceAfter(
      z.number().transform((n) => Math.round(n * 100)),
      2,
    ),
    200,
  )
  t.equal(priceAfter(cents.describe('a copy').optional(), 2), 200)
  t.equal(priceAfter(z.string().transform(Number), '2'), 200)
  t.throws(() => priceAfter(scaled(100), 2), inDoubt('carts.price'), 'the same result by other text')
})

t.test('the rules after a transform apply to a value that is passed on', async (t) => {
  const small = table(1, { id: z.int(), price: cents.refine((n) => n < 100, 'too much') }, { key: 'id' })
  const put = command({ small }, { id: z.int(), price: cents }, (tx, row) => tx.small.set(row))
  t.throws(() => new Leader({ small, put }).run('put', { id: 1, price: 2 }), {
    message: 'small.price: too much',
  })
})

t.test('rows in a command still work as plain data', async (t) => {
  const seen: unknown[] = []
  after((tx) => {
    const { login } = tx.carts.get(1)
    seen.push(JSON.stringify(login), [...tx.carts.where({ login })].length)
    seen.push(isDeepStrictEqual(login, tx.carts.get(1).login), Object.isFrozen(login))
  })
  t.same(seen, ['{"secret":"hash(pw)","failures":0}', 1, true, true])
})

t.test('stored values and parsed input can be written as JSON', async (t) => {
  const Logged = event(5, { what: z.json().catch('lost') })
  const log = command({ carts, Logged }, line, (tx, input) => {
    tx.Logged({ what: { ...input } })
    tx.Logged({ what: [tx.carts.get(1)!.login] })
  })
  const { records } = given({ carts, Logged, log }, [{ type: 'carts', set: cart }]).when.log({
    sku: 'a',
    price: 1,
  })
  t.strictSame(
    records.map(({ data }: Any) => data.what),
    [{ sku: 'a', price: 100 }, [cart.login]],
  )
})

t.test('`overwrite` runs once, and its input keeps the layout of earlier releases', async (t) => {
  const definitionWith = (title: z.ZodString) => {
    const r = table(1, { id: z.int(), title, n: z.int() }, { key: 'id' })
    const put = command({ r }, r.fields, (tx, row) => tx.r.set(row))
    return { r, put, bump: command({ r }, {}, (tx) => tx.r.set({ ...tx.r.get(1)!, n: 2 })) }
  }
  const leader = new Leader(
    definitionWith(
      z
        .string()
        .max(3)
        .overwrite((text) => text.replaceAll('&', '&amp;')),
    ),
  )
  const row = { id: 1, title: 'a&b', n: 1 }
  leader.run('put', row)
  leader.run('bump')
  t.strictSame(leader.image.r.get(1), { id: 1, title: 'a&amp;b', n: 2 })
  t.same(leader.engine.encodeInput('put', row), engineOf(definitionWith(z.string())).encodeInput('put', row))
  t.throws(() => leader.run('put', { ...row, title: 'long' }), { code: 'STORE_INPUT_INVALID' })
})

t.test('a migration does not convert the nested values that it passes on', async (t) => {
  const place = inMemory()
  const before = version({ lines: z.array(line) })
  const old = await openStore(before, await place())
  await old.execute.put({ rows: [{ id: 'k', lines: [{ sku: 'a', price: 1 }] }] })
  await old.close()
  const migrations = [
    migration(before.r.fields, ({ id, lines }: Any) => ({
      id,
      items: [...lines.map(({ price }: Any) => ({ price })), { price: 2 }],
    })),
  ]
  await using store = await openStore(
    version({ items: z.array(z.object({ price: cents })) }, { migrations }),
    await place(),
  )
  t.strictSame(store.image.r.get('k'), { id: 'k', items: [{ price: 100 }, { price: 200 }] })
})

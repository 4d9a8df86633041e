// Virtual time.
import { Readable } from 'node:stream'
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import t from 'tap'
import { z } from 'zod'
import {
  asInput,
  asStored,
  command,
  event,
  type Execute,
  given,
  migration,
  openStore,
  outline,
  table,
  value,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { Leader } from '../support/leader.ts'
import { inMemory } from '../support/versions.ts'
import { anyValue, withoutUndefined } from './arbitrary-schema.ts'

const writes = 'output'
const cents = z.number().transform((dollars) => Math.round(dollars * 100))
const day = z.iso.date().transform((text) => new Date(text))
const fields = { id: z.int(), price: cents.pipe(z.int()), days: z.array(day).default([]) }
const items = table(1, fields, { key: 'id', writes })
const put = command({ items }, fields, (tx, row) => tx.items.set(row))

t.test('every output of every schema is stored as it is, and asInput parses', async () => {
  await fc.assert(
    fc.property(anyValue, ({ schema, value: raw }) => {
      const r = table(1, { id: z.int(), v: schema }, { key: 'id', writes })
      const run = command({ r }, {}, (tx) => {
        tx.r.set({ id: 1, v: asInput(raw) })
        tx.r.set({ ...tx.r.get(1)!, id: 2 })
      })
      const rows = [...given({ r, run }, []).when.run().image.r]
      return rows.every(({ v }) =>
        isDeepStrictEqual(withoutUndefined(v), withoutUndefined(schema.parse(raw))),
      )
    }),
    { seed: 1, numRuns: 300 },
  )
})

t.test('tables, values and events take outputs, and only asInput runs a transform', async (t) => {
  const total = value(2, cents, 0, { writes })
  const Priced = event(3, { price: cents }, { writes })
  const run = command({ items, total, Priced }, { price: cents }, (tx, { price }) => {
    tx.items.set({ id: 1, price: price + 1, days: [new Date(0), asInput('1970-01-02')] })
    tx.items.set(asInput({ id: 2, price: 2 }))
    const row = tx.items.edit(2)
    row.price = asInput(5)
    row.price += 1
    tx.total.set(price * 2)
    tx.Priced({ price })
    // @ts-expect-error the input type is not the output type
    t.throws(() => tx.items.patch(1, { price: '1' }), { code: 'STORE_RECORD_INVALID' })
    // @ts-expect-error a required field is missing
    t.throws(() => tx.Priced({}), { message: /^Priced.price: it is missing/ })
    return Object.getOwnPropertyDescriptor(tx.items.get(1), 'price')?.value
  })
  const { image, records, answer } = given({ items, total, Priced, run }, []).when.run({ price: 3 })
  t.same(
    [...image.items],
    [
      { id: 1, price: 301, days: [new Date(0), new Date(86_400_000)] },
      { id: 2, price: 501, days: [] },
    ],
  )
  t.same([image.total, records.at(-1), answer], [600, { type: 'Priced', data: { price: 300 } }, 301])
})

t.test('a caller and a command can pass asStored in an input', async (t) => {
  const title = z.string().overwrite((text) => text.replaceAll('&', '&amp;'))
  const echo = command({}, { title, price: cents }, (_, input) => input)
  const both = command({ items }, {}, (tx) => [
    put(tx, { id: 2, price: 2 }),
    put(tx, asStored({ id: 3, price: 2 })),
  ])
  const leader = new Leader({ items, put, echo, both })
  t.same(leader.run('echo', { title: asStored('&amp;'), price: asStored(7) }), { title: '&amp;', price: 7 })
  t.same(leader.run('echo', asStored({ title: '&', price: asInput(7) })), { title: '&', price: 700 })
  t.throws(() => leader.run('put', { id: 1, price: asStored(0.5) }), { code: 'STORE_INPUT_INVALID' })
  leader.run('both')
  t.same(
    [...leader.image.items].map(({ price }) => price),
    [200, 2],
  )
  const bytes = leader.engine.encodeInput('put', { id: 1, price: asStored(7) })
  t.equal(Buffer.from(bytes).toString('hex'), '9201c70351920507')
})

t.test('the option needs no migration, and a migration with it converts only asInput', async (t) => {
  const place = inMemory()
  const v1 = { id: z.int(), price: cents, shipping: cents }
  const before = table(1, v1, { key: 'id', writes })
  t.same(outline({ r: before }), outline({ r: table(1, v1, { key: 'id' }) }))
  const add = command({ r: before }, v1, (tx, row) => tx.r.set(row))
  const old = await openStore({ r: before, add }, await place())
  await old.execute.add({ id: 1, price: 500, shipping: 5 })
  await old.close()
  const up = migration(
    v1,
    ({ id, price, shipping }) => ({ id, cost: { price: asInput(price / 100), shipping } }),
    { writes },
  )
  const cost = z.object({ price: cents, shipping: cents })
  const r = table(1, { id: z.int(), cost }, { key: 'id', migrations: [up], writes })
  await using store = await openStore({ r }, await place())
  t.same(store.image.r.get(1)?.cost, { price: 50_000, shipping: 500 })
})

t.test('another value of the option is refused', async (t) => {
  for (const part of [
    table(1, fields, { key: 'id', writes: 'input' as Any }),
    value(1, cents, 0, { write: 1 } as Any),
  ])
    t.throws(() => given({ part } as Any, []), { code: 'STORE_DEFINITION_INVALID' })
})

t.test('a command can be wrapped, and passed to a stream, a set or an array', async (t) => {
  const definition = { items, put }
  await using store = await openStore(definition, await inMemory()())
  const wrapped: Execute<typeof definition> = {
    ...store.execute,
    put: (...args) => store.execute.put(...args),
  }
  await Readable.from([{ id: 1, price: 1 }]).forEach(wrapped.put, { concurrency: 8 })
  // oxlint-disable-next-line typescript/no-misused-promises -- the next call waits for it
  new Set([{ id: 2, price: 1 }]).forEach(store.execute.put)
  await Promise.all([{ id: 3, price: 1 }].map(store.execute.put))
  t.equal(store.image.items.size, 3)
  await t.rejects(store.execute.put({ id: 4, price: 1 }, { idempotency_key: 'a' } as Any), {
    code: 'STORE_INPUT_INVALID',
  })
})

// Virtual time.
// Without `writes: 'output'`, the store guessed: in a row that held 300, a sum of 299 stored 29900, and a sum of 300 stored 300.
import { readdir } from 'node:fs/promises'
import { errorCode } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import {
  advanceStore,
  asInput,
  backupStore,
  command,
  connectStore,
  dryRunUpgrade,
  event,
  fold,
  given,
  migration,
  openStopped,
  openStore,
  outline,
  projection,
  restoreStore,
  scope,
  stateMachineOf,
  table,
  upcast,
  value,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const writes = 'output'
const cents = z.codec(z.number(), z.int(), { decode: (n) => Math.round(n * 100), encode: (n) => n / 100 })
const fields = { id: z.int(), price: cents }
const refusal = (...names: string[]) => ({ code: 'STORE_DEFINITION_INVALID', details: { names } })

function shop(option?: 'output') {
  const items = table(1, fields, { key: 'id', writes: option })
  const reprice = command({ items }, { net: z.number(), tax: z.number() }, (tx, { net, tax }) =>
    tx.items.set({ ...tx.items.get(1)!, price: option ? asInput(net + tax) : net + tax }),
  )
  return { items, reprice }
}

t.test(
  'the definition is refused, and with the option the sums 299 and 300 are both converted',
  async (t) => {
    const records = [{ type: 'items', set: { id: 1, price: 300 } }] as const
    t.throws(() => given(shop(), records), {
      ...refusal('items.price'),
      message: /^items\.price: .*writes: 'output'.*asInput\(\).*asStored\(\).*"From 0\.13" in UPGRADING\.md/,
    })
    const { when } = given(shop(writes), records)
    const prices = [49, 50].map((tax) => when.reprice({ net: 250, tax }).image.items.get(1)?.price)
    t.same(prices, [29_900, 30_000])
  },
)

t.test('the refusal names every field, value and migration', async (t) => {
  const plain = { id: z.int(), price: z.int() }
  const same = (row: Any): Any => row
  const definition = {
    old: table(1, fields, { key: 'id', migrations: [migration(plain, same)] }),
    total: value(2, cents, 0),
    Priced: event(3, { list: z.array(z.object(fields)) }),
    sum: fold(4, { cents }, { empty: () => 0, step: () => 0, snapshot: () => [] }),
    app: scope(5, shop()),
    down: table(6, plain, { key: 'id', migrations: [migration(fields, same, same)] }),
    up: table(7, plain, { key: 'id', migrations: [migration(fields, same)] }),
    Upcast: event(8, plain, { upcasts: [upcast(9, fields, same)] }),
  }
  const names = ['old.price', 'old.migrations[0]', 'total', 'Priced.list', 'sum.cents', 'app.items.price']
  t.throws(() => given(definition as Any, []), refusal(...names, 'down.migrations[0]'))
})

t.test('a refusal creates no file', async (t) => {
  const [own, empty] = [`${t.testdir({ own: {}, empty: {} })}/own`, `${t.testdirName}/empty`]
  await using store = await openStore(shop(writes), { path: `${own}/store` })
  await backupStore(store, `${own}/backup`)
  const expected = refusal('items.price')
  const place = { path: `${empty}/store` }
  await t.rejects(openStore(shop(), place), expected)
  const transport = memoryNetwork().transport('node')
  await t.rejects(openStore(shop(), { ...place, id: 1, peers: { 1: 'node' }, transport }), expected)
  await t.rejects(restoreStore(shop(), `${own}/backup`, place), expected)
  await t.rejects(advanceStore(shop(), place), expected)
  await t.rejects(dryRunUpgrade(store, shop()), expected)
  t.same(await readdir(empty), [])
})

t.test('what runs no command needs the option only on migrations', async (t) => {
  const path = t.testdir()
  const transport = memoryNetwork().transport('client')
  await (await openStore(shop(writes), { path })).close()
  const readers: ((definition: Any) => Promise<unknown>)[] = [
    async (definition: Any) => (await openStopped(definition, { path })).close(),
    async (definition: Any) => connectStore(definition, { peers: ['node'], transport }).close(),
    async (definition: Any) => stateMachineOf(definition),
    async (definition: Any) => outline(definition),
  ]
  const migrations = [migration({ id: z.int() }, (row) => ({ ...row, price: 1 }))]
  const items = table(1, fields, { key: 'id', writes, migrations })
  for (const read of readers) {
    await t.resolves(read(shop()))
    await t.rejects(read({ items }), refusal('items.migrations[0]'))
  }
  const Priced = event(1, fields, { writes })
  const prices = projection(
    'prices',
    { Priced },
    { items: shop().items },
    {
      Priced: (tx, { data }) => tx.items.set(data),
    },
  )
  const world = given({ Priced }, [{ type: 'Priced', data: { id: 1, price: 300 } }])
  t.equal(world.project(prices).items.get(1)?.price, 300)
})

t.test('only a schema that can change its own output needs the option', async (t) => {
  const codeOf = (v: z.ZodType): unknown => {
    try {
      return void given({ r: table(1, { id: z.int(), v }, { key: 'id' }) }, [])
    } catch (error) {
      return errorCode(error)
    }
  }
  const harmless = [
    z.coerce.number(),
    z.int().catch(0),
    z.string().trim().toLowerCase().normalize(),
    z.string().trim().pipe(z.email()),
    z.coerce.number().pipe(z.int()).pipe(z.number().max(9)),
    z.array(z.string().pipe(z.enum(['a']))).optional(),
    z.record(z.string().pipe(z.email()), z.int()),
  ]
  const transforms = [
    cents,
    z.stringbool(),
    z.success(z.string()),
    z.preprocess(String, z.string()),
    z.string().overwrite((text) => `${text}!`),
    z
      .string()
      .transform((text) => `${text}!`)
      .pipe(z.string()),
    z.string().pipe(z.coerce.number<string>()),
    z.string().lowercase().pipe(z.string().toUpperCase()),
    z
      .string()
      .toLowerCase()
      .pipe(z.url({ normalize: true })),
    z.string().toLowerCase().normalize('NFKC').pipe(z.string()),
    z.object({ cents }).pipe(z.any()),
    // Their own output can fail them.
    z.string().trim().pipe(z.email()).default(''),
    z
      .string()
      .pipe(z.email())
      .catch(({ value }) => `bad:${String(value)}`),
    z.string().min(5).trim().pipe(z.string()),
    z.record(
      z.string().transform((key) => `${key}!`),
      z.int(),
    ),
  ]
  for (const [i, schema] of harmless.entries()) t.equal(codeOf(schema), undefined, `harmless ${i}`)
  for (const [i, schema] of transforms.entries())
    t.equal(codeOf(schema), 'STORE_DEFINITION_INVALID', `transform ${i}`)
})

t.test('without the option, set keeps an unchanged field that parsing could change', async (t) => {
  let today = 1
  const due = z.coerce.number().refine((day) => day >= today, 'it is over')
  const code = z
    .string()
    .max(3)
    .catch(({ value }) => `bad:${String(value)}`)
  const tasks = table(1, { id: z.int(), due, code, done: z.boolean() }, { key: 'id' })
  const set = command({ tasks }, { changes: z.any() }, (tx, { changes }) =>
    tx.tasks.set({ ...tx.tasks.get(1)!, ...changes }),
  )
  const row = { id: 1, due: 1, code: 'bad:abcdef', done: false }
  const { when } = given({ tasks, set }, [{ type: 'tasks', set: row }])
  today = 2
  t.same(when.set({ changes: { done: true } }).image.tasks.get(1), { ...row, done: true })
  t.same(when.set({ changes: { due: '3', code: 'long' } }).image.tasks.get(1), {
    ...row,
    due: 3,
    code: 'bad:long',
  })
  t.throws(() => when.set({ changes: { due: 0 } }), {
    code: 'STORE_RECORD_INVALID',
    message: 'tasks.due: it is over',
  })
})

t.test('set checks the other unchanged fields, and patch only those that it names', async (t) => {
  let today = 1
  const due = z.int().refine((day) => day >= today, 'it is over')
  const tasks = table(1, { id: z.int(), due, done: z.coerce.boolean() }, { key: 'id' })
  const set = command({ tasks }, {}, (tx) => tx.tasks.set({ ...tx.tasks.get(1)!, done: true }))
  const patch = command({ tasks }, {}, (tx) => tx.tasks.patch(1, { done: true }))
  const { when } = given({ tasks, set, patch }, [{ type: 'tasks', set: { id: 1, due: 1, done: false } }])
  today = 2
  t.throws(() => when.set(), { code: 'STORE_RECORD_INVALID', message: 'tasks.due: it is over' })
  t.same(when.patch().image.tasks.get(1), { id: 1, due: 1, done: true })
})

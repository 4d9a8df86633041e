// Virtual time.
import { PassThrough, Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import t from 'tap'
import { z } from 'zod'
import {
  asInput,
  backupStore,
  given,
  incompatibilities,
  migration,
  openStore,
  outline,
  restoreStore,
} from '../../src/index.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { migrateCommand } from '../../src/state-machine/migrations/migrations.ts'
import { Leader, reloaded } from '../support/leader.ts'
import { backends, inMemory, type Reopen, version } from '../support/versions.ts'

const id = z.string()
const first = {
  name: z.string(),
  age: z.string(),
  role: z.string().optional(),
  level: z.int().default(3),
  legacy: z.int(),
}
const second = {
  age: z.int(),
  fullName: z.string(),
  role: z.enum(['user', 'admin']),
  level: z.int().default(5),
  token: z.number().default(Math.random),
}
let calls = 0
/** Renames, retypes, narrows, drops and backfills a field, changes a default, and deletes a row. */
const toSecond = migration({ id, ...first }, ({ name, age, role = 'user', legacy, ...row }) => {
  calls += 1
  return legacy < 0 ? null : { ...row, fullName: name, age: Number(age), role }
})
const v1 = version(first)
const v2 = version(second, { migrations: [toSecond] })
const oldRows = (count: number): object[] =>
  Array.from({ length: count }, (_, i) => ({
    id: `k${i}`,
    name: `N${i}`,
    age: `${i}`,
    legacy: i === 1 ? -1 : 0,
  }))

async function filled(place: Reopen, count: number): Promise<Reopen> {
  await using store = await openStore(v1, await place())
  await store.execute.put({ rows: oldRows(count) })
  return place
}

for (const [name, backend] of Object.entries(backends)) {
  t.test(`a migration runs once, before openStore resolves, ${name}`, async (t) => {
    const place = await filled(backend(t), 2500)
    calls = 0
    const store = await openStore(v2, await place())
    await store.execute.put({ rows: [{ id: 'new', age: 1, fullName: 'New', role: 'admin' }] })
    const rows = [...store.image.r]
    await store.close()
    t.equal(rows.length, 2500)
    t.match(
      [rows[0], rows.at(-1)],
      [{ id: 'k0', age: 0, fullName: 'N0', role: 'user', level: 3, token: Number }, { level: 5 }],
    )
    for (const snapshot of [true, false]) {
      await using again = await openStore(v2, await place())
      t.ok(JSON.stringify([...again.image.r]) === JSON.stringify(rows))
      if (snapshot) await again.snapshot()
    }
    t.equal(calls, 2500)
    await t.rejects(openStore(v1, await place()), {
      code: 'STORE_DEFINITION_CHANGED',
      message: /cannot be removed or rolled back/,
    })
  })

  t.test(`a migration that fails on the last row has written nothing, ${name}`, async (t) => {
    const place = await filled(backend(t), 2500)
    const broken = migration({ id, ...first }, (row) => ({ id: row.id, age: row.id === 'k999' ? NaN : 1 }))
    await t.rejects(openStore(version({ age: z.int() }, { migrations: [broken] }), await place()), {
      code: 'STORE_MIGRATION_FAILED',
      message: /^r\.migrations\[0\] failed on row "k999": age: /,
    })
    const old = await openStore(v1, await place())
    t.equal(old.offset, 2500)
    await old.close()
    await using corrected = await openStore(v2, await place())
    t.equal(corrected.image.r.size, 2499)
  })
}

t.test('a migration cannot change keys, break a unique index or forget to return', async (t) => {
  const place = await filled(inMemory(), 3)
  const cases: readonly (readonly [(row: { readonly id: string }) => never, RegExp])[] = [
    [(row) => ({ id: `${row.id}!`, n: 1 }) as never, /cannot change the key/],
    [(row) => ({ id: row.id, n: 1 }) as never, /row "k1": n 1 must be unique/],
    [() => undefined as never, /must return a row/],
  ]
  for (const [up, message] of cases) {
    const definition = version(
      { n: z.int() },
      { unique: ['n'], migrations: [migration({ id, ...first }, up)] },
    )
    await t.rejects(openStore(definition, await place()), { code: 'STORE_MIGRATION_FAILED', message })
  }
  const wrong = version({}, { migrations: [migration({ id, name: z.string() }, (row) => ({ id: row.id }))] })
  await t.rejects(openStore(wrong, await place()), {
    code: 'STORE_DEFINITION_CHANGED',
    message: /must list the fields as they were/,
  })
})

t.test(
  'after a crash at any step, the next leader migrates the rest, from the log or a snapshot',
  async (t) => {
    const old = new Leader(v1)
    old.run('put', { rows: oldRows(2500) })
    const request = { command: migrateCommand, input: new Uint8Array() }
    const stages = new Set<number>()
    for (let steps = 0; steps < 6; steps++) {
      const { engine, leading } = new Leader(v2)
      let state = old.replay(v2)
      for (let i = 0; i < steps; i++)
        state = engine.decide(state, request, { ...leading, others: [] }, new ByteWriter()).state
      const written = state.offset - 2500
      stages.add(written)
      calls = 0
      const done = engine.migrated(reloaded(engine, state))
      t.same([calls, done.offset, engine.imageOf(done).r.size], [Math.max(0, 2500 - written), 5001, 2499])
    }
    t.same([...stages], [0, 1000, 2000, 2501])
  },
)

t.test('migrations chain from any version, and stored outputs are not transformed again', async (t) => {
  const cents = z.number().transform((n) => n * 100)
  const writes = 'output'
  const third = { age: z.int(), price: cents }
  const toThird = migration(
    { id, ...second },
    (row) => ({ id: row.id, age: row.age + 1, price: asInput(2) }),
    { writes },
  )
  const toFourth = migration({ id, ...third }, (row) => ({ ...row, age: `${row.age}` }), { writes })
  const v4 = version({ age: z.string(), price: cents }, { migrations: [toSecond, toThird, toFourth], writes })
  t.same(incompatibilities(outline(v2), v4), [])
  for (const stopsAtSecond of [false, true]) {
    const place = await filled(inMemory(), 1)
    if (stopsAtSecond) await (await openStore(v2, await place())).close()
    await using store = await openStore(v4, await place())
    t.strictSame([...store.image.r], [{ id: 'k0', age: '1', price: 200 }])
    const history = []
    for await (const { record } of store.history()) history.push(record)
    t.same(history.at(0), history.at(-1), 'history shows old records in the latest version')
  }
  t.equal(given(v4, []).when.put({ rows: [{ id: 'a', age: '1', price: 1 }] }).image.r.size, 1)
})

t.test('a backup from before a migration is migrated when it is restored', async (t) => {
  await using old = await openStore(v1, await (await filled(inMemory(), 3))())
  const stream = new PassThrough()
  const [backup] = await Promise.all([buffer(stream), backupStore(old, stream)])
  const place = inMemory()
  const restored = await restoreStore(v2, Readable.from([backup]), await place())
  const rows = [...restored.image.r]
  await restored.close()
  await using reopened = await openStore(v2, await place())
  t.match(rows, [{ fullName: 'N0' }, { fullName: 'N2' }])
  t.strictSame([...reopened.image.r], rows)
  const stricter = version({ ...first, name: z.email() })
  await t.rejects(restoreStore(stricter, Readable.from([backup]), await inMemory()()), {
    code: 'STORE_DEFINITION_CHANGED',
  })
})

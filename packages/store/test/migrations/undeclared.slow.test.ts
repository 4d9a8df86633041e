// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, renamedFrom, table, value } from '../../src/index.ts'
import { backends, inMemory, type Reopen, version } from '../support/versions.ts'

type Version = ReturnType<typeof version>

async function write(place: Reopen, definition: Version, rows: object[], snapshot = false): Promise<void> {
  await using store = await openStore(definition, await place())
  await store.execute.put({ rows })
  if (snapshot) await store.snapshot()
}

async function rowsIn(place: Reopen, definition: Version): Promise<unknown[]> {
  await using store = await openStore(definition, await place())
  return [...store.image.r]
}

const flag = z.boolean().default(false)
const harmful: readonly (readonly [
  before: Record<string, z.ZodType>,
  row: object,
  after: Version,
  message: RegExp,
])[] = [
  [{ a: z.string().optional() }, {}, version({ a: z.string() }), /r\.a was optional and is now required/],
  [{ a: z.int().default(3) }, {}, version({ a: z.int() }), /r\.a had the default 3, which was removed/],
  [
    { a: z.int().default(3) },
    {},
    version({ a: z.int().optional() }),
    /r\.a had the default 3, which was removed/,
  ],
  [
    { a: z.int().default(3) },
    {},
    version({ a: z.int().default(5) }),
    /r\.a had the default 3, which changed to 5/,
  ],
  [{ a: z.enum(['x', 'y']) }, { a: 'y' }, version({ a: z.enum(['x']) }), /r\.a has a stored value .*row "k"/],
  [{ banned: flag }, { banned: true }, version({ isAdmin: flag }), /r\.banned was replaced by isAdmin/],
  [
    { a: z.string() },
    { a: 'no address' },
    version({ a: z.email() }),
    /r\.a has a stored value .*Invalid email/,
  ],
  [{ a: z.number() }, { a: 1.5 }, version({ a: z.int() }), /r\.a has a stored value/],
  [{ a: z.set(z.string()) }, { a: new Set('x') }, version({ a: z.set(z.int()) }), /r\.a has a stored value/],
  [
    { a: z.int() },
    { a: 1 },
    version({ a: z.int() }, { unique: ['a'] }),
    /a 1 must be unique, and row "k" has it too/,
  ],
]

for (const [name, backend] of Object.entries(backends)) {
  for (const snapshot of [false, true]) {
    t.test(
      `a harmful change is rejected and the data stays, ${name}${snapshot ? ', after a snapshot' : ''}`,
      async (t) => {
        // Every case once in memory; those that take different paths on the other backends.
        for (const [fields, row, after, message] of harmful.filter(
          (_, i) => backend === inMemory || [0, 5, 6].includes(i),
        )) {
          await t.test(message.source, async (t) => {
            const place = backend(t)
            await write(
              place,
              version(fields),
              [
                { id: 'k', ...row },
                { id: 'l', ...row },
              ],
              snapshot,
            )
            const rows = await rowsIn(place, version(fields))
            await t.rejects(rowsIn(place, after), { code: 'STORE_DEFINITION_CHANGED', message })
            await t.rejects(
              rowsIn(place, after),
              { message: /append migration\(\{ id, \w+ \}/ },
              'also the second time',
            )
            t.strictSame(await rowsIn(place, version(fields)), rows)
          })
        }
      },
    )
  }
}

t.test('a narrowing that every stored value satisfies opens, and so does a widening', async (t) => {
  const place = inMemory()
  await write(place, version({ a: z.string().optional() }), [{ id: 'k', a: 'a@example.com' }])
  for (const a of [z.email(), z.union([z.int(), z.string()]).optional()])
    t.strictSame(await rowsIn(place, version({ a })), [{ id: 'k', a: 'a@example.com' }])
})

t.test('a declared rename keeps the values, can be rolled back, and need not stay declared', async (t) => {
  const place = backends['on a disk']!(t)
  const nested = (name: string, schema: z.ZodType): z.ZodType => z.object({ [name]: schema })
  const old = version({ banned: flag, at: nested('town', z.string()) })
  await write(place, old, [{ id: 'k', banned: true, at: { town: 'Ulm' } }])
  const renamed = version({
    blocked: renamedFrom('banned', flag),
    at: nested('city', renamedFrom('town', z.string()).optional()),
  })
  await write(place, renamed, [{ id: 'l', at: { city: 'Bonn' } }])
  t.match(await rowsIn(place, renamed), [{ blocked: true, at: { city: 'Ulm' } }, { blocked: false }])
  t.match(await rowsIn(place, old), [{ banned: true }, { at: { town: 'Bonn' } }])
  const plain = version({ blocked: flag, at: nested('city', z.string().optional()) })
  t.match(await rowsIn(place, plain), [{ blocked: true }, { blocked: false }])
})

t.test('rules that have not changed are not applied to stored rows', async (t) => {
  const definition = () => {
    const r = table(1, { id: z.string(), n: z.int().min(0) }, { key: 'id' })
    const Set = event(2, {}).changes({ r }, (tx) => tx.r.set({ id: 'k', n: -1 }))
    return { r, Set, set: command({ Set }, {}, (tx) => tx.Set({})) }
  }
  const place = inMemory()
  const first = await openStore(definition(), await place())
  await first.execute.set()
  await first.close()
  await using second = await openStore({ ...definition(), more: value(3, z.int(), 0) }, await place())
  t.equal(second.image.r.get('k')?.n, -1)
})

t.test('a value whose stored content violates its new schema is rejected', async (t) => {
  const place = inMemory()
  const limit = value(1, z.int(), 0)
  const store = await openStore(
    { limit, set: command({ limit }, {}, (tx) => tx.limit.set(500)) },
    await place(),
  )
  await store.execute.set()
  await store.close()
  await t.rejects(openStore({ limit: value(1, z.int().max(100), 0) }, await place()), {
    code: 'STORE_DEFINITION_CHANGED',
    message: /limit has a stored value that the schema rejects/,
  })
})

t.test('a table whose record id was changed is not opened empty', async (t) => {
  const place = inMemory()
  await write(place, version({}), [{ id: 'k' }])
  await t.rejects(openStore({ r: table(2, { id: z.string() }, { key: 'id' }) }, await place()), {
    message: /r: record id 1 was removed/,
  })
})

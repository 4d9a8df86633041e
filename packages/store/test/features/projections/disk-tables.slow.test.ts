// Virtual time.
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, projection, table, value } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { damage, observed, small, tableFilesIn } from '../../disk-tables/catalogue.ts'

const fields = { id: z.int(), name: z.string() }
const Named = event(1, fields, { tags: ({ id }) => [`user:${id}`] })
const notes = table(2, fields, { key: 'id', index: ['name'], storage: 'disk' })
const definition = {
  Named,
  notes,
  name: command({ Named, notes }, { rows: z.array(z.object(fields)) }, (tx, { rows }) => {
    for (const row of rows) tx.Named(row)
    for (const row of rows) tx.notes.set(row)
  }),
  note: command({ notes }, { rows: z.array(z.object(fields)) }, (tx, { rows }) => {
    for (const row of rows) tx.notes.set(row)
  }),
  forget: command({ notes }, { id: z.int() }, (tx, { id }) => tx.notes.delete(id)),
}

let handled = 0
function users(storage: 'disk' | 'memory', name = 'users'): Any {
  const tables = {
    users: table(1, fields, { key: 'id', unique: ['name'], storage }),
    count: value(2, z.int(), 0),
  }
  return projection(
    name,
    definition,
    tables,
    {
      Named: (tx, { data }) => {
        handled += 1
        tx.users.set(data)
        tx.count.set(tx.count.get() + 1)
      },
    },
    { version: 1 },
  )
}

const rowsOf = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, i) => ({ id: from + i, name: `person-${from + i}.` }))
const open = (path: string, options: object = small): Promise<Any> =>
  openStore(definition, { path, history: 'permanent', ...options })

async function write(store: Any, from: number, to: number): Promise<void> {
  for (let at = from; at < to; at += 50) await store.execute.name({ rows: rowsOf(at, Math.min(to, at + 50)) })
}

/** Runs the projection up to the store's offset. @returns how many events it has handled */
async function assertBuilt(t: Any, store: Any, declared: Any, rows: object[]): Promise<number> {
  handled = 0
  await using running = await store.project(declared)
  const image = await running.reached(store.offset)
  t.strictSame([[...image.users], image.count], [rows, rows.length])
  return handled
}

t.test('a projection resumes from its files, and a checkpoint writes only what has changed', async (t) => {
  const path = t.testdir()
  {
    await using store = await open(path, {})
    await write(store, 0, 2_000)
    await assertBuilt(t, store, users('disk'), rowsOf(0, 2_000))
  }
  const before = tableFilesIn(path)
  await using store = await open(path, {})
  await write(store, 2_000, 2_010)
  t.equal(await assertBuilt(t, store, users('disk'), rowsOf(0, 2_010)), 10)
  const added = tableFilesIn(path).filter((name) => name.startsWith('projection') && !before.includes(name))
  t.same(
    added.map((name) => readFileSync(`${path}/table-files/${name}`).length < 2_000),
    [true],
  )
})

t.test('a projection is built again when its storage changes, or the index is gone', async (t) => {
  const path = t.testdir()
  {
    await using store = await open(path)
    await write(store, 0, 500)
    for (const storage of ['memory', 'disk', 'memory', 'disk'] as const) {
      t.equal(await assertBuilt(t, store, users(storage), rowsOf(0, 500)), 500)
      t.equal(
        tableFilesIn(path).some((name) => name.startsWith('projection')),
        storage === 'disk',
      )
    }
  }
  rmSync(`${path}/event-index`, { recursive: true })
  await using store = await open(path)
  t.equal(await assertBuilt(t, store, users('disk'), rowsOf(0, 500)), 500)
})

t.test('a projection with damaged files is built again while the store runs', async (t) => {
  const path = t.testdir()
  const { seen, options } = observed()
  await using store = await open(path, { ...options, tableCacheBytes: 1e7 })
  await write(store, 0, 500)
  await assertBuilt(t, store, users('disk'), rowsOf(0, 500))
  await using running: Any = await store.project(users('disk'))
  damage(path, 'person-123.')
  t.throws(() => running.image.users.get(123), { code: 'STORE_TABLE_DAMAGED' })
  handled = 0
  await until(() => handled > 0, { timeoutMs: 5_000 })
  t.strictSame([...(await running.reached(store.offset)).users], rowsOf(0, 500))
  t.same(seen.codes, ['STORE_TABLE_DAMAGED'])
})

t.test('a purge covers the files of the store, and of running and stopped projections', async (t) => {
  const path = t.testdir()
  const holders = () =>
    readdirSync(path, { recursive: true, withFileTypes: true })
      .filter(
        (entry) =>
          entry.isFile() && readFileSync(`${entry.parentPath}/${entry.name}`).includes('person-123.'),
      )
      .map(({ name }) => name.replace(/\..*/, ''))
  await using store = await open(path)
  await write(store, 0, 1_000)
  for (const name of ['stopped', 'users']) await assertBuilt(t, store, users('disk', name), rowsOf(0, 1_000))
  await using running = await store.project(users('disk'))
  await store.snapshot()
  t.equal(new Set(holders().filter((name) => /^(store|projection)/.test(name))).size, 3)
  await store.execute.forget({ id: 123 }, { erase: { tags: ['user:123'] } })
  await store.purge()
  t.same(holders(), [])
  const rest = rowsOf(0, 1_000).toSpliced(123, 1)
  t.strictSame([[...store.image.notes], [...(await running.reached(store.offset)).users]], [rest, rest])
  await assertBuilt(t, store, users('disk', 'stopped'), rest)
})

t.test('projections start and resume while the store writes and merges its own files', async (t) => {
  const { seen, options } = observed()
  await using store = await open(t.testdir(), options)
  await write(store, 0, 100)
  await assertBuilt(t, store, users('disk'), rowsOf(0, 100))
  const done = new AbortController()
  const writing = (async () => {
    for (let round = 0; !done.signal.aborted; round++)
      await store.execute.note({ rows: rowsOf(0, 60).map(({ id }) => ({ id, name: `${round}` })) })
  })()
  handled = 0
  for (let round = 0; round < 30; round++) await (await store.project(users('disk'))).close()
  done.abort()
  await writing
  t.same([handled, seen.codes], [0, []])
})

t.test('a projection does not resume the files of a diverged copy of the store', async (t) => {
  const dir = t.testdir()
  const run = async (path: string, from: number, to: number, expected: object[]) => {
    await using store = await open(`${dir}/${path}`)
    await write(store, from, to)
    await assertBuilt(t, store, users('disk'), expected)
  }
  await run('a', 0, 10, rowsOf(0, 10))
  cpSync(`${dir}/a`, `${dir}/b`, { recursive: true })
  await run('a', 10, 15, rowsOf(0, 15))
  const kept = [...rowsOf(0, 10), ...rowsOf(20, 30)]
  await run('b', 20, 30, kept)
  rmSync(`${dir}/b/table-files`, { recursive: true })
  cpSync(`${dir}/a/table-files`, `${dir}/b/table-files`, { recursive: true })
  await run('b', 0, 0, kept)
})

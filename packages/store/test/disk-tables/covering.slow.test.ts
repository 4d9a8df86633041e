// Virtual time.
import { readFileSync } from 'node:fs'
import t from 'tap'
import { z } from 'zod'
import { LayeredMap } from '../../src/disk-tables/layered-map.ts'
import { command, migration, openStore, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { catalogue, fill, rowsOf, small, tableFilesIn } from './catalogue.ts'

const covered = catalogue({ storage: 'disk', covering: ['size'] })

const bySize = (store: Any): Any[] => [...store.image.files.by('size')]
const sorted = (rows: Iterable<Any>): Any[] => [...rows].toSorted((a, b) => a.size - b.size)

function contentsOf(path: string, kind: string): string {
  const names = tableFilesIn(path).filter((name) => name.includes(kind))
  return names.map((name) => readFileSync(`${path}/table-files/${name}`, 'latin1')).join()
}

t.test('a range of a covering index looks no row up', async (t) => {
  await using store = await openStore(covered, { path: t.testdir(), ...small })
  await fill(store, 0, 200)
  const lookups = t.capture(LayeredMap.prototype, 'get', Reflect.get(LayeredMap.prototype, 'get'))
  t.strictSame(bySize(store), sorted(rowsOf(0, 200)))
  t.equal(lookups().length, 0)
})

t.test('updates and deletions reach the copies, also where the indexed field stays', async (t) => {
  const path = t.testdir()
  const expected = sorted([
    { id: 0, name: 'renamed twice', size: 0 },
    { id: 2, name: 'moved back', size: 2 },
    ...rowsOf(3, 200),
  ])
  {
    await using store: Any = await openStore(covered, { path, ...small })
    await fill(store, 0, 200)
    for (const name of ['renamed', 'renamed twice'])
      await store.execute.put({ rows: [0, 1].map((id) => ({ id, name: id ? `${name} 1` : name, size: id })) })
    await store.execute.remove({ id: 1 })
    await store.execute.grow({ id: 2 })
    await store.execute.put({ rows: [{ id: 2, name: 'moved back', size: 2 }] })
    t.strictSame(bySize(store), expected)
  }
  await using store = await openStore(covered, { path, ...small })
  t.strictSame(bySize(store), expected)
})

t.test('a purge removes the copies of replaced and deleted rows', async (t) => {
  const path = t.testdir()
  await using store: Any = await openStore(covered, { path, ...small })
  await fill(store, 0, 100, 'secret')
  await fill(store, 100, 200)
  t.match(contentsOf(path, 'sorted'), 'secret')
  await fill(store, 1, 100)
  await store.execute.remove({ id: 0 })
  await store.purge()
  t.notMatch(contentsOf(path, 'sorted'), 'secret')
  t.strictSame(bySize(store), sorted(rowsOf(1, 200)))
})

t.test('a migration converts the copies', async (t) => {
  const path = t.testdir()
  const before = { id: z.int(), name: z.string(), size: z.int() }
  const options = { key: 'id', index: ['size'], covering: ['size'], storage: 'disk' } as const
  const up = (row: Any): Any => ({ ...row, name: row.name.length })
  const older = table(1, before, options)
  const put = command({ older }, { rows: z.array(z.object(before)) }, (tx, { rows }) => {
    for (const row of rows) tx.older.set(row)
  })
  {
    await using store = await openStore({ files: older, put }, { path, ...small })
    await fill(store, 0, 200)
  }
  const files = table(1, { ...before, name: z.int() }, { ...options, migrations: [migration(before, up)] })
  await using store = await openStore({ files }, { path, ...small })
  t.strictSame(bySize(store), sorted(rowsOf(0, 200).map(up)))
})

t.test('only files with a covering index have a layout that earlier releases do not resume', async (t) => {
  const root = t.testdir()
  const headers: Any[] = []
  for (const [name, definition] of Object.entries({ plain: catalogue(), covered })) {
    {
      await using store = await openStore(definition, { path: `${root}/${name}`, ...small })
      await fill(store, 0, 10)
    }
    headers.push(
      /"fingerprint":"(\w+)","layout":\{"version":(\d)/.exec(contentsOf(`${root}/${name}`, 'manifest')),
    )
  }
  const [plain, covering] = headers
  t.same([plain[2], covering[2]], ['2', '3'])
  t.not(plain[1], covering[1])
})

t.test('a covering index must be an index', async (t) => {
  t.throws(() => engineOf(catalogue({ covering: true })), {
    code: 'STORE_DEFINITION_INVALID',
    message: /`covering` must be a list/,
  })
  t.throws(() => engineOf(catalogue({ covering: [['size', 'id']] })), {
    code: 'STORE_DEFINITION_INVALID',
    message: /`covering` names size,id, which is in neither/,
  })
  const fields = { id: z.int(), name: z.string(), size: z.int() }
  // @ts-expect-error -- `name` is not an index
  table(1, fields, { key: 'id', index: ['size'], covering: ['name'] })
})

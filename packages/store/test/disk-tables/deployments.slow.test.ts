// Virtual time.
import { cpSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { z } from 'zod'
import { RowCodec } from '../../src/disk-tables/row-codec.ts'
import { command, event, openStore, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { observed, tableFilesIn } from './catalogue.ts'

const fields = { id: z.int(), tier: z.enum(['hot', 'cold']), size: z.int().optional(), name: z.string() }

function release(more: object = {}, parts: Record<string, Any> = {}, options: object = {}): Any {
  const files: Any = table(
    5,
    { ...fields, ...more },
    { key: 'id', index: ['tier', 'size'], storage: 'disk', ...options },
  )
  const tables = {
    ...Object.fromEntries(Object.entries(parts).filter(([, part]) => part.kind === 'table')),
    files,
  }
  const put = command(
    tables,
    { into: z.string().default('files'), rows: z.array(z.any()) },
    (tx: Any, { into, rows }) => {
      for (const row of rows)
        if (typeof row === 'number') tx[into].delete(row)
        else tx[into].set(row)
    },
  )
  return { ...parts, files, put }
}

const notesIn = (storage: 'memory' | 'disk') =>
  table(1, { id: z.int(), text: z.string() }, { key: 'id', index: ['text'], storage })
const notes = notesIn('disk')
const rowsUpTo = (length: number) =>
  Array.from({ length }, (_, id) => ({ id, tier: 'hot', name: `file-${id}` }))
const root = t.testdir()
let copies = 0

/** Opens a definition, uses it and closes it. @returns whether it has resumed the files */
async function run(
  path: string,
  definition: Any,
  use: (store: Any) => unknown = () => undefined,
  more: object = {},
) {
  const { seen, options } = observed()
  await using store = await openStore(definition, { path, ...options, tableCacheBytes: 4_000_000, ...more })
  await setImmediate()
  const isResumed = seen.folded === 0
  await use(store)
  return isResumed
}

await run(`${root}/first`, release(), (store) => store.execute.put({ rows: rowsUpTo(50) }))

function copy(): string {
  cpSync(`${root}/first`, `${root}/${++copies}`, { recursive: true })
  return `${root}/${copies}`
}

const Noted = event(2, { id: z.int() }).changes({ notes }, (tx, { id }) => tx.notes.set({ id, text: '' }))
const changes: [string, Any, boolean][] = [
  ['an optional field', release({ note: z.string().optional() }), true],
  ['a value of an indexed enum', release({ tier: z.enum(['hot', 'cold', 'warm']) }), true],
  ['a disk table before it, with an event', release({}, { notes, Noted }), true],
  ['a default of an indexed field', release({ size: z.int().default(7) }), false],
  ['an index', release({}, {}, { index: ['tier', 'size', 'name'] }), false],
  ['rows to an index', release({}, {}, { covering: ['size'] }), false],
]

for (const [name, definition, isKept] of changes)
  t.test(`a release that adds ${name} ${isKept ? 'keeps' : 'rebuilds'} the files`, async (t) => {
    const isResumed = await run(copy(), definition, ({ image: { files } }) => {
      const { size } = files.get(3)
      t.same(
        [files.size, [...files.where({ size })].length, [...files.where({ tier: 'hot' })].length],
        [50, 50, 50],
      )
    })
    t.equal(isResumed, isKept)
  })

t.test('a rollback keeps the files, and the fields that it does not know', async (t) => {
  const [path, newer] = [copy(), release({ note: z.string().optional() })]
  await run(path, newer, (store) =>
    store.execute.put({ rows: [{ id: 1, tier: 'hot', name: 'a', note: 'kept' }] }),
  )
  t.ok(
    await run(path, release(), (store) => store.execute.put({ rows: [{ id: 1, tier: 'cold', name: 'b' }] })),
  )
  t.ok(await run(path, newer, ({ image }) => t.match(image.files.get(1), { name: 'b', note: 'kept' })))
})

t.test('a table that is added, emptied, dropped and added again has none of its earlier rows', async (t) => {
  const [path, newer] = [copy(), release({}, { notes })]
  const note = (rows: unknown[]) => (store: Any) => store.execute.put({ into: 'notes', rows })
  t.ok(await run(path, newer, note([{ id: 1, text: 'a' }])))
  t.ok(await run(path, newer, note([1])))
  t.ok(await run(path, release(), (store) => store.execute.put({ rows: [0] })))
  t.ok(await run(path, newer, note([{ id: 2, text: 'b' }])))
  await run(path, newer, async (store) => {
    await store.purge()
    t.same([[...store.image.notes.by('text')], store.image.files.size], [[{ id: 2, text: 'b' }], 49])
  })
})

t.test('rows move between the heap, the files and the unknown records', async (t) => {
  const path = copy()
  const rows = [{ id: 1, text: 'a' }]
  await run(path, release({}, { notes: notesIn('memory') }), (store) =>
    store.execute.put({ into: 'notes', rows }),
  )
  for (const parts of [{ notes }, {}, { notes }, { notes: notesIn('memory') }])
    await run(path, release({}, parts), ({ image }) => t.same([...(image.notes ?? rows)], rows))
})

for (const storage of ['disk', 'memory'])
  t.test(
    `a rollback to tables in ${storage} is refused if an unknown disk table does not fit the heap`,
    async (t) => {
      const [path, older, newer] = [copy(), release({}, {}, { storage }), release({}, { notes }, { storage })]
      const rows = Array.from({ length: 500 }, (_, id) => ({ id, text: 'x'.repeat(400) }))
      await run(path, newer, (store) => store.execute.put({ into: 'notes', rows }))
      const files = tableFilesIn(path)
      await t.rejects(run(path, older, undefined, { maxImageBytes: 300_000 }), {
        code: 'STORE_DEFINITION_CHANGED',
        message: /the rows of notes are on disk/,
      })
      t.same(tableFilesIn(path), files)
      await run(path, older, undefined, { maxImageBytes: 3_000_000 })
      await run(path, newer, ({ image }) => t.equal(image.notes.size, 500))
    },
  )

t.test(
  'stored rows are checked against a new rule in short steps, and not at all for a new field',
  async (t) => {
    const path = copy()
    await run(path, release(), (store) => store.execute.put({ rows: rowsUpTo(6_000) }))
    const { decodeEntry } = RowCodec.prototype as Any
    let [inTurn, most] = [0, 0]
    RowCodec.prototype.decodeEntry = function (entry) {
      if (inTurn === 0) void setImmediate().then(() => (inTurn = 0))
      most = Math.max(most, ++inTurn)
      return decodeEntry.call(this, entry)
    }
    t.teardown(() => void (RowCodec.prototype.decodeEntry = decodeEntry))
    await run(path, release({ note: z.string().max(5).optional() }))
    t.equal(most, 0)
    await t.rejects(run(path, release({ name: z.string().regex(/^file-(?!5999)/) })), {
      code: 'STORE_DEFINITION_CHANGED',
    })
    t.ok(await run(path, release({ name: z.string().max(20) })))
    t.ok(most > 0 && most <= 4_000, `${most} rows in one turn`)
  },
)

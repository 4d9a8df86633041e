// Virtual time.
import { globSync } from 'node:fs'
import t from 'tap'
import { z } from 'zod'
import { command, openStore, table } from '../../../src/index.ts'

const rows = table(1, { id: z.int() }, { key: 'id' })
const definition = { rows, put: command({ rows }, rows.fields, (tx, row) => tx.rows.set(row)) }

t.test('a store merges the tables of earlier starts only with mergeOnOpen', async (t) => {
  const path = t.testdir()
  const countTables = (): number => globSync('log/leveldb/*.ldb', { cwd: path }).length
  for (let id = 0; id < 26; id++) {
    await using store = await openStore(definition, { path })
    await store.execute.put({ id })
  }
  t.ok(countTables() >= 25)
  await using store = await openStore(definition, { path, mergeOnOpen: true })
  t.equal(store.image.rows.size, 26)
  t.ok(countTables() < 12)
})

t.test('mergeOnOpen without a path is refused', async (t) => {
  await t.rejects(openStore(definition, { peers: { 1: 'localhost:0' }, mergeOnOpen: true }), {
    message: /`mergeOnOpen` requires a `path`/,
  })
})

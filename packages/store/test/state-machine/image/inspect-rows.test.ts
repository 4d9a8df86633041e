import { inspect } from 'node:util'
import t from 'tap'
import { z } from 'zod'
import { command, openStore, table } from '../../../src/index.ts'

for (const storage of ['memory', 'disk'] as const)
  t.test(`console.log shows the size and the first rows of a ${storage} table`, async (t) => {
    const rows = table(1, { id: z.int() }, { key: 'id', storage })
    const insert = command({ rows }, { count: z.int() }, (tx, { count }) => {
      for (let id = 0; id < count; id++) tx.rows.set({ id })
      return inspect(tx.rows)
    })
    await using store = await openStore({ rows, insert }, { path: t.testdir() })
    t.equal(inspect(store.image.rows), 'Table(0) []')
    t.equal(await store.execute.insert({ count: 2 }), 'Table(2) [ { id: 0 }, { id: 1 } ]')
    t.equal(inspect({ rows: store.image.rows }), '{ rows: Table(2) [ { id: 0 }, { id: 1 } ] }')
    await store.execute.insert({ count: 500 })
    await store.snapshot()
    const { image } = store
    t.match(inspect(image.rows), /^Table\(500\) \[[^]*id: 19 },\s+\.\.\. 480 more items\s+]$/)
    await store.close()
    t.match(inspect(image.rows), /^Table/, 'it does not throw for a closed store')
  })

// Virtual time.
// Own process: it checks warnings that a process emits once.
import t from 'tap'
import { z } from 'zod'
import { backupStore, command, given, openStore, restoreStore, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { captureWarnings } from '../support/warnings.ts'

function stored(field: Any, input: Any, value: unknown): unknown {
  const rows = table(1, { id: z.int(), field }, { key: 'id', writes: 'output' })
  const put = command({ rows }, { id: z.int(), field: input }, (tx, row) => tx.rows.set(row))
  return (given({ rows, put }, []).when as Any).put({ id: 1, field: value }).image.rows.get(1).field
}

t.test("zod's normalizers run on writes if a bundler has changed their text", async (t) => {
  const minified = z
    .string()
    .overwrite((e) => e.trim())
    .overwrite((e) => e.toLowerCase())
  t.equal(stored(minified, z.string(), ' Ann'), 'ann')
})

t.test('a normalizer does not change the output of a transform beside it', async (t) => {
  const id = z.union([z.string().toLowerCase(), z.int().transform((number) => `ID-${number}`)])
  t.equal(stored(id, id, 1), 'ID-1')
  const marked = z.object({ a: z.string().toLowerCase() }).overwrite(({ a }) => ({ a: `${a}X` }))
  t.same(stored(marked, marked, { a: 'Q' }), { a: 'qX' })
})

t.test('a restore warns of inferred transforms', async (t) => {
  const path = t.testdir()
  const definition = {
    rows: table(1, { id: z.int(), cents: z.int().transform((n) => 100 * n) }, { key: 'id' }),
  }
  const warnings = captureWarnings(t)
  await using store = await openStore(definition, { path: `${path}/a` })
  await backupStore(store, `${path}/backup`)
  await using _ = await restoreStore(definition, `${path}/backup`, { path: `${path}/b` })
  t.equal(warnings.filter(({ code }) => code === 'STORE_CONVERSION_INFERRED').length, 2)
})

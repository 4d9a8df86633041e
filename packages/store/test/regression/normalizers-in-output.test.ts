import t from 'tap'
import { z } from 'zod'
import { command, given, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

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

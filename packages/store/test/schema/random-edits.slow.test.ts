import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, event, given, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { EditGenerator, inputFields, schemaOf } from './arbitrary-edit.ts'

const firstSeed = Number(process.env['SEED'] ?? 1)
const runs = Number(process.env['RUNS'] ?? 600)
t.setTimeout(100 * runs + 600_000)

/** Each writes `next(stored value)`, and returns the table that has the result. */
const writes: Readonly<Record<string, (tx: Any, next: (value: unknown) => unknown) => string>> = {
  set(tx, next) {
    const row = tx.r.get('k')
    return tx.r.set({ ...row, v: next(row.v) }) ?? 'r'
  },
  patch: (tx, next) => tx.r.patch('k', { v: next(tx.r.get('k').v) }) ?? 'r',
  edit(tx, next) {
    const row = tx.r.edit('k')
    row.v = next(row.v)
    return 'r'
  },
  table: (tx, next) => tx.copies.set({ id: 'k', v: next(tx.r.get('k').v) }) ?? 'copies',
  event: (tx, next) => tx.Copied({ id: 'k', v: next(tx.r.get('k').v) }) ?? 'copies',
}

t.test("a generated edit stores the model's value", async () => {
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    const generator = new EditGenerator(seededRandom(seed))
    const kind = generator.kind()
    const stored = generator.stored(kind)
    const { build, expected } = generator.edit(kind, stored)
    const [name, write] = generator.pick(Object.entries(writes))
    const fields = () => ({ id: z.string(), v: schemaOf(kind) })
    const [r, copies] = [
      table(1, fields(), { key: 'id', writes: 'output' }),
      table(2, fields(), { key: 'id', writes: 'output' }),
    ]
    const Copied = event(3, fields(), { writes: 'output' }).changes({ copies }, (tx, row) =>
      tx.copies.set(row),
    )
    const run = command({ r, copies, Copied }, inputFields, (tx, input) => write(tx, (v) => build(v, input)))
    const world: Any = given({ r, copies, Copied, run }, [{ type: 'r', set: { id: 'k', v: stored } }])
    const { image, answer } = world.when.run(generator.input)
    assert.deepEqual(image[answer].get('k').v, expected, `seed ${seed}, ${name}, ${JSON.stringify(kind)}`)
  }
})

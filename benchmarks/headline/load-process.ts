/** Loads the table "orders": `load-process.ts store|sqlite PATH`. Its result is the microseconds of CPU for a cold and for a warm row. */
import assert from 'node:assert/strict'
import { DatabaseSync } from 'node:sqlite'
import { openStore } from '@quorate/store'
import { finish, inSlices } from '../report/turns.ts'
import { fillStore, rowsPerTurn, sqliteFiller } from '../store/fill-table.ts'
import { cpuUntilIdle } from '../store/processor.ts'
import { workloads } from '../store/tables.ts'

const [kind, path = ''] = process.argv.slice(2)
const { definition, indexes, sql, rowOf } = workloads.orders

async function measure(fill: (from: number, to: number) => unknown): Promise<number[]> {
  const cost = async (first: number, count: number): Promise<number> =>
    (await cpuUntilIdle(() => inSlices(count, rowsPerTurn, (from, to) => fill(first + from, first + to)))) /
    count
  return [await cost(0, 30_000), await cost(30_000, 60_000)]
}

if (kind === 'sqlite') {
  using database = new DatabaseSync(path)
  finish(await measure(sqliteFiller(database, sql, rowOf)))
} else {
  await using store = await openStore(definition, { path })
  const fill = async (from: number, to: number): Promise<void> => {
    await fillStore(store, rowOf, to, from)
    // Reading each index makes any deferred work on it count.
    for (const index of indexes) assert.ok(store.image.rows.by(index as never).last())
  }
  finish(await measure(fill))
}

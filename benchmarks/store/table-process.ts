/** Does one task on one table. Its result is what it cost. Started with --expose-gc, the task, the table, its rows and a directory. */
import assert from 'node:assert/strict'
import { mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { openStore } from '@quorate/store'
import { finish, inSlices, nextTurn } from '../report/turns.ts'
import { fillStore, rowsPerTurn, sqliteFiller } from './fill-table.ts'
import { cpuUntilIdle, cpuWhenIdle } from './processor.ts'
import { workloads } from './tables.ts'

/** What a task cost. */
export interface Measured {
  readonly processorMs: number
  /** The growth of the heap, or the size of SQLite's file. */
  readonly bytes: number
}

const [task, name, count, path = ''] = process.argv.slice(2)
const { definition, indexes, sql, rowOf } = workloads[name as keyof typeof workloads]
const rows = Number(count)

async function loadSqlite(): Promise<Measured> {
  mkdirSync(path, { recursive: true })
  const file = join(path, 'rows.db')
  const cpu = await cpuUntilIdle(async () => {
    using database = new DatabaseSync(file)
    await inSlices(rows, rowsPerTurn, sqliteFiller(database, sql, rowOf))
  })
  return { processorMs: cpu / 1000, bytes: statSync(file).size }
}

/** Opens the store, writes `missing` rows, and reads through every index. */
async function loadStore(missing: number): Promise<Measured> {
  const before = heapBytes()
  const start = await cpuWhenIdle()
  // A busy disk must not end a long run.
  await using store = await openStore(definition, { path, commandTimeoutMs: 300_000 })
  await inSlices(missing, rowsPerTurn, (from, to) => fillStore(store, rowOf, to, from))
  for (const index of indexes) assert.ok(store.image.rows.by(index as never).last())
  const cpu = (await cpuWhenIdle()) - start
  const bytes = heapBytes() - before
  assert.equal(store.image.rows.size, rows)
  for (const index of indexes) assert.equal([...store.image.rows.by(index as never)].length, rows)
  return { processorMs: cpu / 1000, bytes }
}

function heapBytes(): number {
  gc!()
  return process.memoryUsage().heapUsed
}

await nextTurn()
finish(await (task === 'sqlite' ? loadSqlite() : loadStore(task === 'load' ? rows : 0)))

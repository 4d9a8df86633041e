/** Does one task on one table, and prints what it cost. Started with --expose-gc, the task, the table, its rows and a directory. */
import assert from 'node:assert/strict'
import { mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { openStore } from '@quorate/store'
import { fillSqlite, fillStore } from './fill-table.ts'
import { costOf } from './processor.ts'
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
  const { processorMs } = await costOf(async () => {
    using database = new DatabaseSync(file)
    fillSqlite(database, sql, rowOf, rows)
  })
  return { processorMs, bytes: statSync(file).size }
}

/** Opens the store, writes `missing` rows, and reads through every index. */
async function loadStore(missing: number): Promise<Measured> {
  const before = heapBytes()
  const start = process.cpuUsage()
  // A busy disk must not end a long run.
  await using store = await openStore(definition, { path, commandTimeoutMs: 300_000 })
  await fillStore(store, rowOf, missing)
  for (const index of indexes) assert.ok(store.image.rows.by(index as never).last())
  const { user, system } = process.cpuUsage(start)
  const bytes = heapBytes() - before
  assert.equal(store.image.rows.size, rows)
  for (const index of indexes) assert.equal([...store.image.rows.by(index as never)].length, rows)
  return { processorMs: (user + system) / 1000, bytes }
}

function heapBytes(): number {
  gc!()
  return process.memoryUsage().heapUsed
}

console.log(JSON.stringify(await (task === 'sqlite' ? loadSqlite() : loadStore(task === 'load' ? rows : 0))))

/** Does one task on one table, and prints what it cost. Started with --expose-gc, the task, the table, its rows and a directory. */
import assert from 'node:assert/strict'
import { mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync, type SQLInputValue } from 'node:sqlite'
import { openStore } from '@quorate/store'
import { costOf } from './processor.ts'
import { workloads } from './tables.ts'

/** What a task cost. */
export interface Measured {
  readonly processorMs: number
  /** The growth of the heap, or the size of SQLite's file. */
  readonly bytes: number
}

/** Commands in flight, and rows in each of SQLite's transactions. */
const inFlight = 500

const [task, name, count, path = ''] = process.argv.slice(2)
const { definition, indexes, sql, rowOf } = workloads[name as keyof typeof workloads]
const rows = Number(count)

async function loadSqlite(): Promise<Measured> {
  mkdirSync(path, { recursive: true })
  const file = join(path, 'rows.db')
  const { processorMs } = await costOf(async () => {
    using database = new DatabaseSync(file)
    database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; ${sql}`)
    const places = Object.keys(rowOf(0)).map(() => '?')
    const insert = database.prepare(`INSERT INTO rows VALUES (${places.join()})`)
    for (let from = 0; from < rows; from += inFlight) {
      database.exec('BEGIN')
      for (let i = from; i < Math.min(rows, from + inFlight); i++)
        insert.run(...Object.values(rowOf(i)).map(columnOf))
      database.exec('COMMIT')
    }
  })
  return { processorMs, bytes: statSync(file).size }
}

function columnOf(value: unknown): SQLInputValue {
  if (value instanceof Date) return value.getTime()
  return typeof value === 'object' ? JSON.stringify(value) : ((value as SQLInputValue | undefined) ?? null)
}

/** Opens the store, writes `missing` rows, and reads through every index. */
async function fillStore(missing: number): Promise<Measured> {
  const before = heapBytes()
  const start = process.cpuUsage()
  // A busy disk must not end a long run.
  await using store = await openStore(definition, { path, commandTimeoutMs: 300_000 })
  let next = 0
  const caller = async (): Promise<void> => {
    while (next < missing) await store.execute.put(rowOf(next++))
  }
  await Promise.all(Array.from({ length: inFlight }, caller))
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

console.log(JSON.stringify(await (task === 'sqlite' ? loadSqlite() : fillStore(task === 'load' ? rows : 0))))

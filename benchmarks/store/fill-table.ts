import type { DatabaseSync, SQLInputValue } from 'node:sqlite'

type RowOf = (i: number) => Record<string, unknown>

/** Commands in flight, and rows in each of SQLite's transactions. */
const inFlight = 500

/** The rows of one turn of a load. */
export const rowsPerTurn = 10_000

/** Runs `sql`. @returns a function that durably inserts the rows from number `from` until `to` */
export function sqliteFiller(
  database: DatabaseSync,
  sql: string,
  rowOf: RowOf,
): (from: number, to: number) => void {
  database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; ${sql}`)
  const places = Object.keys(rowOf(0)).map(() => '?')
  const insert = database.prepare(`INSERT INTO rows VALUES (${places.join()})`)
  return (from, to) => {
    for (let first = from; first < to; first += inFlight) {
      database.exec('BEGIN')
      for (let i = first; i < Math.min(to, first + inFlight); i++)
        insert.run(...Object.values(rowOf(i)).map(columnOf))
      database.exec('COMMIT')
    }
  }
}

/** Writes the rows from number `from` until `to`, each with a command of its own. */
export async function fillStore(
  { execute }: { readonly execute: { put(row: Record<string, unknown>): Promise<unknown> } },
  rowOf: RowOf,
  to: number,
  from = 0,
): Promise<void> {
  let next = from
  const caller = async (): Promise<void> => {
    while (next < to) await execute.put(rowOf(next++))
  }
  await Promise.all(Array.from({ length: inFlight }, caller))
}

/** A field as SQLite stores it. */
export function columnOf(value: unknown): SQLInputValue {
  if (value instanceof Date) return value.getTime()
  return typeof value === 'object' ? JSON.stringify(value) : ((value as SQLInputValue | undefined) ?? null)
}

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { z } from 'zod'
import { command, event, table, value } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const fields = { id: z.int(), name: z.string(), size: z.int() }

/** A catalogue whose table has these options. */
export function catalogue(options: object = { storage: 'disk' }, more: object = {}): Any {
  const files: Any = table(
    1,
    { ...fields, ...more },
    { key: 'id', index: ['size'], unique: ['name'], ...options },
  )
  const writes = value(2, z.int(), 0)
  const Grown = event(3, { id: z.int() }).changes({ files }, (tx: Any, { id }) => {
    try {
      tx.files.edit(id).size += 1
    } catch {
      tx.files.set({ id, name: `new-${id}`, size: 0 })
    }
  })
  return {
    files,
    writes,
    Grown,
    put: command({ files, writes }, { rows: z.array(z.any()) }, (tx: Any, { rows }) => {
      for (const row of rows) tx.files.set(row)
      tx.writes.set(tx.writes.get() + 1)
    }),
    remove: command({ files }, { id: z.int() }, (tx: Any, { id }) => tx.files.delete(id)),
    grow: command({ Grown }, { id: z.int() }, (tx, input) => tx.Grown(input)),
    countQuietly: command({ files, writes }, {}, (tx: Any) => {
      try {
        tx.writes.set([...tx.files].length)
      } catch {
        tx.writes.set(-1)
      }
    }),
  }
}

export function rowsOf(from: number, to: number, prefix = 'file') {
  return Array.from({ length: to - from }, (_, i) => ({
    id: from + i,
    name: `${prefix}-${from + i}`,
    size: (from + i) % 7,
  }))
}

/** Writes rows in commands of 50. */
export async function fill(store: Any, from: number, to: number, prefix?: string): Promise<void> {
  for (let at = from; at < to; at += 50)
    await store.execute.put({ rows: rowsOf(at, Math.min(to, at + 50), prefix) })
}

/** So small that each command of {@link fill} becomes a file. */
export const small = { tableCacheBytes: 40_000, commandTimeoutMs: 30_000 }

export function tableFilesIn(path: string): string[] {
  return readdirSync(`${path}/table-files`).toSorted()
}

/** Flips a bit wherever a table file has `text`. */
export function damage(path: string, text: string): void {
  for (const name of tableFilesIn(path)) {
    const bytes = readFileSync(`${path}/table-files/${name}`)
    for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) bytes[at]! ^= 1
    if (name.includes('sorted')) writeFileSync(`${path}/table-files/${name}`, bytes, { flag: 'r+' })
  }
}

/** Counts the records that a store folds, and the snapshots and warnings that it logs. */
export function observed() {
  const seen = { folded: 0, held: 0, codes: [] as string[] }
  const log = ({ code }: Any) => void (code && seen.codes.push(code))
  const metrics = {
    set: (name: string, bytes: number) => void (name === 'store_table_held_bytes' && (seen.held = bytes)),
    add: (name: string, by: number) => void (name === 'store_folded_records' && (seen.folded += by)),
    record() {},
  }
  return { seen, options: { ...small, metrics, logger: { debug() {}, info() {}, warn: log, error: log } } }
}

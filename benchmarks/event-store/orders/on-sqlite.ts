import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { type Append, type Line, ownCpu, type Subject, tagsOf } from './workload.ts'

type Row = { position: number; data: string; metadata: string }

/** A table of JSON with a unique key, and a table of tags. It validates nothing, and the appends of one turn share a transaction. */
export function onSqlite(path: string): Subject {
  const database = new DatabaseSync(join(path, 'events.db'))
  database.exec(`
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    PRAGMA cache_size = -65536;
    CREATE TABLE events (position INTEGER PRIMARY KEY, time INTEGER, type TEXT, data TEXT, metadata TEXT, key TEXT UNIQUE);
    CREATE TABLE tags (tag TEXT, position INTEGER, PRIMARY KEY (tag, position)) WITHOUT ROWID`)
  const columns = 'position, time, type, data, metadata'
  const byKey = database.prepare('SELECT position FROM events WHERE key = ?')
  const conflict = database.prepare('SELECT 1 FROM tags WHERE tag = ? AND position > ? LIMIT 1')
  const insert = database.prepare("INSERT INTO events VALUES (NULL, ?, 'LineAdded', ?, ?, ?)")
  const insertTag = database.prepare('INSERT INTO tags VALUES (?, ?)')
  const byTag = database.prepare(
    `SELECT ${columns} FROM tags JOIN events USING (position) WHERE tag = ? ORDER BY position`,
  )
  const page = database.prepare(
    `SELECT ${columns} FROM events WHERE position > ? ORDER BY position LIMIT 512`,
  )

  function write({ line, after, key, metadata }: Append): void {
    if (byKey.get(key) !== undefined) return
    const tags = tagsOf(line)
    if (conflict.get(tags[0]!, after) !== undefined) throw new Error('the condition has failed')
    const { lastInsertRowid } = insert.run(Date.now(), JSON.stringify(line), JSON.stringify(metadata), key)
    for (const tag of tags) insertTag.run(tag, lastInsertRowid)
  }

  function scan(onRow: (row: Row) => void): void {
    for (let rows = page.all(0) as Row[]; rows.length > 0; rows = page.all(rows.at(-1)!.position) as Row[])
      for (const row of rows) onRow(row)
  }

  let waiting: [Append, (result: undefined) => void][] = []
  function commit(): void {
    const group = waiting
    waiting = []
    database.exec('BEGIN IMMEDIATE')
    for (const [append] of group) write(append)
    database.exec('COMMIT')
    for (const [, resolve] of group) resolve(undefined)
  }

  return {
    append: (append) =>
      new Promise((resolve) => waiting.push([append, resolve]) === 1 && setImmediate(commit)),
    read(tag, onEvent) {
      const decode = ({ position, data, metadata }: Row): void => {
        JSON.parse(metadata)
        onEvent(position, JSON.parse(data) as Line)
      }
      if (tag === undefined) scan(decode)
      else for (const row of byTag.all(tag) as Row[]) decode(row)
    },
    cpu: ownCpu,
    rebuild() {
      database.exec('BEGIN IMMEDIATE; DELETE FROM tags')
      scan(({ position, data }) =>
        tagsOf(JSON.parse(data) as Line).forEach((tag) => insertTag.run(tag, position)),
      )
      database.exec('COMMIT')
    },
    close: () => database.close(),
  }
}

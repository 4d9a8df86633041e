/** Counts the events of each key in SQLite. It ends its process at one that is not the next. */
import assert from 'node:assert/strict'
import { DatabaseSync } from 'node:sqlite'
import { readTask, serve } from '@quorate/testkit'
import { connectDefinition } from '../../../../src/index.ts'
import { withEvents } from './definition.ts'

export interface Task {
  readonly servers: string[]
  readonly path: string
}

const { servers, path } = readTask() as Task
const database = new DatabaseSync(path)
database.exec(`
  PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
  CREATE TABLE IF NOT EXISTS counts (key TEXT PRIMARY KEY, count INTEGER);
  CREATE TABLE IF NOT EXISTS cursors (shard INTEGER PRIMARY KEY, cursor TEXT)`)
const sql = database.createTagStore()
const after = sql.all`SELECT cursor FROM cursors`.map(({ cursor }) => cursor as string)

export const operations = {
  counts: async () =>
    sql.all`SELECT key, count FROM counts ORDER BY key`.map(({ key, count }) => [key, count]),
}
serve(operations)

for await (const event of connectDefinition(withEvents(), { servers }).subscribe({ after })) {
  const { key, shard, cursor, data } = event
  database.exec('BEGIN')
  const row = sql.get`INSERT INTO counts VALUES (${key}, 1) ON CONFLICT DO UPDATE SET count = count + 1 RETURNING count`
  assert.equal(data, row!['count'])
  void sql.run`REPLACE INTO cursors VALUES (${shard}, ${cursor})`
  database.exec('COMMIT')
}

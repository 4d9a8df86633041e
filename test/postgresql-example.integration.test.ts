import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { guideProject } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Client } from 'pg'
import t from 'tap'

const guide = readFileSync(join(import.meta.dirname, '..', 'docs', 'event-sourcing.md'), 'utf8')
const skip = findPostgresql() === undefined && notInstalled

t.test("the guide's subscriber counts each deposit once, across a restart", { skip }, async (t) => {
  using project = guideProject(guide)
  const cwd = project.directory
  const program = /^```ts postgresql\n(.*?)^```$/ms.exec(guide)![1]!
  writeFileSync(join(cwd, 'subscriber.mts'), program)

  await using server = await startPostgresql()
  const { host, user, database } = server.connection
  const env = { ...process.env, NODE_OPTIONS: '', PGHOST: host, PGUSER: user, PGDATABASE: database }
  const run = () => promisify(execFile)(process.execPath, ['subscriber.mts'], { cwd, env })
  await run()
  await run()

  const client = new Client(server.connection)
  await client.connect()
  const { rows } = await client.query('select account, cents from balances')
  await client.end()
  t.same(rows, [{ account: 'ann', cents: '200' }])
})

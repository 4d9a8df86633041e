import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import t from 'tap'

const directory = join(import.meta.dirname, '..')
const readme = readFileSync(join(directory, 'README.md'), 'utf8')
const skip = findPostgresql() === undefined && notInstalled

t.test('every example of the README runs unchanged', { skip }, async (t) => {
  await using server = await startPostgresql()
  const { host, user, database } = server.connection
  const env = { ...process.env, NODE_OPTIONS: '', PGHOST: host, PGUSER: user, PGDATABASE: database }
  const programs = [...readme.matchAll(/^```ts postgresql\n(.*?)^```$/gms)].map((match) => match[1] ?? '')
  t.equal(programs.length, 3)
  for (const program of programs) {
    const running = promisify(execFile)(
      process.execPath,
      ['--input-type=module-typescript', '--eval', program],
      {
        cwd: directory,
        env,
      },
    )
    await t.resolves(running, program)
  }
})

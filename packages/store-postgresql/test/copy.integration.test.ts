import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { command, table } from '@quorate/store'
import { guideProject } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { z } from 'zod'
import { postgresql } from '../src/index.ts'
import { checkCopy } from './support/copy.ts'
import { openStore } from '../../store/test/support/patient.ts'

const programs = findPostgresql()
if (programs === undefined) t.plan(0, notInstalled)
else {
  const server = await startPostgresql()
  const { host, user } = server.connection
  const PATH = programs + delimiter + process.env['PATH']
  const env = { ...process.env, NODE_OPTIONS: '', PATH, PGHOST: host, PGUSER: user }
  const guide = readFileSync(join(import.meta.dirname, '../../../docs/backup.md'), 'utf8')
  const project = guideProject(guide)
  t.teardown(() => project[Symbol.dispose]())
  const cwd = project.directory
  const run = (file: string, ...args: string[]) => promisify(execFile)(file, args, { cwd, env })
  const blockOf = (language: string): string =>
    guide.split(`\`\`\`${language} postgresql\n`)[1]!.split('```')[0]!
  const dump = () => run('bash', '-eo', 'pipefail', '-c', blockOf('sh'))
  const poolOf = (database: string): Pool => new Pool({ host, user, database }).on('error', () => undefined)
  const listen = '127.0.0.1:0'

  await run('createdb', 'production')
  const production = poolOf('production')
  t.teardown(() => production.end().then(() => server[Symbol.asyncDispose]()))

  t.test('the first command on a restored dump leaves the original unchanged', async (t) => {
    const staging = poolOf('staging')
    t.teardown(() => staging.end())
    await checkCopy(t, postgresql({ pool: production, name: 'a', listen }), async () => {
      await dump()
      return postgresql({ pool: staging, name: 'a', listen })
    })
  })

  t.test("the guide's example copies a running store", async (t) => {
    const customers = table(1, { name: z.string() }, { key: 'name' })
    const add = command({ customers }, customers.fields, (tx, row) => tx.customers.set(row))
    const log = postgresql({ pool: production, name: 'shop', listen })
    await using store = await openStore({ customers, add }, { log })
    await store.execute.add({ name: 'ann' })
    await dump()
    const { stdout } = await run(process.execPath, '--input-type=module-typescript', '--eval', blockOf('ts'))
    t.equal(stdout, '2\n')
    await store.barrier()
    t.same([...store.image.customers], [{ name: 'ann' }])
  })
}

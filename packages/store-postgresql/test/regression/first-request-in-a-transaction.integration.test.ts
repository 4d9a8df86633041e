import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { postgresql } from '../../src/index.ts'
import { definition } from '../support/counters.ts'
import { openStore } from '../../../store/test/support/patient.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
t.teardown(() => server?.[Symbol.asyncDispose]())

for (const name of ['follower', 'leader'] as const)
  t.test(`a follower's first read does not wait for a transaction of the ${name}`, { skip }, async (t) => {
    const pool = new Pool(server?.connection).on('error', () => undefined)
    t.teardown(() => pool.end())
    const open = () => openStore(definition, { log: postgresql({ pool, name, listen: '127.0.0.1:0' }) })
    await using leader = await open()
    await leader.execute.add({ name: 'a' })
    const client = await pool.connect()
    await client.query('begin')
    await using follower = await open()
    try {
      await { leader, follower }[name].within(client).execute.add({ name: 'a' })
      t.equal(await follower.execute.take({ name: 'b' }), 'empty')
    } finally {
      client.release(true)
    }
  })

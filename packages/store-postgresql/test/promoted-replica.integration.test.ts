import { rmSync, symlinkSync } from 'node:fs'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { postgresql } from '../src/index.ts'
import { definition } from './support/counters.ts'
import { openStore } from '../../store/test/support/patient.ts'

const skip = findPostgresql() === undefined && notInstalled

t.test(
  'the promotion of a lagging replica is detected, and no command is executed on it',
  { skip },
  async (t) => {
    await using primary = await startPostgresql()
    await using replica = await startPostgresql(undefined, undefined, primary)
    const poolOf = (host: string): Pool =>
      new Pool({ ...primary.connection, host }).on('error', () => undefined)
    // Where the application looks for its database: an address that changes hands.
    const address = `${primary.connection.host}-address`
    t.teardown(() => rmSync(address))
    symlinkSync(primary.connection.host, address)
    const [atAddress, atReplica] = [poolOf(address), poolOf(replica.connection.host)]
    const open = (pool: Pool) => openStore(definition, { log: postgresql({ pool, name: 'a' }) })
    const store = await open(atAddress)
    for (let count = 0; count < 5; count++) await store.execute.add({ name: 'a' })
    const { rows } = await atAddress.query('select pg_current_wal_lsn()::text as written')
    const isThere = 'select pg_last_wal_replay_lsn() >= $1::pg_lsn as yes'
    while (!(await atReplica.query(isThere, [rows[0].written])).rows[0].yes);
    await replica.kill()
    for (let count = 0; count < 5; count++) await store.execute.add({ name: 'a' })

    await primary.kill()
    await replica.start()
    await atReplica.query('select pg_promote()')
    const other = await open(atReplica)
    t.equal(other.image.counters.get('a')?.count, 5)
    // It has more entries now than the old one had.
    for (let count = 6; count <= 20; count++) t.equal(await other.execute.add({ name: 'a' }), count)
    rmSync(address)
    symlinkSync(replica.connection.host, address)
    const deciding = t.rejects(store.execute.add({ name: 'a' }))
    t.match(await store.failed, { code: 'STORE_HISTORY_REPLACED' })
    await deciding
    t.equal(await other.execute.add({ name: 'a' }), 21, 'who opened it since goes on')
    for (const each of [store, other]) await each.close()
    for (const each of [atAddress, atReplica]) await each.end()
  },
)

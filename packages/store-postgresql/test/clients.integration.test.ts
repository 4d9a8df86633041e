import { readFileSync } from 'node:fs'
import { startProxy, until } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { failedReadsOn } from '../../store/test/programs/failed-reads.ts'
import { type Database, idOf, storeIdsOn } from '../../store/test/programs/store-id.ts'
import { takingTurnsOn } from '../../store/test/programs/taking-turns.ts'
import { postgresql } from '../src/index.ts'

if (findPostgresql() === undefined) t.pass('skipped', { skip: notInstalled })
else {
  const server = await startPostgresql()
  const pools: Pool[] = []
  const poolWith = (options: object): Pool => {
    pools.push(new Pool({ ...server.connection, ...options }).on('error', () => undefined))
    return pools.at(-1)!
  }
  t.teardown(async () => {
    await Promise.all(pools.map((each) => each.end()))
    await server[Symbol.asyncDispose]()
  })
  const pool = poolWith({})
  const deleteLog = (name: string) => pool.query('delete from quorate_log where store = $1', [name])
  const database: Database = {
    hasHistory: true,
    logOf: (name, options) => postgresql({ pool, name, ...options }),
    deleteId: (name) => deleteLog(`${name}/id`),
    deleteLog,
  }
  storeIdsOn(database)
  takingTurnsOn((name) => database.logOf(name))

  failedReadsOn(async (listen) => {
    const proxy = await startProxy({ path: `${server.connection.host}/.s.PGSQL.5432` })
    const log = postgresql({
      pool: poolWith({ host: '127.0.0.1', port: proxy.port }),
      name: 'lagging',
      listen,
    })
    const cut = () => proxy[Symbol.asyncDispose]()
    return { log, cut, [Symbol.asyncDispose]: cut }
  })

  t.test('a store has the id of its fixture', async (t) => {
    await pool.query(readFileSync(new URL('fixtures/store-id-1/rows.sql', import.meta.url), 'utf8'))
    t.equal(await idOf(database.logOf('sample')), '4503599627370497')
  })

  t.test('a store without an id opens while a synchronous standby is away', async (t) => {
    await idOf(database.logOf('upgraded'))
    await database.deleteId('upgraded')
    const awaitStandby = async (name: string) => {
      await pool.query(`alter system set synchronous_standby_names = '${name}'`)
      await pool.query('select pg_reload_conf()')
      // The checkpointer puts the setting into effect.
      await until(
        async () =>
          (await pool.query('show synchronous_standby_names')).rows[0].synchronous_standby_names === name,
      )
      await pool.query('checkpoint')
    }
    await awaitStandby('away')
    t.teardown(() => awaitStandby(''))
    t.type(await idOf(database.logOf('upgraded')), 'string')
  })

  t.test('a user who can write no row opens a store with and without an id', async (t) => {
    const id = await idOf(database.logOf('guarded'))
    await pool.query(`create role reader login;
      grant select, insert on quorate_log, quorate_snapshots to reader;
      alter table quorate_log enable row level security;
      create policy reads on quorate_log for select using (true)`)
    const options = { pool: poolWith({ user: 'reader' }), name: 'guarded' }
    t.equal(await idOf(postgresql(options)), id)
    await database.deleteId('guarded')
    t.equal(await idOf(postgresql(options)), undefined)
  })
}

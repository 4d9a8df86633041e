import { setTimeout as delay } from 'node:timers/promises'
import { openStore } from '@quorate/store'
import { startProxy, until } from '@quorate/testkit'
import {
  findPostgresql,
  notInstalled,
  type PostgresqlServer,
  startPostgresql,
} from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { postgresql } from '../src/index.ts'
import { definition } from './support/counters.ts'

const skip = findPostgresql() === undefined && notInstalled
const a = { name: 'a' }

const poolOf = ({ connection }: PostgresqlServer, more = {}): Pool =>
  new Pool({ ...connection, ...more }).on('error', () => undefined)
const socketOf = ({ connection }: PostgresqlServer): { path: string } => ({
  path: `${connection.host}/.s.PGSQL.5432`,
})
const hasRows = async (pool: Pool, text: string): Promise<boolean> => (await pool.query(text)).rows.length > 0

t.test(
  'a command is not acknowledged before the synchronous standby has it, even after a restart',
  { skip },
  async (t) => {
    await using primary = await startPostgresql()
    await using standby = await startPostgresql(undefined, undefined, primary)
    const [pool, standbyPool] = [poolOf(primary), poolOf(standby)]
    await pool.query(`alter system set synchronous_standby_names = '*'`)
    await pool.query('select pg_reload_conf()')
    await until(() => hasRows(pool, `select from pg_stat_replication where sync_state = 'sync'`))
    const store = await openStore(definition, {
      log: postgresql({ pool, name: 'a' }),
      commandTimeoutMs: 60_000,
    })
    await store.execute.add(a)
    await standby.kill()
    const adding = store.execute.add(a)
    await until(() => hasRows(pool, `select from pg_stat_activity where wait_event = 'SyncRep'`))
    await primary.kill()
    await primary.start()
    t.equal(await Promise.race([adding, delay(2_500, 'waiting')]), 'waiting')
    await standby.start()
    t.equal(await adding, 2)

    await store.close()
    await primary.kill()
    await standbyPool.query('select pg_promote()')
    const promoted = await openStore(definition, { log: postgresql({ pool: standbyPool, name: 'a' }) })
    t.equal(promoted.image.counters.get('a')?.count, 2)
    await promoted.close()
    for (const each of [pool, standbyPool]) await each.end()
  },
)

t.test('barrier() fails while the address leads to a standby, and recovers', { skip }, async (t) => {
  await using primary = await startPostgresql()
  await using standby = await startPostgresql(undefined, undefined, primary)
  await using proxy = await startProxy(socketOf(primary))
  const pools = [
    poolOf(primary),
    poolOf(standby),
    poolOf(primary, { host: '127.0.0.1', port: proxy.port }),
  ] as const
  const writer = await openStore(definition, { log: postgresql({ pool: pools[0], name: 'a' }) })
  await writer.execute.add(a)
  const reader = await openStore(definition, {
    log: postgresql({ pool: pools[2], name: 'a' }),
    commandTimeoutMs: 1_500,
  })
  proxy.target = socketOf(standby)
  proxy.reset()
  const { rows } = await pools[0].query<{ lsn: string }>('select pg_current_wal_lsn()::text as lsn')
  await until(() => hasRows(pools[1], `select where pg_last_wal_replay_lsn() >= '${rows[0]?.lsn}'`))
  await pools[1].query('select pg_wal_replay_pause()')
  await writer.execute.add(a)
  await t.rejects(reader.barrier(), { code: 'STORE_NO_LEADER', cause: { message: /is a standby/ } })
  proxy.target = socketOf(primary)
  await reader.barrier()
  t.equal(reader.image.counters.get('a')?.count, 2)
  for (const each of [reader, writer]) await each.close()
  for (const each of pools) await each.end()
})

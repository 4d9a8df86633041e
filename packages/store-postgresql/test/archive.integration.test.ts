import { until } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { checkUnarchivedWrites, checkUnrecordedFork } from '../../store/test/support/lineage-end.ts'
import { postgresql } from '../src/index.ts'

const skip = findPostgresql() === undefined && notInstalled

for (const [fault, check] of Object.entries({
  'unarchived writes': checkUnarchivedWrites,
  'an unrecorded fork': checkUnrecordedFork,
}))
  t.test(`a restore warns of ${fault} before a failover`, { skip }, async (t) => {
    await using primary = await startPostgresql()
    await using standby = await startPostgresql(undefined, undefined, primary)
    await using pools = new AsyncDisposableStack()
    const poolOf = ({ connection }: typeof primary, database: string): Pool =>
      // A database can be copied only without connections, so none stays open.
      pools.adopt(
        new Pool({ ...connection, database, idleTimeoutMillis: 200 }).on('error', () => undefined),
        (pool) => pool.end(),
      )
    const storeIn = (server: typeof primary, database: string) => ({
      log: postgresql({ pool: poolOf(server, database), name: 'a' }),
      history: 'permanent',
    })
    const atPrimary = poolOf(primary, 'postgres')
    const atStandby = poolOf(standby, 'postgres')
    await atPrimary.query('create database production')
    await check(t, {
      before: () => [storeIn(primary, 'production')],
      async copy() {
        await atPrimary.query('create database staging template production')
        return storeIn(primary, 'staging')
      },
      async jump() {
        const { rows } = await atPrimary.query('select pg_current_wal_lsn()::text as written')
        const isReplayed = 'select pg_last_wal_replay_lsn() >= $1::pg_lsn as yes'
        await until(async () => (await atStandby.query(isReplayed, [rows[0].written])).rows[0].yes)
        await primary.kill()
        await atStandby.query('select pg_promote()')
        return storeIn(standby, 'production')
      },
    })
  })

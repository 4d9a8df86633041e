import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Ordering } from '@quorate/store'
import { etcd as etcdLog } from '@quorate/store-etcd'
import { postgresql as postgresqlLog, schema } from '@quorate/store-postgresql'
import { startEtcd } from '@quorate/testkit/etcd'
import { startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import { sharedStoreId } from '../../../packages/store/src/backends/shared/shared-ordering.ts'
import { readSpans, writeSpans } from './archives.ts'
import { readDiskTables, writeDiskTables } from './disk-tables.ts'
import type { Fixture } from './fixture.ts'
import { readHistory, writeHistory } from './histories.ts'
import { readStore, writeStore } from './stores.ts'

const name = 'fixture'

async function withPool<T>(use: (pool: Pool) => Promise<T>): Promise<T> {
  await using server = await startPostgresql()
  // The server may stop before the pool's last connection has closed.
  const pool = new Pool(server.connection).on('error', () => undefined)
  try {
    return await use(pool)
  } finally {
    await pool.end()
  }
}

/** A fixture whose rows are in `dump.sql`. Its other files are in the same directory. */
function onPostgresql(
  write: (pool: Pool, path: string) => Promise<void>,
  read: (pool: Pool, path: string) => Promise<unknown>,
): Fixture {
  return {
    write: (path) =>
      withPool(async (pool) => {
        await write(pool, path)
        const statements = [`${schema};`]
        for (const table of schema.match(/(?<=table if not exists )\w+/g)!) {
          const { rows } = await pool.query(`select quote_literal(t::text) as row from ${table} t`)
          statements.push(...rows.map(({ row }) => `insert into ${table} select (${row}::${table}).*;`))
        }
        writeFileSync(join(path, 'dump.sql'), statements.join('\n'))
      }),
    read: (path) =>
      withPool(async (pool) => {
        await pool.query(readFileSync(join(path, 'dump.sql'), 'utf8'))
        return read(pool, path)
      }),
  }
}

export const postgresql: Fixture = onPostgresql(
  (pool) => writeStore({ log: postgresqlLog({ pool, name }) }),
  (pool) => readStore({ log: postgresqlLog({ pool, name }) }),
)

const indexed = (pool: Pool, path: string) => ({
  log: postgresqlLog({ pool, name }),
  indexPath: join(path, 'index'),
})

export const postgresqlHistory: Fixture = onPostgresql(
  (pool, path) => writeHistory(() => indexed(pool, path)),
  (pool, path) => readHistory(indexed(pool, path)),
)

export const postgresqlDiskTables: Fixture = onPostgresql(
  (pool, path) => writeDiskTables(indexed(pool, path)),
  (pool, path) => readDiskTables(indexed(pool, path)),
)

/** A shared log stores the spans apart from the rest of a snapshot. */
export const postgresqlSpans: Fixture = onPostgresql(
  (pool, path) => writeSpans(() => indexed(pool, path), path),
  (pool, path) => readSpans(() => indexed(pool, path), path),
)

/** A fixture whose keys are in `keys.json`. */
const onEtcd = (read: (options: { log: Ordering }) => Promise<unknown>): Fixture => ({
  async write(path) {
    await using server = await startEtcd()
    await writeStore({ log: etcdLog({ endpoints: server.endpoints, name }) })
    const all = await server.ask('kv/range', {
      key: btoa('\0'),
      range_end: btoa('\0'),
      sort_target: 'MOD',
      sort_order: 'ASCEND',
    })
    writeFileSync(join(path, 'keys.json'), JSON.stringify(all, ['kvs', 'key', 'value']))
  },
  async read(path) {
    await using server = await startEtcd()
    for (const pair of JSON.parse(readFileSync(join(path, 'keys.json'), 'utf8')).kvs)
      await server.ask('kv/put', pair)
    return await read({ log: etcdLog({ endpoints: server.endpoints, name }) })
  },
})

export const etcd: Fixture = onEtcd(readStore)

/** A process that cannot find the recorded id gives the log a new one. */
async function readId({ log }: { log: Ordering }): Promise<string> {
  await readStore({ log })
  return sharedStoreId(log) ?? assert.fail('the log has no id')
}

export const postgresqlId: Fixture = onPostgresql(
  (pool) => writeStore({ log: postgresqlLog({ pool, name }) }),
  (pool) => readId({ log: postgresqlLog({ pool, name }) }),
)

export const etcdId: Fixture = onEtcd(readId)

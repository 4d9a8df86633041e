import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { joinCluster } from '@quorate/coordination'
import { copyStore, type Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool, type QueryConfig } from 'pg'
import t from 'tap'
import { postgresql, type PostgresqlPool, type PostgresqlQuery } from '../src/index.ts'
import { definition } from './support/counters.ts'
import { checkRestore } from './support/restore.ts'
import { openStore } from '../../store/test/support/patient.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
const pool = new Pool({ ...server?.connection, max: 30 }).on('error', () => undefined)
pool.on('error', () => undefined)
t.teardown(async () => {
  await pool.end()
  await server?.[Symbol.asyncDispose]()
})

const open = (name: string, more = {}): Promise<Store<typeof definition>> =>
  openStore(definition, { log: postgresql({ pool, name, ...more }) })

/** Resolves when `isMet`, which is looked at whenever something may have happened. */
t.test('commands of several nodes execute once while connections are terminated', { skip }, async (t) => {
  const nodes = await Promise.all([1, 2, 3].map(() => open('cut', { listen: '127.0.0.1:0' })))
  let left = 300
  const calling = nodes.flatMap((node) =>
    Array.from({ length: 4 }, async () => {
      while (left-- > 0) await node.execute.add({ name: 'a' })
    }),
  )
  const cut = `select pg_terminate_backend(pid) from pg_stat_activity where pid <> pg_backend_pid() and datname is not null`
  for (const mark of [250, 150, 50]) {
    await until(() => left <= mark)
    await pool.query(cut)
  }
  await Promise.all(calling)
  for (const node of nodes) {
    await node.barrier()
    t.equal(node.image.counters.get('a')?.count, 300)
    await node.close()
  }
})

t.test('a command is part of the transaction that it is called in', { skip }, async (t) => {
  await pool.query('create table orders (id int)')
  const [store, other] = [await open('within'), await open('within')]
  await other.execute.add({ name: 'a' })
  const client = await pool.connect()
  for (const [end, count] of [
    ['rollback', 1],
    ['commit', 3],
  ] as const) {
    await client.query('begin')
    await client.query('insert into orders values (1)')
    const { execute } = store.within(client)
    t.equal(await execute.add({ name: 'a' }), 2)
    t.equal(await execute.add({ name: 'a' }), 3)
    await other.barrier()
    t.equal(other.image.counters.get('a')?.count, 1, 'nobody sees it yet')
    await client.query(end)
    await Promise.all([store.barrier(), other.barrier()])
    for (const each of [store, other]) t.equal(each.image.counters.get('a')?.count, count, end)
  }
  client.release()
  t.equal((await pool.query('select from orders')).rowCount, 1)
  t.equal(await other.execute.add({ name: 'a' }), 4)
  for (const each of [store, other]) await each.close()
})

t.test('a store moves to PostgreSQL and back while commands are called', { skip }, async (t) => {
  const directory = t.testdir()
  let store = await openStore(definition, { path: `${directory}/file` })
  for (const place of [{ log: postgresql({ pool, name: 'moved' }) }, { path: `${directory}/back` }]) {
    let count = 0
    const calling = (async () => {
      for (;;) {
        try {
          count = await store.execute.add({ name: 'a' })
        } catch (error) {
          t.match(error, { code: 'STORE_MOVED' })
          return
        }
      }
    })()
    const moved = await copyStore(store, place)
    await calling
    await store.close()
    store = moved
    t.equal(await store.execute.add({ name: 'a' }), count + 1)
  }
  await store.close()
})

t.test('instances of a service hold a lock one after the other', { skip }, async (t) => {
  const join = () => joinCluster({ log: postgresql({ pool, name: 'locks', listen: '127.0.0.1:0' }) })
  const instances = await Promise.all([join(), join(), join()])
  let [holders, most] = [0, 0]
  const locking = instances.flatMap((instance) =>
    Array.from({ length: 5 }, () =>
      instance.lock('a', async () => {
        most = Math.max(most, ++holders)
        await new Promise(setImmediate)
        holders -= 1
      }),
    ),
  )
  await Promise.all(locking)
  t.equal(most, 1)
  for (const instance of instances) await instance.close()
})

t.test('a store works through a pooler without sessions', { skip }, async (t) => {
  const seen: (string | undefined)[] = []
  /** Loses prepared statements and notifications. */
  const pooler: PostgresqlPool = {
    query: (query) => pool.query(query as QueryConfig),
    connect: (callback) =>
      pool.connect((error, client) => {
        const lost = Object.assign(new Error('prepared statement does not exist'), { code: '26000' })
        const pooled = client && {
          async query(query: PostgresqlQuery) {
            seen.push(query.name)
            if (query.name !== undefined) throw lost
            return client.query(query as QueryConfig)
          },
          on: (event: string, listener: never) =>
            event === 'notification' || client.on(event as 'error', listener),
          off: (event: 'error', listener: (error: Error) => void) => client.off(event, listener),
          release: (destroy?: Error | boolean) => client.release(destroy),
        }
        callback(error, pooled)
      }),
  }
  const open = () =>
    openStore(definition, { log: postgresql({ pool: pooler, name: 'pooled', pollIntervalMs: 20 }) })
  const [store, other] = [await open(), await open()]
  await store.execute.add({ name: 'a' })
  for await (const { image } of other.changes()) if (image.counters.get('a') !== undefined) break
  t.equal(await other.execute.add({ name: 'a' }), 2)
  t.ok(
    [1, 2].includes(seen.filter((name) => name !== undefined).length),
    'each node tries a prepared statement once',
  )
  for (const each of [store, other]) await each.close()
})

t.test('a user without DDL privileges can use tables that a migration created', { skip }, async (t) => {
  const print = (...words: string[]): string =>
    execFileSync(process.execPath, [join(import.meta.dirname, '../src/bin.ts'), ...words], {
      encoding: 'utf8',
      stdio: 'pipe',
    })
  t.throws(() => print(), /--print-schema/)
  // More than once does no harm.
  for (const sql of [print('--print-schema'), print('--print-schema')]) await pool.query(sql)
  await pool.query(`create role service login;
    grant select, insert, update, delete on quorate_log, quorate_snapshots to service`)
  const itsPool = new Pool({ ...server?.connection, user: 'service' }).on('error', () => undefined)
  const store = await openStore(definition, { log: postgresql({ pool: itsPool, name: 'by-hand' }) })
  t.equal(await store.execute.add({ name: 'a' }), 1)
  await store.snapshot()
  await store.close()
  await itsPool.end()
})

t.test('a backup is restored and advanced', { skip }, (t) =>
  checkRestore(t, (name) => postgresql({ pool, name })),
)

t.test('invalid options are rejected', async (t) => {
  for (const wrong of [{ name: '' }, { name: 'a b' }, { pool: {} }, { listen: 5 }, { requestTimeoutMs: 0 }])
    t.throws(() => postgresql({ pool, name: 'a', ...wrong } as Parameters<typeof postgresql>[0]), TypeError)
})

import { openStore, type Store } from '@quorate/store'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool, type PoolClient } from 'pg'
import t, { type Test } from 'tap'
import { postgresql } from '../src/index.ts'
import { definition, textOf } from './support/counters.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
t.teardown(() => server?.[Symbol.asyncDispose]())

const a = { name: 'a' }
let count = 0

interface Setting {
  readonly store: Store<typeof definition>
  /** A client of the store's pool, after `begin`. */
  readonly client: PoolClient
  readonly pool: Pool
  readonly open: (name?: string) => Promise<Store<typeof definition>>
}

async function setUp(t: Test, { max = 10, commandTimeoutMs = 10_000 } = {}): Promise<Setting> {
  const pool = new Pool({ ...server?.connection, max }).on('error', () => undefined)
  const stores: Store<typeof definition>[] = []
  const own = `store-${count++}`
  const open = async (name = own): Promise<Store<typeof definition>> => {
    const store = await openStore(definition, { log: postgresql({ pool, name }), commandTimeoutMs })
    stores.push(store)
    return store
  }
  const store = await open()
  await store.execute.add({ name: 'first' })
  const client = await pool.connect()
  await client.query('begin')
  t.teardown(async () => {
    client.release(true)
    for (const each of stores) await each.close()
    await pool.end()
  })
  return { store, client, pool, open }
}

t.test('every handle on a transaction sees its earlier writes', { skip }, async (t) => {
  const { store, client, open } = await setUp(t)
  t.equal(await store.within(client).execute.add(a), 1)
  t.equal(await store.within(client).execute.take(a), 0)
  t.equal(await store.within({ query: client.query.bind(client) }).execute.add(a), 1, 'through a wrapper')
  t.equal(await (await open()).within(client).execute.add(a), 2, 'through another node')
  t.same(await Promise.all([1, 2].map(() => store.within(client).execute.add(a))), [3, 4], 'concurrently')
  await store.barrier()
  t.equal(store.image.counters.get('a'), undefined, 'the image holds nothing uncommitted')
  await client.query('commit')
  t.equal(await store.execute.add(a), 5)
})

t.test('a handle forgets what was rolled back', { skip }, async (t) => {
  const { store, client } = await setUp(t)
  const { execute } = store.within(client)
  await execute.add(a)
  await client.query('savepoint one')
  t.equal(await execute.take(a), 0)
  t.equal(await execute.take(a), 'empty')
  await client.query('rollback to one')
  t.equal(await execute.take(a), 0)
  t.equal(await execute.add(a), 1)
  await client.query('commit; begin')
  t.equal(await execute.take(a), 0)
  await client.query('rollback; begin')
  t.equal(await execute.take(a), 0)
})

t.test('a transaction sees large commands that its node has not read yet', { skip }, async (t) => {
  const { store, client, open } = await setUp(t)
  const other = await open()
  for (let round = 1; round <= 2; round++) {
    await other.execute.write({ name: 'large', text: textOf(2_500_000) })
    await other.execute.add(a)
    t.equal(await store.within(client).execute.add(a), 2 * round)
    await client.query('commit; begin')
  }
  await Promise.all([store.barrier(), other.barrier()])
  t.equal(store.image.counters.get('a')?.count, 4)
})

t.test(
  'two stores share one connection and work while the application holds all others',
  { skip },
  async (t) => {
    const { store, client, pool, open } = await setUp(t, { max: 3 })
    const other = await open('second')
    await other.execute.add(a)
    // With `client` and the stores' connection, this exhausts the pool.
    const last = await pool.connect()
    t.same(await Promise.all([store.execute.add(a), other.execute.add(a)]), [1, 2])
    t.equal(await store.within(client).execute.add(a), 2)
    t.equal(await other.within(client).execute.add(a), 3)
    last.release()
  },
)

t.test('a caller that holds the only connection needs no other', { skip }, async (t) => {
  const { store, client } = await setUp(t, { max: 1 })
  t.equal(await store.within(client).execute.add(a), 1)
})

t.test('a command times out behind an open transaction and leaves its own usable', { skip }, async (t) => {
  const { store, client, pool } = await setUp(t, { commandTimeoutMs: 1_500 })
  await store.within(client).execute.add(a)
  const second = await pool.connect()
  await second.query(`begin; set local lock_timeout = '1h'`)
  await t.rejects(store.within(second).execute.add(a), { code: 'STORE_OVERLOADED' })
  t.same((await second.query('show lock_timeout')).rows, [{ lock_timeout: '1h' }])
  await client.query('rollback')
  t.equal(await store.within(second).execute.add(a), 1)
  second.release(true)
})

t.test('the server cancels a command that waits for a table lock', { skip }, async (t) => {
  const { store, client, pool } = await setUp(t, { commandTimeoutMs: 1_500 })
  await client.query('lock table quorate_log in share mode')
  const second = await pool.connect()
  await second.query('begin')
  await t.rejects(store.within(second).execute.add(a), { code: /55P03|STORE_LOG_UNAVAILABLE/ })
  await t.resolves(second.query('rollback'))
  second.release()
})

t.test("the transaction's search_path does not redirect the store", { skip }, async (t) => {
  const { store, client } = await setUp(t)
  await client.query('create schema tenant; set local search_path = tenant')
  t.equal(await store.within(client).execute.add(a), 1)
})

t.test(
  'a stale REPEATABLE READ transaction reads current data and is told why it cannot write',
  { skip },
  async (t) => {
    const { store, client } = await setUp(t)
    await store.execute.add(a)
    await client.query('set transaction isolation level repeatable read; select from quorate_log')
    await store.execute.take(a)
    const { execute } = store.within(client)
    t.equal(await execute.take(a), 'empty')
    await t.rejects(execute.add(a), { code: 'STORE_TRANSACTION_UNSUPPORTED', message: /use READ COMMITTED/ })
  },
)

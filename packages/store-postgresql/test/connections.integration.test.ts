import { setTimeout as delay } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { openStore } from '@quorate/store'
import { type FaultProxy, startProxy, until } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool, type PoolConfig } from 'pg'
import t from 'tap'
import { postgresql } from '../src/index.ts'
import { definition, recordingLogger, textOf } from './support/counters.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
const pools: Pool[] = []
t.teardown(async () => {
  for (const pool of pools) await pool.end()
  await server?.[Symbol.asyncDispose]()
})
// These tests mostly wait for deadlines.
t.jobs = 8

const a = { name: 'a' }
const startPostgresqlProxy = (): Promise<FaultProxy> =>
  startProxy({ path: `${server?.connection.host}/.s.PGSQL.5432` })
const through = ({ port }: FaultProxy): Pool => poolOf({ host: '127.0.0.1', port })

function poolOf(config: PoolConfig = {}): Pool {
  const pool = new Pool({ ...server?.connection, ...config }).on('error', () => undefined)
  pools.push(pool)
  return pool
}

t.test("a command is refused by another store at the leader's address", { skip }, async (t) => {
  const [pool, address, logger] = [poolOf(), await freeAddress(), recordingLogger()]
  await using leader = await openStore(definition, {
    log: postgresql({ pool, name: 'one', listen: '127.0.0.1:0', address }),
  })
  await leader.execute.add({ name: 'first' })
  await using other = await openStore(definition, { log: postgresql({ pool, name: 'two', listen: address }) })
  await other.execute.add({ name: 'first' })
  await using store = await openStore(definition, { log: postgresql({ pool, name: 'one' }), logger })
  t.equal(await store.execute.add(a), 1)
  await other.barrier()
  t.same([store.image.counters.get('a')?.count, other.image.counters.get('a')], [1, undefined])
  t.match(logger.lines.join(), /another node responds.*store 'two'/)
})

t.test('a log and a snapshot of 19 MB are read at 10 MB/s', { skip }, async (t) => {
  await using store = await openStore(definition, { log: postgresql({ pool: poolOf(), name: 'slow' }) })
  for (let row = 0; row < 19; row++) await store.execute.write({ name: `${row}`, text: textOf(1_000_000) })
  await using proxy = await startPostgresqlProxy()
  proxy.bytesPerSecond = 10_000_000
  for (const source of ['log', 'snapshot']) {
    if (source === 'snapshot') await store.snapshot()
    await using remote = await openStore(definition, {
      log: postgresql({ pool: through(proxy), name: 'slow' }),
    })
    t.equal(remote.image.texts.size, 19, source)
  }
})

t.test('a snapshot on a silent connection fails, and the next one succeeds', { skip }, async (t) => {
  await using proxy = await startPostgresqlProxy()
  await using store = await openStore(definition, {
    log: postgresql({ pool: through(proxy), name: 'silent' }),
  })
  await store.execute.add(a)
  proxy.silenceAt = 'quorate_snapshots (store'
  await t.rejects(store.snapshot(), { code: 'STORE_LOG_UNAVAILABLE', message: /no response/ })
  await t.resolves(store.snapshot())
})

t.test('notifications resume after every connection went silent', { skip }, async (t) => {
  await using proxy = await startPostgresqlProxy()
  const [pool, logger] = [through(proxy), recordingLogger()]
  await using store = await openStore(definition, { log: postgresql({ pool, name: 'deaf' }), logger })
  await store.execute.add(a)
  // The first attempt to listen again also gets no response.
  proxy.silenceAt = 'listen "quorate:deaf"'
  proxy.silence()
  await until(() => proxy.silenceAt === undefined)
  let notifications = 0
  pool.on('acquire', (client) => client.once('notification', () => notifications++))
  await until(() => notifications > 0)
  t.equal(await store.execute.add(a), 2)
  t.match(logger.lines.join(), /lost the subscription.*no response/)
})

t.test('opening fails when the pool has no free connection', { skip }, async (t) => {
  const pool = poolOf({ max: 1 })
  const client = await pool.connect()
  const opening = openStore(definition, { log: postgresql({ pool, name: 'full' }) })
  await t.rejects(opening, { code: 'STORE_LOG_UNAVAILABLE', message: /no free connection/ })
  client.release()
})

for (const obstacle of ['transaction', 'table lock']) {
  t.test(`nodes behind a long ${obstacle} leave no backends on the server`, { skip }, async (t) => {
    const database = obstacle.replace(' ', '_')
    const observer = poolOf()
    await observer.query(`create database "${database}"`)
    const open = () =>
      openStore(definition, {
        log: postgresql({ pool: poolOf({ database, max: 2 }), name: 'a' }),
        commandTimeoutMs: 60_000,
      })
    const nodes = [await open(), await open(), await open()] as const
    const client = await poolOf({ database, application_name: 'holder' }).connect()
    await client.query('begin')
    if (obstacle === 'transaction') await nodes[0].within(client).execute.add({ name: 'b' })
    else await client.query('lock table quorate_log')
    const commands = Promise.all(nodes.map((node) => node.execute.add(a)))
    // Three request timeouts, each of which could abandon a backend.
    await delay(10_000)
    const backends = `select from pg_stat_activity where datname = $1 and application_name = '' and backend_type = 'client backend'`
    const counts: number[] = []
    // A backend takes up to half a second to notice that its client left.
    while (counts.length < 8) {
      counts.push((await observer.query(backends, [database])).rows.length)
      await delay(200)
    }
    t.ok(Math.min(...counts) <= 6, `backends: ${counts.join()}`)
    await client.query('commit')
    client.release()
    t.same(
      (await commands).toSorted((x, y) => x - y),
      [1, 2, 3],
    )
    for (const node of nodes) await node.close()
  })
}

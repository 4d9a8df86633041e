import { openStore, command, event, type Store, value } from '@quorate/store'
import { startProxy, until } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { postgresql } from '../src/index.ts'
import { recordingLogger } from './support/counters.ts'

const skip = findPostgresql() === undefined && notInstalled

const Deposited = event(1, { cents: z.int() })
const ledger = {
  Deposited,
  deposit: command({ Deposited }, { cents: z.int() }, (tx, input) => tx.Deposited(input)),
}
const lost = { code: 'STORE_HISTORY_LOST', details: { offset: 3 } }

async function deposit(store: Store<typeof ledger>, ...all: number[]): Promise<void> {
  for (const cents of all) await store.execute.deposit({ cents })
}
const centsAfter = async (store: Store<typeof ledger>, after: number) =>
  (await store.barrier().then(() => Array.fromAsync(store.events({ after })))).map(({ data }) => data.cents)

/** A primary and its standby behind one address. */
async function setUp(t: Test) {
  const primary = await startPostgresql()
  const standby = await startPostgresql(undefined, undefined, primary)
  const socketOf = ({ connection }: typeof primary) => ({ path: `${connection.host}/.s.PGSQL.5432` })
  const proxy = await startProxy(socketOf(primary))
  const poolOf = (where: object) => new Pool({ ...primary.connection, ...where }).on('error', () => undefined)
  const [pool, atStandby] = [poolOf({ host: '127.0.0.1', port: proxy.port }), poolOf(standby.connection)]
  t.teardown(async () => {
    await Promise.all([pool.end(), atStandby.end()])
    for (const each of [proxy, standby, primary]) await each[Symbol.asyncDispose]()
  })
  const logger = recordingLogger()
  return {
    pool,
    logger,
    advances: () => logger.lines.filter((line) => line.includes('Offsets jump')).length,
    open: (more = {}) =>
      openStore(ledger, {
        log: postgresql({ pool, name: 'a' }),
        history: 'permanent',
        commandTimeoutMs: 30_000,
        logger,
        ...more,
      }),
    stopStandby: async () => {
      const { rows } = await pool.query('select pg_current_wal_lsn()::text as lsn')
      const hasAll = 'select where pg_last_wal_replay_lsn() >= $1::pg_lsn'
      await until(async () => (await atStandby.query(hasAll, [rows[0].lsn])).rows.length > 0)
      await standby.kill()
    },
    stopPrimary: () => primary.kill(),
    promote: async () => {
      await standby.start()
      await atStandby.query('select pg_promote()')
      proxy.target = socketOf(standby)
      proxy.reset()
    },
  }
}

t.test(
  'after the promotion of a lagging standby, processes without an index advance once',
  { skip },
  async (t) => {
    const { open, advances, stopStandby, stopPrimary, promote } = await setUp(t)
    const before = await open()
    await deposit(before, 1, 2, 3)
    await stopStandby()
    await deposit(before, 4, 5, 6)
    await stopPrimary()
    await promote()
    t.match(await before.failed, { code: 'STORE_HISTORY_REPLACED', message: /advanceStore/ })
    await before.close()
    const stores = await Promise.all([open(), open(), open()])
    for (const store of stores) await deposit(store, 40)
    for (const store of stores) {
      await t.rejects(centsAfter(store, 6), lost)
      t.same(await centsAfter(store, 3), [40, 40, 40])
    }
    for (const store of stores) await store.close()
    await (await open()).close()
    t.equal(advances(), 1)
  },
)

for (const way of ['execute', 'within'] as const)
  t.test(`a running process that missed nothing advances before its first ${way}`, { skip }, async (t) => {
    const { pool, open, advances, stopStandby, stopPrimary, promote } = await setUp(t)
    await using store = await open()
    await deposit(store, 1, 2, 3)
    // An index that is still reading the log would fail with the primary, until its next attempt.
    await centsAfter(store, 0)
    // The lock holds back heartbeats, which the standby would lack.
    const lock = await pool.connect()
    lock.on('error', () => undefined)
    await lock.query('begin; select from quorate_log for update')
    await stopStandby()
    await stopPrimary()
    lock.release(true)
    await promote()
    if (way === 'execute') await deposit(store, 40)
    else {
      const client = await pool.connect()
      await client.query('begin')
      await store.within(client).execute.deposit({ cents: 40 })
      await client.query('commit')
      client.release()
    }
    await t.rejects(centsAfter(store, 4), lost)
    t.same([await centsAfter(store, 0), advances()], [[1, 2, 3, 40], 1])
  })

for (const replicated of [0, 3])
  t.test(`no fencing token repeats if the promoted standby has ${replicated} writes`, { skip }, async (t) => {
    const { pool, advances, stopStandby, stopPrimary, promote, logger } = await setUp(t)
    const holder = value(1, z.int(), 0)
    const take = command({ holder }, {}, (tx, _, { offset }) => (tx.holder.set(offset), offset))
    const open = () =>
      openStore({ holder, take }, { log: postgresql({ pool, name: 'a' }), commandTimeoutMs: 30_000, logger })
    const before = await open()
    await before.barrier()
    const tokens: number[] = []
    for (let count = 0; count < replicated + 3; count++) {
      if (count === replicated) await stopStandby()
      tokens.push(await before.execute.take({}))
    }
    await stopPrimary()
    await promote()
    t.match(await before.failed, { code: 'STORE_HISTORY_REPLACED' })
    await before.close()
    await using after = await open()
    await after.barrier()
    t.equal(after.image.holder, tokens[replicated - 1] ?? 0, 'the standby lacked the last three')
    t.ok((await after.execute.take({})) > Math.max(...tokens))
    t.equal(advances(), 1)
  })

import { setTimeout as delay } from 'node:timers/promises'
import { seededRandom } from '@quorate/base/testing'
import { command, openStore, table } from '@quorate/store'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { z } from 'zod'
import { postgresql } from '../src/index.ts'

const skip = findPostgresql() === undefined && notInstalled

const accounts = table(1, { name: z.string(), version: z.int(), balance: z.int() }, { key: 'name' })
/** Returns the state that it saw, and writes unless that would overdraw the account. */
const change = command({ accounts }, { by: z.int() }, (tx, { by }) => {
  const { version, balance } = tx.accounts.get('a') ?? { version: 0, balance: 0 }
  const isRefused = balance + by < 0
  if (!isRefused) tx.accounts.set({ name: 'a', version: version + 1, balance: balance + by })
  return { by, version, balance, isRefused }
})

interface Result {
  readonly by: number
  readonly version: number
  readonly balance: number
  readonly isRefused: boolean
}

t.test('200 concurrent transactions on a pool of 10 match a serial model', { skip }, async (t) => {
  await using server = await startPostgresql()
  const poolOf = (name: string, max: number): Pool =>
    new Pool({ ...server.connection, max, application_name: name }).on('error', () => undefined)
  const [pool, otherPool, observer] = [poolOf('app', 10), poolOf('other', 2), poolOf('observer', 1)]
  await pool.query('create table orders (version int)')
  const open = (on: Pool) =>
    openStore(
      { accounts, change },
      { log: postgresql({ pool: on, name: 'a', listen: '127.0.0.1:0' }), commandTimeoutMs: 60_000 },
    )
  const [store, other] = [await open(pool), await open(otherPool)]
  const committed: Result[] = []
  const ordinary: Result[] = []

  const request = async (seed: number): Promise<void> => {
    const random = seededRandom(seed)
    const client = await pool.connect()
    const step = async (): Promise<Result> => {
      const result = await store.within(client).execute.change({ by: Math.floor(random() * 10) - 6 })
      if (!result.isRefused) await client.query('insert into orders values ($1)', [result.version])
      return result
    }
    await client.query('begin')
    const kept: Result[] = []
    for (let steps = 1 + Math.floor(random() * 3); steps > 0; steps--) {
      await client.query('savepoint step')
      const result = await step()
      if (random() < 0.3) await client.query('rollback to step')
      else kept.push(result)
    }
    const commits = random() < 0.75
    await client.query(commits ? 'commit' : 'rollback')
    if (commits) committed.push(...kept)
    client.release()
  }

  const most = { app: 0, other: 0 }
  const finished = new AbortController()
  const repeat = async (work: () => Promise<unknown>): Promise<void> => {
    while (!finished.signal.aborted) await Promise.all([work(), delay(50)])
  }
  const background = Promise.all([
    ...[store, other].map((node) => repeat(async () => ordinary.push(await node.execute.change({ by: 2 })))),
    repeat(async () => {
      const { rows } = await observer.query<{ name: string }>(
        'select application_name as name from pg_stat_activity',
      )
      for (const name of ['app', 'other'] as const)
        most[name] = Math.max(most[name], rows.filter((row) => row.name === name).length)
    }),
  ])
  await Promise.all(Array.from({ length: 200 }, (_, seed) => request(seed + 1)))
  finished.abort()
  await background

  const results = [...committed, ...ordinary]
  const writes = results.filter(({ isRefused }) => !isRefused).toSorted((x, y) => x.version - y.version)
  const balances = [0]
  for (const { by } of writes) balances.push((balances.at(-1) ?? 0) + by)
  t.same(
    writes.map(({ version }) => version),
    [...writes.keys()],
    'the writes form one sequence',
  )
  t.same(
    results.filter(({ version, balance }) => balance !== balances[version]),
    [],
    'each command saw a state of the model',
  )
  for (const node of [store, other]) {
    await node.barrier()
    t.same(node.image.accounts.get('a'), { name: 'a', version: writes.length, balance: balances.at(-1) })
  }
  const orders = await pool.query<{ version: number }>('select version from orders order by version')
  t.same(
    orders.rows.map(({ version }) => version),
    writes.filter((write) => !ordinary.includes(write)).map(({ version }) => version),
    "the application's rows committed with the commands",
  )
  t.ok(writes.length > 100 && writes.length < results.length, 'there were writes and refusals')
  t.equal(most.app, 10, 'the pool was exhausted and never exceeded')
  t.ok(most.other <= 2)
  t.comment(
    `${writes.length} writes, ${ordinary.length} ordinary commands, ${results.length - writes.length} refusals`,
  )
  for (const node of [store, other]) await node.close()
  for (const each of [pool, otherPool, observer]) await each.end()
})

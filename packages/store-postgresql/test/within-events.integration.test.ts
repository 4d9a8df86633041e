import { command, entity, event, openStore, refuse } from '@quorate/store'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { postgresql } from '../src/index.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
t.teardown(() => server?.[Symbol.asyncDispose]())

const money = { account: z.string(), cents: z.int() }
const tags = ({ account }: { account: string }) => [`account:${account}`]
const Booked = event(1, money, { tags, tagsVersion: 1 })
const balance = entity(
  { Booked },
  { tags, initial: 0, evolve: { Booked: (sum, { data }) => sum + data.cents } },
)
const book = command({ balance, Booked }, money, (tx, input) =>
  tx.balance.get() + input.cents < 0 ? refuse('too-little') : (tx.Booked(input), tx.balance.get()),
)
const ann = (cents: number) => ({ account: 'ann', cents })
let count = 0

/** Two processes, of which the first leads, and an account with 100 cents. */
async function setUp(t: Test) {
  const pool = new Pool({ ...server?.connection, max: 12 }).on('error', () => undefined)
  const name = `store-${count++}`
  const open = () =>
    openStore(
      { Booked, book },
      { log: postgresql({ pool, name }), history: 'permanent', commandTimeoutMs: 30_000 },
    )
  const leader = await open()
  await leader.execute.book(ann(100))
  const [other, client] = [await open(), await pool.connect()]
  t.teardown(async () => {
    client.release(true)
    for (const store of [other, leader]) await store.close()
    await pool.end()
  })
  return { leader, other, client, pool }
}

t.test(
  'an entity, a condition and a key see the earlier writes of their transaction',
  { skip },
  async (t) => {
    const { leader, other, client } = await setUp(t)
    const options = {
      idempotencyKey: 'k',
      unchanged: { tags: ['account:ann'], after: 1 },
      metadata: { by: 'bob' },
    }
    for (const end of ['rollback', 'commit']) {
      await client.query('begin')
      const { execute } = other.within(client)
      t.same([await execute.book(ann(-60), options), await execute.book(ann(-60), options)], [40, 40])
      await t.rejects(execute.book(ann(-60)), { code: 'too-little' })
      await t.rejects(execute.book(ann(-1), options), { code: 'STORE_IDEMPOTENCY_MISMATCH' })
      await t.rejects(execute.book(ann(1), { unchanged: options.unchanged }), {
        code: 'STORE_CONDITION_FAILED',
        details: { offset: 2 },
      })
      await t.rejects(
        execute.book({ account: 'bob', cents: 1 }, { unchanged: { tags: ['account:ann'], after: 3 } }),
        { code: 'STORE_HISTORY_LOST' },
      )
      t.equal((await other.load(balance, ann(0))).state, 100)
      await client.query(end)
    }
    t.same(
      [
        await leader.execute.book(ann(-60), options),
        await leader.execute.book(ann(-10), { idempotencyKey: 'l' }),
      ],
      [40, 30],
    )
    t.match(await Array.fromAsync(leader.events({ after: 1, limit: 1 })), [
      { metadata: { by: 'bob' }, tags: ['account:ann'] },
    ])
    await client.query('begin')
    t.equal(await other.within(client).execute.book(ann(-10), { idempotencyKey: 'l' }), 30)
    await t.rejects(other.within(client).execute.book(ann(1), { unchanged: { tags: ['account:ann'] } }), {
      code: 'STORE_CONDITION_FAILED',
    })
    await client.query('commit')
  },
)

t.test('transactions and the leader do not overdraw one account together', { skip }, async (t) => {
  const { leader, other, pool } = await setUp(t)
  const inTransaction = async () => {
    const client = await pool.connect()
    await client.query('begin')
    const result = await other.within(client).attempt.book(ann(-3))
    await client.query('commit')
    client.release()
    return result
  }
  const spend = async (pay: () => Promise<unknown>) => {
    const left: unknown[] = []
    for (let result; typeof (result = await pay()) === 'number';) left.push(result)
    return left
  }
  const results = await Promise.all(
    [inTransaction, inTransaction, () => leader.attempt.book(ann(-3))].map(spend),
  )
  t.same(new Set(results.flat()), new Set(Array.from({ length: 33 }, (_, index) => 97 - 3 * index)))
  t.equal(results.flat().length, 33)
})

t.test('a transaction does not count erased events, and cannot erase', { skip }, async (t) => {
  const { leader, other, client } = await setUp(t)
  await other.barrier()
  await other.load(balance, ann(0))
  await leader.execute.book({ account: 'bob', cents: 0 }, { erase: { tags: ['account:ann'] } })
  await client.query('begin')
  const { execute } = other.within(client)
  await t.rejects(execute.book(ann(1), { unchanged: { tags: ['account:ann'], after: 1 } }), {
    code: 'STORE_CONDITION_FAILED',
  })
  await t.rejects(execute.book(ann(1), { erase: { tags: ['account:bob'] } }), {
    code: 'STORE_TRANSACTION_UNSUPPORTED',
  })
  t.equal(await execute.book(ann(1)), 1)
  await client.query('commit')
})

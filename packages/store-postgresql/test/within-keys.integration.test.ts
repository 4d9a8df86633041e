import { command, event, openStore } from '@quorate/store'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { z } from 'zod'
import { postgresql } from '../src/index.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
t.teardown(() => server?.[Symbol.asyncDispose]())

const Paid = event(1, { id: z.int() })
const pay = command({ Paid }, Paid.fields, (tx, input, at) => (tx.Paid(input), at.random()))
const authorization = { isAllowed: () => true, commandNeeds: () => [] }

/** Without an authorization, `within` stores and looks up the keys that release 0.9 uses with one. */
type Way = 'execute' | 'within' | 'anonymous within'

async function payBy(way: Way, name: string, id: number): Promise<number> {
  await using parts = new AsyncDisposableStack()
  const pool = parts.adopt(
    new Pool(server?.connection).on('error', () => undefined),
    (each) => each.end(),
  )
  await using store = await openStore(
    { Paid, pay },
    {
      log: postgresql({ pool, name }),
      history: 'permanent',
      commandTimeoutMs: 30_000,
      ...(way !== 'anonymous within' && { authorization }),
    },
  )
  if (way === 'execute') return await store.execute.pay({ id }, { idempotencyKey: 'k' })
  const client = parts.adopt(await pool.connect(), (each) => each.release())
  await client.query('begin')
  try {
    return await store.within(client).execute.pay({ id }, { idempotencyKey: 'k' })
  } finally {
    await client.query('commit')
  }
}

const pairs = [
  ['within', 'execute'],
  ['execute', 'within'],
  ['anonymous within', 'within'],
  ['within', 'anonymous within'],
] as const

for (const [index, [first, second]] of pairs.entries())
  t.test(
    `with an authorization, ${second} recognizes an idempotency key of ${first}`,
    { skip },
    async (t) => {
      const name = `store-${index}`
      const result = await payBy(first, name, 1)
      t.equal(await payBy(second, name, 1), result)
      await t.rejects(payBy(second, name, 2), { code: 'STORE_IDEMPOTENCY_MISMATCH' })
    },
  )

import { command, event, openStore } from '@quorate/store'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { z } from 'zod'
import { postgresql } from '../../src/index.ts'

const skip = findPostgresql() === undefined && notInstalled
const fields = { user: z.string() }
const tags = ({ user }: { user: string }) => [`user:${user}`]
const Paid = event(1, fields, { tags, tagsVersion: 1, erased: () => ({ user: 'nobody' }) })
const Refunded = event(2, fields, { tags, tagsVersion: 1 })
const pay = command({ Paid }, fields, (tx, input) => tx.Paid(input))
const shop = { Paid, Refunded, pay }

t.test(
  'in a transaction, a masked event fails only the conditions that it has matched',
  { skip },
  async (t) => {
    await using server = await startPostgresql()
    const pool = new Pool(server.connection).on('error', () => undefined)
    const log = postgresql({ pool, name: 'shop' })
    const store = await openStore(shop, { log, history: 'permanent', commandTimeoutMs: 30_000 })
    const client = await pool.connect()
    try {
      const ann = { tags: ['user:ann'] }
      const cy = { user: 'cy' }
      await store.execute.pay({ user: 'ann' })
      await store.execute.pay(cy, { erase: ann })
      await client.query('begin')
      const { execute } = store.within(client)
      await t.rejects(execute.pay(cy, { unchanged: { ...ann, after: 1 } }), {
        code: 'STORE_CONDITION_FAILED',
      })
      await t.resolves(execute.pay(cy, { unchanged: { ...ann, types: ['Refunded'], after: 1 } }))
      await t.resolves(execute.pay(cy, { unchanged: { tags: ['user:bob'], after: 1 } }))
    } finally {
      client.release(true)
      await store.close()
      await pool.end()
    }
  },
)

import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { Connections } from '../../src/connections.ts'
import { PostgresqlLog } from '../../src/postgresql-log.ts'

const skip = findPostgresql() === undefined && notInstalled

t.test('a read from before the acceptance of a failover does not undo it', { skip }, async (t) => {
  await using server = await startPostgresql()
  const pool = new Pool(server.connection).on('error', () => undefined)
  await using _ = { [Symbol.asyncDispose]: () => pool.end() }
  const log = new PostgresqlLog(pool, 'a', 60_000)
  await log.open()
  const failOver = async (): Promise<void> => {
    await pool.query(`update quorate_log set id = id + 1 where store = 'a/timeline'`)
    await log.readPage(0)
  }
  const query = Reflect.get(Connections.prototype, 'query')
  const acceptances = {
    'by this process': () => log.acceptRollback(),
    async 'by another process'() {
      await pool.query("update quorate_log set id = id - 1 where store = 'a/timeline'")
      await log.readPage(0)
    },
  }
  for (const [by, accept] of Object.entries(acceptances)) {
    await failOver()
    t.ok(log.mayBeRolledBack)
    const delayed = t.capture(
      Connections.prototype,
      'query',
      async function (this: Connections, ...args: Parameters<typeof query>) {
        const result = await query.apply(this, args)
        delayed.restore()
        await accept()
        return result
      },
    )
    await log.readPage(0)
    t.notOk(log.mayBeRolledBack, by)
  }

  await failOver()
  t.ok(log.mayBeRolledBack, 'the next failover is noticed')
})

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
  await failOver()
  t.ok(log.mayBeRolledBack)

  const query = Reflect.get(Connections.prototype, 'query')
  const delayed = t.capture(
    Connections.prototype,
    'query',
    async function (this: Connections, ...args: Parameters<typeof query>) {
      const result = await query.apply(this, args)
      await log.acceptRollback()
      return result
    },
  )
  await log.readPage(0)
  delayed.restore()
  t.notOk(log.mayBeRolledBack, 'the offsets do not advance again')

  await failOver()
  t.ok(log.mayBeRolledBack, 'the next failover is noticed')
})

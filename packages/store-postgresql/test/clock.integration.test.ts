import { silentLogger, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { postgresql } from '../src/index.ts'
import { openStore } from '../../store/test/support/patient.ts'

const skip = findPostgresql() === undefined && notInstalled

t.test(
  "a process reports that its clock differs from the database's, and stays ready",
  { skip },
  async (t) => {
    await using server = await startPostgresql()
    const pool = new Pool(server.connection).on('error', () => undefined)
    await using _ = { [Symbol.asyncDispose]: () => pool.end() }
    const ahead = { wallMs: 120_000, nowMs: 0 }
    const clock = {
      ...systemClock,
      now: () => systemClock.now() + ahead.nowMs,
      wallTime: () => Date.now() + ahead.wallMs,
    }
    await using store = await openStore(
      {},
      { log: postgresql({ pool, name: 'a' }), clock, logger: silentLogger },
    )
    await until(async () => (await store.status()).ready)
    ahead.nowMs = 10_000
    const skews = async () =>
      (await store.status()).problems.filter(({ code }) => code === 'STORE_CLOCK_SKEW')
    t.match(await skews(), [{ message: /1\d\d s ahead of that of the database/ }])
    t.equal((await store.status()).ready, true)
    ahead.wallMs = 0
    t.same(await skews(), [])
  },
)

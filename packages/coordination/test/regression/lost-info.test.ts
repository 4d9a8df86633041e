// Virtual time.
import { silentLogger } from '@quorate/base'
import { openStore, StoreError } from '@quorate/store'
import t from 'tap'
import { coordination, joinCluster } from '../../src/index.ts'

const infosOf = (members: Iterable<{ readonly info: unknown }>) => Array.from(members, ({ info }) => info)

t.test('an info that cannot be stored is refused with its field', async (t) => {
  const path = t.testdir()
  const startedAt = Temporal.Instant.fromEpochMilliseconds(0)
  const refusal = { name: 'TypeError', message: /info\.startedAt: Instant cannot be stored; convert/ }
  await t.rejects(joinCluster({ path, info: { startedAt } }), refusal)
  await using cluster = await joinCluster<object>({ path, info: { startedAt: String(startedAt) } })
  await t.rejects(cluster.describe({ startedAt }), refusal)
  await cluster.lock('a', () => undefined)
  t.same(infosOf(cluster.members), [{ startedAt: '1970-01-01T00:00:00Z' }])
})

t.test('describe straight after joining replaces the info', async (t) => {
  await using cluster = await joinCluster({ path: t.testdir(), info: { v: 1 } })
  await Promise.all([cluster.describe({ v: 2 }), cluster.describe({ v: 3 })])
  t.same(infosOf(cluster.members), [{ v: 3 }])
})

t.test('an error that keeps the session from opening is logged, and fails a lock', async (t) => {
  await using store = await openStore(coordination, { path: t.testdir() })
  let isDenied = true
  const open: typeof store.attempt.open = (input) =>
    isDenied ? Promise.reject(new StoreError('STORE_NOT_AUTHORIZED', 'denied')) : store.attempt.open(input)
  const part = {
    attempt: { ...store.attempt, open },
    get image() {
      return store.image
    },
    barrier: store.barrier.bind(store),
    changes: store.changes.bind(store),
  }
  const warnings: object[] = []
  const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) }
  await using cluster = await joinCluster({ store: part, logger })
  await t.rejects(
    cluster.lock('a', () => undefined),
    { code: 'STORE_NOT_AUTHORIZED' },
  )
  t.match(warnings[0], { code: 'COORDINATION_SESSION_FAILED', err: { code: 'STORE_NOT_AUTHORIZED' } })
  isDenied = false
  t.equal(await cluster.lock('a', () => 'held'), 'held')
})

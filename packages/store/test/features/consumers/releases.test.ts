// Virtual time.
import t from 'tap'
import { restoreStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { consumed, deposits, relay } from '../../support/consuming.ts'
import { fixtureClock } from '../../support/fixture-clock.ts'
import { centsOf } from '../../support/ledger.ts'
import { captureWarnings } from '../../support/warnings.ts'

t.test('a backup of version 2 has its deadlines, its pause, its failure and its catch-up', async (t) => {
  captureWarnings(t)
  const file = `${import.meta.dirname}/../../fixtures/system-rows-2/sample.backup`
  await using store: Any = await restoreStore(consumed, file, { path: t.testdir(), clock: fixtureClock() })
  t.match(await store.consumers.list(), [
    { name: 'expiry', state: 'free', position: 0, pending: 3, query: [{ types: ['Deposited'] }] },
    { name: 'mail', state: 'paused', parked: [2], failure: { offset: 2, code: 'E_MAIL' } },
  ])
  await store.consumers.resume('mail')
  await store.consume('mail', { types: ['Deposited', 'Owed'] }, relay)
  await store.consumers.reached('mail', store.offset)
  await store.consume('expiry', deposits, relay)
  await store.consumers.reached('expiry', store.offset)
  t.same(await centsOf(store.events({ types: ['Withdrawn'] })), [9, 1, 2, 3, 4])
})

t.test(
  'a backup of version 3 has its trial, its pause by a failure and its overtaken consumer',
  async (t) => {
    const warnings = captureWarnings(t)
    const file = `${import.meta.dirname}/../../fixtures/system-rows-3/sample.backup`
    await using store: Any = await restoreStore(consumed, file, { path: t.testdir(), clock: fixtureClock() })
    const problems = (await store.status()).problems.filter(
      ({ details }: Any) => details.consumer !== undefined,
    )
    t.match(problems, [{ code: 'STORE_CONSUMER_STALLED', details: { consumer: 'paused', offset: 1 } }])
    await store.consume('mail', deposits, relay, { leaseMs: 2_000, onFailure: 'park' })
    await store.consume('late', { tags: ['account:bob'] }, relay)
    await store.consume('other', { tags: ['account:cy'] }, relay)
    await store.consumers.reached('mail', store.offset)
    t.match((await store.consumers.list())[1], { parked: [1], failure: { code: 'STORE_CONSUMER_DIED' } })
    t.match(
      warnings.filter(({ code }) => code === 'STORE_CONSUMER_OVERTAKEN'),
      { length: 1, 0: { message: /"late"/ } },
    )
  },
)

t.test(
  'a backup of version 3 has its failing events, and its holders that fell silent in a stall',
  async (t) => {
    captureWarnings(t)
    const file = `${import.meta.dirname}/../../fixtures/system-rows-3/failing.backup`
    await using store: Any = await restoreStore(consumed, file, { path: t.testdir(), clock: fixtureClock() })
    t.match((await store.consumers.list())[1], { name: 'mail', failure: { offset: 2 } })
    t.equal(await store.consumers.skip('mail', { position: 0 }), 1)
    await store.consume('leak', deposits, relay, { leaseMs: 2_000 })
    await store.consumers.reached('leak', store.offset)
    t.match((await store.consumers.list())[0], { failure: { offset: 1, code: 'STORE_CONSUMER_DIED' } })
  },
)

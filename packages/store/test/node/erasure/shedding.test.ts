// Virtual time.
import { type Clock, sleep, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openStore } from '../../../src/index.ts'
import { nodeOf } from '../../../src/api/node-of.ts'
import { range } from '../../support/ledger.ts'
import { linesOf, people } from '../../support/people.ts'

/** The leader looks at its history once a second. Here that takes 20 ms. */
const clock: Clock = {
  ...systemClock,
  setTimer: (ms, callback) => systemClock.setTimer(ms === 1_000 ? 20 : ms, callback),
}
const afterRound = () => sleep(systemClock, 60)

t.test('old table writes are shed once they outweigh the events, and results stay', async (t) => {
  const options = { path: t.testdir(), history: 'permanent', shed: 1_000, clock } as const
  const text = 'x'.repeat(1_000)
  const describe = (store: typeof first, count: number) =>
    Promise.all(range(0, count).map(() => store.execute.describe({ user: 'bob', text })))
  const purgeOf = (store: typeof first) => nodeOf(store, 'test').replicated().purge
  await using first = await openStore(people, options)
  await first.execute.noteMany({ user: 'bob', text, count: 50 })
  await first.execute.note({ user: 'ann', text: 'a' }, { idempotencyKey: 'k' })
  await describe(first, 30)
  const events = await linesOf(first.events())
  await afterRound()
  t.equal(purgeOf(first), undefined)
  await first.close()

  await using store = await openStore(people, options)
  await describe(store, 30)
  await until(() => purgeOf(store)?.ready?.done.length === 1)
  await t.rejects(Array.fromAsync(store.history()), { code: 'STORE_HISTORY_GONE', details: { offset: 111 } })
  t.same(await linesOf(store.events()), events)
  t.equal(await store.execute.note({ user: 'ann', text: 'a' }, { idempotencyKey: 'k' }), 'a')
  await afterRound()
  t.same([purgeOf(store)?.next, store.offset], [undefined, 111])
})

t.test('shedding does not begin without room for its snapshot', async (t) => {
  const options = { path: t.testdir(), history: 'permanent', shed: 1_000, clock } as const
  await using store = await openStore(people, options)
  const node = nodeOf(store, 'test')
  const place = node.parts.indexPlace!
  place.freeBytes = () => Promise.resolve(0)
  const row = { user: 'bob', text: 'x'.repeat(200_000) }
  await store.execute.describe(row).then(() => store.snapshot())
  await store.execute.describe(row)
  place.freeBytes = () => Promise.resolve(2 ** 26 + 300_000)
  await afterRound()
  const tasks = () => [...node.eventHistory.troubles()].map((trouble) => trouble?.details?.['task'])
  await until(() => tasks().includes('shed'))
  t.equal(node.replicated().purge, undefined)
  place.freeBytes = () => Promise.resolve(2 ** 30)
  await until(() => node.replicated().purge?.ready !== undefined)
})

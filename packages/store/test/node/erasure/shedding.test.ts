import { until } from '@quorate/testkit'
import t from 'tap'
import { nodeOf } from '../../../src/api/node-of.ts'
import { openStore } from '../../../src/index.ts'
import { range } from '../../support/ledger.ts'
import { linesOf, people } from '../../support/people.ts'

t.test('old table writes are shed once they outweigh the events, and results stay', async (t) => {
  const options = { path: t.testdir(), history: 'permanent', shed: 1_000 } as const
  const text = 'x'.repeat(1_000)
  const describe = (store: typeof first, count: number) =>
    Promise.all(range(0, count).map(() => store.execute.describe({ user: 'bob', text })))
  const purgeOf = (store: typeof first) => nodeOf(store, 'test').replicated().purge
  await using first = await openStore(people, options)
  await first.execute.noteMany({ user: 'bob', text, count: 50 })
  await first.execute.note({ user: 'ann', text: 'a' }, { idempotencyKey: 'k' })
  await describe(first, 30)
  const events = await linesOf(first.events())
  await nodeOf(first, 'test').eventHistory.purges.beginIfDue()
  t.equal(purgeOf(first), undefined)
  await first.close()

  await using store = await openStore(people, options)
  await describe(store, 30)
  await until(() => purgeOf(store)?.ready?.done.length === 1)
  await t.rejects(Array.fromAsync(store.history()), { code: 'STORE_HISTORY_GONE', details: { offset: 111 } })
  t.same(await linesOf(store.events()), events)
  t.equal(await store.execute.note({ user: 'ann', text: 'a' }, { idempotencyKey: 'k' }), 'a')
  await nodeOf(store, 'test').eventHistory.purges.beginIfDue()
  t.same([purgeOf(store)?.next, store.offset], [undefined, 111])
})

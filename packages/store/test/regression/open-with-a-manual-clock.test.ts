import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { consumed, deposits, relay } from '../support/consuming.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test('a store opens, consumes and closes although its clock never advances', async (t) => {
  await using store: Any = await openStore(consumed, {
    path: t.testdir(),
    history: 'permanent',
    clock: manualClock(),
  })
  await store.execute.deposit({ account: 'ann', cents: 1 })
  const handled = Promise.withResolvers()
  await store.consume('pay', deposits, (event: Any, delivery: Any) => handled.resolve(relay(event, delivery)))
  t.ok(await handled.promise)
})

// Virtual time.
import t from 'tap'
import { z } from 'zod'
import {
  command,
  event,
  incompatibilities,
  openStore,
  outline,
  sharedOrdering,
  table,
} from '../../src/index.ts'
import { SharedTable } from '../support/shared-table.ts'
import { captureWarnings } from '../support/warnings.ts'

const row = { id: z.int(), n: z.int() }
const [balances, totals] = [table(1, row, { key: 'id' }), table(3, row, { key: 'id' })]
const Plain = event(2, row)
const Before = Plain.changes({ balances }, (tx, data) => tx.balances.set(data))
const After = Plain.changes({ balances, totals }, (tx, data) => tx.totals.set(data))
const put = command({ Before }, row, (tx, data) => tx.Before(data))
const problem = /the changes of Deposited now use totals, which would lack the earlier events/

for (const [what, older] of [
  ['a new table', { balances, Before, put }],
  ['an existing table', { balances, totals, Before, put }],
] as const) {
  for (const place of ['a disk', 'a shared log'])
    t.test(`an event that begins to write ${what} is refused on ${place}`, async (t) => {
      const [path, shared] = [t.testdir(), new SharedTable(() => 0.5)]
      const options = () => (place === 'a disk' ? { path } : { log: sharedOrdering(shared.log()) })
      {
        await using store = await openStore(older, options())
        await store.execute.put({ id: 1, n: 1 })
        await store.snapshot()
      }
      const newer = { balances, totals, Deposited: After }
      await t.rejects(openStore(newer, options()), { code: 'STORE_DEFINITION_CHANGED', message: problem })
      t.match(incompatibilities(outline(older), newer), [problem])
    })
}

t.test('an outline without the parts that events use still shows a new table', async (t) => {
  const released = JSON.parse(
    JSON.stringify(outline({ balances, Before }), (key, value) => (key === 'uses' ? undefined : value)),
  )
  t.match(incompatibilities(released, { balances, totals, Deposited: After }), [problem])
  t.same(incompatibilities(released, { balances, totals, Before }), [])
})

t.test('an event that gets its first `changes` is accepted with a warning', async (t) => {
  const path = t.testdir()
  {
    await using store = await openStore(
      { Plain, put: command({ Plain }, row, (tx, data) => tx.Plain(data)) },
      { path },
    )
    await store.execute.put({ id: 1, n: 1 })
  }
  const warnings = captureWarnings(t)
  await using store = await openStore({ balances, Before, put }, { path })
  t.equal(store.image.balances.size, 0)
  t.match(warnings, [{ code: 'STORE_CHANGES_ADDED', message: /Before/ }])
})

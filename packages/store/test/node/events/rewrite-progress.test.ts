// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { backupStore, command, event, openStore, restoreStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { range } from '../../support/ledger.ts'
import { collect } from '../metrics/collect.ts'
import { inside } from '../../support/inside.ts'

function application(tagsVersion: number) {
  const Paid = event(1, { id: z.int() }, { tags: ({ id }) => [`${tagsVersion}:${id}`], tagsVersion })
  const pay = command({ Paid }, {}, (tx) => {
    for (const id of range(0, 600)) tx.Paid({ id })
  })
  return { Paid, pay }
}

t.test(
  'the progress of a rewrite leaves out skipped offsets, and is 0 only when the new index serves',
  async (t) => {
    const [path, first] = [t.testdir(), application(1)]
    {
      await using store = await openStore(first, { path: `${path}/source`, history: 'permanent' })
      await store.execute.pay({})
      await backupStore(store, `${path}/backup`)
      await using restored = await restoreStore(first, `${path}/backup`, { path: `${path}/restored` })
      await restored.execute.pay({})
    }
    const seen: number[] = []
    let isNewestAtZero: boolean | undefined
    const set = (name: string, value: number): void => {
      if (name !== 'store_rewrite_remaining' || (value === 0 && seen.length === 0)) return
      seen.push(value)
      if (value === 0) isNewestAtZero = inside(store).eventHistory.indexer.isNewest
    }
    const metrics = { ...collect().metrics, set }
    await using store: Any = await openStore(application(2), { path: `${path}/restored`, metrics })
    await until(() => seen.at(-1) === 0)
    t.equal(seen[0], 1_200)
    t.same(
      seen,
      seen.toSorted((a, b) => b - a),
    )
    t.equal(isNewestAtZero, true)
  },
)

import t from 'tap'
import { checkDeterminism } from '../../src/runs/determinism.ts'
import { runOnSharedLog } from '../../src/shared-log/scenario.ts'

t.test('stores on a shared log make progress and report their faults, with and without listen', async (t) => {
  // An even seed has `listen`, and a copy of the database.
  for (const seed of [4, 5, 8])
    t.match(
      (await runOnSharedLog(seed)).reach,
      { signalsChecked: 1, storesCopied: Number(seed % 2 === 0) },
      `seed ${seed}`,
    )
})

t.test('a seed gives the same trace on a shared log, too', async (t) => {
  t.same(await checkDeterminism(2, 1, 'shared-log'), [])
})

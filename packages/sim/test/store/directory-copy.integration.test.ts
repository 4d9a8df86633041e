import t from 'tap'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'

t.test('a quorum and a copy of its log part in one bucket, and each restores its own state', async (t) => {
  const { reach } = await runScenario(7, applications.stores)
  t.match(reach, { storesCopied: 1, forksParted: 1 })
  t.ok(reach.forkPointsRestored >= 2)
})

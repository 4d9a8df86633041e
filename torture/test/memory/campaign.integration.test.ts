import t from 'tap'
import { fillHeaps } from '../../memory/campaign.ts'

t.setTimeout(300_000)

t.test('voters with small heaps refuse growth, restart, and accept writes after deletions', async (t) => {
  const { stages, violations } = await fillHeaps(t.testdir(), 48)
  t.same(violations, [])
  t.ok((stages[0]?.voters[0]?.rows ?? 0) > 5000)
})

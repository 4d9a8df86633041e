import t from 'tap'
import { fillHeaps } from '../../memory/campaign.ts'

t.test('voters with small heaps refuse growth, restart, and accept writes after deletions', async (t) => {
  // With a young generation that is larger than the old one, every collection is a full one.
  // The code takes about 29 MB. In a smaller heap, the check of the real heap refuses before the estimate of the image does.
  const { stages, violations } = await fillHeaps(t.testdir(), 62, ['--max-semi-space-size=2'])
  t.same(violations, [])
  t.ok((stages[0]?.voters[0]?.rows ?? 0) > 5000)
})

import t from 'tap'
import { runCampaign } from '../../cluster/campaign.ts'

t.test('a cluster that is broken loses nothing, does nothing twice, and recovers', async (t) => {
  const { calls, kills, cuts, images, violations } = await runCampaign({
    nodes: 3,
    minutes: 0.1,
    seed: 1,
    required: ['kills', 'cuts'],
    directory: t.testdir(),
    clients: 2,
  })
  t.ok(kills > 0 && cuts > 0, 'a process was killed, and a link cut')
  t.ok(calls.some(({ outcome }) => outcome === 'done') && images > 0, 'something was done')
  t.same(violations, [])
})

import t from 'tap'
import { runCampaign } from '../../store/campaign.ts'

t.test('commands called at every node of a store that is broken are carried out once, in time', async (t) => {
  const { calls, kills, stops, restarts, violations } = await runCampaign({
    nodes: 3,
    minutes: 0.2,
    seed: 2,
    directory: t.testdir(),
    keys: 3,
  })
  t.ok(kills + stops + restarts > 0, 'something was broken')
  t.ok(
    calls.filter(({ reply }) => reply?.outcome === 'done').length > calls.length / 2,
    'most were carried out',
  )
  t.same(violations, [])
})

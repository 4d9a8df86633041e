import t from 'tap'
import { runCampaign } from '../../coordination/campaign.ts'

t.test('instances that are broken lose no write, no setting, and run nothing twice', async (t) => {
  const { file, runs, settings, kills, stops, restarts, violations } = await runCampaign({
    nodes: 3,
    minutes: 0.2,
    seed: 3,
    directory: t.testdir(),
  })
  t.ok(kills + stops + restarts > 0, 'something was broken')
  t.ok(file.holders > 0 && runs.runs > 0 && settings.length > 0, 'something was done')
  t.same(violations, [])
})

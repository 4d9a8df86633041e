import t from 'tap'
import { runCampaign } from '../../src/runs/campaign.ts'

t.test('a quorum withstands a lying voter, and refuses cloned and restored directories', async (t) => {
  const { reach } = await runCampaign({ firstSeed: 1, seeds: 5 }, ({ message }) => t.fail(message), 1, 'liar')
  const { requestsForged, responsesAltered, liesLogged, clonesStopped, rollbacksRefused } = reach
  t.ok(Math.min(requestsForged, responsesAltered, liesLogged, clonesStopped + rollbacksRefused) > 0)
})

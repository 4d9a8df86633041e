import t from 'tap'
import { Campaign } from '../../src/runs/campaign.ts'
import { modeOf } from '../../src/runs/modes.ts'

t.test('a quorum withstands a lying voter, and refuses cloned and restored directories', async (t) => {
  const [total] = await new Campaign({ modes: [modeOf('liar')], firstSeed: 1, goal: { seeds: 5 } }).run()
  const { reach, failures } = total!
  t.same(failures, [])
  const { requestsForged, responsesAltered, liesLogged, clonesStopped, rollbacksRefused } = reach
  t.ok(Math.min(requestsForged, responsesAltered, liesLogged, clonesStopped + rollbacksRefused) > 0)
})

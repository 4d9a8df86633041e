import t from 'tap'
import { runCampaign } from '../../fleet/campaign.ts'

t.test('members that are broken never run one unit at the same time', async (t) => {
  const { episodes, resource, violations } = await runCampaign({
    nodes: 3,
    minutes: 0.25,
    seed: 1,
    sessionTimeoutMs: 10_000,
    directory: t.testdir(),
    report: (line) => t.comment(line),
  })
  t.match(episodes[0], { fault: 'kill', target: 'leader' })
  t.ok(episodes[0]!.pauseMs > 5_000, 'the units of the killed member waited for its session to end')
  t.same([...resource.overlaps], [])
  // The other limits depend on the load of the machine.
  t.same(
    violations.filter((violation) => !/^(LONG PAUSE|FENCED)/.test(violation)),
    [],
  )
})

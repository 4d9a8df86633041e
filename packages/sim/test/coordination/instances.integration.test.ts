import t from 'tap'
import { searchFor } from '../../src/planted/search.ts'
import { checkDeterminism } from '../../src/runs/determinism.ts'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'

t.test('locks stay exclusive under any fault of the instances', async (t) => {
  const { reach } = await runScenario(1, applications.instances)
  for (const name of [
    'locksTaken',
    'leadershipsTaken',
    'runsClaimed',
    'settingsChanged',
    'watchSteps',
  ] as const)
    t.ok(reach[name] > 0, name)
})

t.test('a seed gives the same trace with instances, too', async (t) => {
  t.same(await checkDeterminism(3, 1, 'instances'), [])
})

t.test('a service that forgets who claimed a run is detected within a few seeds', async (t) => {
  const { seed, message } = await searchFor({ bug: 'forgets who claimed a run', firstSeed: 1, seeds: 10 })
  t.ok(seed)
  t.comment(message)
})

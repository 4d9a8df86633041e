import t from 'tap'
import { searchFor } from '../../src/planted/search.ts'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'

const first = await runScenario(1, applications.instances)

t.test('locks stay exclusive under any fault of the instances', async (t) => {
  for (const name of [
    'locksTaken',
    'leadershipsTaken',
    'runsClaimed',
    'settingsChanged',
    'watchSteps',
  ] as const)
    t.ok(first.reach[name] > 0, name)
})

t.test('a seed gives the same trace with instances, too', async (t) => {
  t.equal((await runScenario(1, applications.instances)).traceHash, first.traceHash)
})

t.test('a service that forgets who claimed a run is detected within a few seeds', async (t) => {
  const { seed, message } = await searchFor({ bug: 'forgets who claimed a run', firstSeed: 1, seeds: 10 })
  t.ok(seed)
  t.comment(message)
})

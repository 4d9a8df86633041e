import t from 'tap'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'
import { findBug } from '../find-bug.ts'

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

t.test('a service that forgets who claimed a run is detected', async (t) => {
  const { seed, message } = await findBug('forgets who claimed a run')
  t.ok(seed)
  t.comment(message)
})

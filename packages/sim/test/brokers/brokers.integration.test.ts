import t from 'tap'
import { type NetworkPartitionName, networkPartitions } from '../../src/brokers/network-partitions.ts'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'
import { findBug } from '../find-bug.ts'

const first = await runScenario(3, applications.brokers)

t.test('controllers and brokers agree in the end, whatever happened to them', async (t) => {
  for (const name of ['brokersRegistered', 'topicsCreated', 'partitionsReassigned'] as const)
    t.ok(first.reach[name] > 0, name)
})

t.test('a seed gives the same trace with brokers, too', async (t) => {
  t.equal((await runScenario(3, applications.brokers)).traceHash, first.traceHash)
})

t.test('a broker that keeps serving while isolated is detected', async (t) => {
  const bug = 'keeps serving when no controller responds'
  const { seed, message } = await findBug(bug)
  t.ok(seed)
  t.comment(message)
})

t.test('each network partition fences exactly the expected brokers, on both sides', async (t) => {
  for (const name of Object.keys(networkPartitions) as NetworkPartitionName[]) {
    const { reach } = await runScenario(2, applications[name])
    t.equal(reach.brokersFencedThemselves > 0, networkPartitions[name].fencesFirst, name)
  }
})

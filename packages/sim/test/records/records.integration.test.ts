import t from 'tap'
import { type NetworkPartitionName, networkPartitions } from '../../src/brokers/network-partitions.ts'
import { checkDeterminism } from '../../src/runs/determinism.ts'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'
import { findBug } from '../find-bug.ts'

t.test('records survive each network partition', async (t) => {
  for (const name of Object.keys(networkPartitions) as NetworkPartitionName[]) {
    const { reach } = await runScenario(16, applications[`records-${name}`])
    t.ok(reach.batchesAcknowledged > 0 && reach.isrsExpanded > 0, name)
  }
})

t.test('records survive starts on other disks', async (t) => {
  const { reach } = await runScenario(6, applications.records)
  t.ok(reach.batchesAcknowledged > 0 && reach.startsOnNewDisks + reach.startsOnCopies > 0)
})

t.test('a seed with records and all faults gives the same trace twice', async (t) => {
  t.same(await checkDeterminism(1, 1, 'records'), [])
})

t.test('an acknowledgement before the high watermark is found', async (t) => {
  const bug = 'records: acknowledges acks=all before the high watermark'
  t.match(await findBug(bug), { message: /committed record/ })
})

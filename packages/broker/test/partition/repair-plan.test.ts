import { OfflineDirectory } from '@quorate/controller'
import t from 'tap'
import { mustReport, nextStep, type Repair } from '../../src/records/partition/repair-plan.ts'
import type { Partition } from '../../src/index.ts'

t.test('under a controller that starts no new epoch, a stale ISR entry never ends a repair', async (t) => {
  const flags = { isSetAside: false, isCopying: false, mayBeSalvaged: false, wasLastCopy: false }
  const repair: Repair = { suspectEpoch: 4, reportedEpoch: 4, ...flags }
  const decide = (leaderEpoch: number, isr: readonly number[]): unknown[] => {
    const directories = ['first', OfflineDirectory.damaged]
    const partition = { replicas: [1, 2], directories, leader: 1, leaderEpoch, isr } as unknown as Partition
    return [nextStep(repair, partition, 2, () => true), mustReport(repair, partition, 2)]
  }
  t.same(decide(4, [1]), [undefined, false], 'the leader still knows how far the damaged log reached')
  t.same(decide(4, [1, 2]), [undefined, false], 'and would add the replica back after every report')
  t.same(decide(5, [1, 2]), [undefined, true])
  t.same(decide(5, [1]), ['copy', false])
})

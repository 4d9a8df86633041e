import t from 'tap'
import { partitionChange } from '../../src/operations/partitions/partition-change.ts'

/** Every broker was fenced at once, so all are eligible. */
const leaderless = {
  topicId: 'topic',
  partitionId: 0,
  leader: -1,
  leaderEpoch: 1,
  partitionEpoch: 1,
  leaderRecoveryState: 0,
  replicas: [1, 2, 3],
  directories: ['a', 'b', 'c'],
  isr: [],
  addingReplicas: [],
  removingReplicas: [],
  eligibleLeaderReplicas: [1, 2, 3],
  lastKnownElr: [1],
}

const afterReturnOfOne = (minInsyncReplicas: number) =>
  partitionChange(
    leaderless,
    {},
    {
      canLead: (id) => id === 1,
      isRegistered: () => true,
      comparisonLevel: () => 2,
      directoryOf: () => 'a',
      minInsyncReplicas,
      hasEligibleLeaders: true,
      comparesLogs: true,
    },
  )

t.test('no replica stays eligible under a leader that can commit alone', async (t) => {
  t.same(afterReturnOfOne(1)?.isr, [1])
  t.same(afterReturnOfOne(1)?.eligibleLeaderReplicas, [])
})

t.test('the others stay eligible while the ISR is too small to commit', async (t) => {
  t.same(afterReturnOfOne(2)?.eligibleLeaderReplicas, [2, 3])
})

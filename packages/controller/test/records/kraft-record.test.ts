import t from 'tap'
import { fromKRaft, toKRaft } from '../../src/index.ts'

t.test('the values that mean no change in KRaft change nothing', async (t) => {
  const partition = { topicId: 'a', partitionId: 0 }
  const data = { ...partition, isr: null, leader: -2, leaderRecoveryState: -1, addingReplicas: [] }
  t.strictSame(fromKRaft({ type: 'PartitionChangeRecord', data }, 0), {
    type: 'PartitionChange',
    data: { ...partition, addingReplicas: [] },
  })
  const broker = { brokerId: 0, brokerEpoch: 0 }
  const change = { ...broker, fenced: -1, inControlledShutdown: 0, logDirs: [] }
  t.strictSame(fromKRaft({ type: 'BrokerRegistrationChangeRecord', data: change }, 0), {
    type: 'BrokerRegistrationChange',
    data: { ...broker, fenced: false },
  })
})

t.test('only a record that changes nothing is passed over', async (t) => {
  t.equal(fromKRaft({ type: 'NoOpRecord', data: {} }, 0), undefined)
  t.throws(() => fromKRaft({ type: 'AbortTransactionRecord', data: {} }, 0), /AbortTransactionRecord/)
})

t.test('what only our controllers note has no record in KRaft', async (t) => {
  t.equal(toKRaft({ type: 'silences', delete: 1 }), undefined)
})

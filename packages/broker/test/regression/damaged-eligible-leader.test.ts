// Found by `pnpm sim --records`: a replica left the ISR before its repair had ended, became eligible, and then began another copy.
import { OfflineDirectory } from '@quorate/controller'
import t from 'tap'
import { openCluster } from '../support/open-cluster.ts'

t.test('a replica that is marked as damaged does not become an eligible leader', async (t) => {
  const { cluster, clock } = await openCluster(t)
  const { execute } = cluster.store
  for (const id of [1, 2]) await cluster.join(id)
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]
  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  await clock.settle(execute.createTopics({ topics: [{ name: 'orders', assignments, configs }] }))
  const { topicId } = cluster.partition('orders')
  const from = (brokerId: number) => ({
    brokerId,
    brokerEpoch: cluster.store.image.brokers.get(brokerId)!.brokerEpoch,
  })
  const directories = [
    { id: OfflineDirectory.damaged, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] },
  ]
  await clock.settle(execute.assignReplicasToDirectories({ ...from(2), directories }))
  const { leaderEpoch, partitionEpoch } = cluster.partition('orders')
  const partitions = [
    { partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs: [from(1), from(2)] },
  ]
  await clock.settle(execute.alterPartition({ ...from(1), topics: [{ topicId, partitions }] }))
  t.same(cluster.partition('orders').isr, [1, 2])
  await cluster.beat(2, { wantFence: true })
  t.same(cluster.partition('orders').eligibleLeaderReplicas, [])
})

import t from 'tap'
import { OfflineDirectory } from '../../src/index.ts'
import { TestCluster } from '../plane/cluster.ts'

t.test('an eligible replica that returns from a full disk is elected by its first assignment', async (t) => {
  const cluster = new TestCluster({ brokers: [1, 2] })
  const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: '2' }]
  cluster.run('incrementalAlterConfigs', { resources: [{ resourceType: 4, resourceName: '', configs }] })
  cluster.create('a', [[1, 2]])
  const { topicId } = cluster.partition('a')
  const { brokerEpoch, logDirs } = cluster.image.brokers.get(2)!
  const assign = (id: string) =>
    cluster.run('assignReplicasToDirectories', {
      brokerId: 2,
      brokerEpoch,
      directories: [{ id, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] }],
    })
  assign(OfflineDirectory.diskFull)
  cluster.beat(1, { wantFence: true })
  t.match(cluster.partition('a'), { leader: -1, eligibleLeaderReplicas: [1, 2] })
  assign(logDirs[0]!)
  t.match(cluster.partition('a'), { leader: 2, isr: [2] })
})

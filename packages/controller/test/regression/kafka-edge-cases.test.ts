import t from 'tap'
import { ConfigResource } from '../../src/state/configs.ts'
import { describeConfigs } from '../../src/operations/configs/describe-configs.ts'
import { ConfigOperation } from '../../src/operations/configs/incremental-alter-configs.ts'
import { TestCluster } from '../plane/cluster.ts'

t.test('a replica in the "migrating" directory stays in the ISR and can lead', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1]])
  const id = 'AAAAAAAAAAAAAAAAAAAAAA'
  const topics = [{ topicId: cluster.partition('a').topicId, partitions: [{ partitionIndex: 0 }] }]
  const { brokerEpoch } = cluster.image.brokers.get(1)!
  cluster.run('assignReplicasToDirectories', { brokerId: 1, brokerEpoch, directories: [{ id, topics }] })
  t.match(cluster.partition('a'), { leader: 1, isr: [1], directories: [id] })
})

t.test('during a reassignment, the replication factor is that of the target', async (t) => {
  const cluster = new TestCluster({ brokers: [1, 2, 3, 4] })
  cluster.create('a', [[1, 2]])
  cluster.reassign('a', 0, [1, 2, 3])
  const errorOf = (replicas: number[]): string | undefined => {
    const topics = [{ name: 'a', partitions: [{ partitionIndex: 0, replicas }] }]
    const answer = cluster.run('alterPartitionReassignments', { topics, allowReplicationFactorChange: false })
    return (answer as { topics: { partitions: { error?: string }[] }[] }).topics[0]!.partitions[0]!.error
  }
  t.equal(errorOf([1, 2]), 'INVALID_REPLICATION_FACTOR')
  t.equal(errorOf([1, 2, 4]), undefined)
})

t.test('an empty list of config keys describes all configs', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1]])
  const topic = { resourceType: ConfigResource.topic, resourceName: 'a' }
  t.same(describeConfigs(cluster.image, topic, []), describeConfigs(cluster.image, topic))
})

t.test('the resource type is checked before anything else', async (t) => {
  const cluster = new TestCluster()
  const configs = [{ name: 'x', value: 'y', configOperation: ConfigOperation.append }]
  for (const [resourceType, error] of [
    [77, 'UNSUPPORTED_VERSION'],
    [ConfigResource.brokerLogger, 'INVALID_REQUEST'],
  ] as const) {
    const resource = { resourceType, resourceName: '1', configs }
    for (const resources of [[resource], [resource, resource]]) {
      t.match(cluster.run('incrementalAlterConfigs', { resources }), [{ error }])
    }
  }
})

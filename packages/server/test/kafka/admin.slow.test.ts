// Virtual time.
import { KafkaCode } from '@quorate/kafka-protocol'
import * as api from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { batchOf, errorsOf, fetchValues, produce } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const kafka = await startKafka({ brokers: 2, settings: { autoCreateTopics: false } })
t.teardown(() => kafka.close())
const one = await wireClient(kafka.bootstrapServers[0]!)
const two = await wireClient(kafka.bootstrapServers[1]!)

/** Creates a topic whose partitions are on broker 1. */
async function create(name: string, partitions = 1) {
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [1],
  }))
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments }]
  return (await one.request(api.CreateTopics, { topics })).topics[0]!
}

t.test('a change made through one broker is visible on another at once', async (t) => {
  const describe = async () => (await two.request(api.Metadata, { topics: [{ name: 'life' }] })).topics[0]!
  t.equal(
    (await describe()).errorCode,
    KafkaCode.UNKNOWN_TOPIC_OR_PARTITION,
    'topics are not created automatically',
  )
  const { topicId, numPartitions } = await create('life')
  t.has(await describe(), { topicId, partitions: { length: numPartitions } })
  await one.request(api.CreatePartitions, { topics: [{ name: 'life', count: 3, assignments: null }] })
  t.equal((await describe()).partitions.length, 3)
  t.has((await two.request(api.Metadata, { topics: [{ name: null, topicId }] })).topics, [{ name: 'life' }])
  const { responses } = await one.request(api.DeleteTopics, { topics: [{ topicId }, { name: 'absent' }] })
  t.same(errorsOf(responses), ['NONE', 'UNKNOWN_TOPIC_OR_PARTITION'])
  t.equal((await describe()).errorCode, KafkaCode.UNKNOWN_TOPIC_OR_PARTITION)
})

t.test('DescribeTopicPartitions pages through partitions', async (t) => {
  await create('page-a', 3)
  await create('page-b', 1)
  const pages: string[] = []
  const topics = [{ name: 'page-b' }, { name: 'page-a' }]
  let cursor: { topicName: string; partitionIndex: number } | null = null
  do {
    const page = await two.request(api.DescribeTopicPartitions, { topics, cursor, responsePartitionLimit: 2 })
    pages.push(
      page.topics
        .flatMap(({ name, partitions }) => partitions.map((each) => `${name}/${each.partitionIndex}`))
        .join(),
    )
    cursor = page.nextCursor as typeof cursor
  } while (cursor !== null)
  t.same(pages, ['page-a/0,page-a/1', 'page-a/2,page-b/0'])
})

t.test('configs are altered resource by resource', async (t) => {
  await create('tuned')
  const resource = { resourceType: 2, resourceName: 'tuned' }
  const own = async () => {
    const { results } = await two.request(api.DescribeConfigs, {
      resources: [{ ...resource, configurationKeys: null }],
    })
    return results[0]!.configs
      .filter(({ configSource }) => configSource === 1)
      .map(({ name, value }) => `${name}=${value}`)
  }
  const configs = [{ name: 'retention.ms', value: '5' }]
  const resources = [
    { ...resource, resourceName: 'absent', configs },
    { ...resource, configs },
  ]
  const { responses } = await one.request(api.IncrementalAlterConfigs, { resources })
  t.same(errorsOf(responses), ['UNKNOWN_TOPIC_OR_PARTITION', 'NONE'])
  t.same(await own(), ['retention.ms=5'])
  await one.request(api.AlterConfigs, {
    resources: [{ ...resource, configs: [{ name: 'retention.bytes', value: '9' }] }],
  })
  t.same(await own(), ['retention.bytes=9'])
})

t.test('a broker describes the settings that it was started with', async (t) => {
  const resources = ['1', '2'].map((resourceName) => ({
    resourceType: 4,
    resourceName,
    configurationKeys: ['auto.create.topics.enable', 'listeners', 'node.id', 'num.partitions'],
  }))
  const { results } = await one.request(api.DescribeConfigs, { resources })
  t.same(errorsOf(results), ['NONE', 'INVALID_REQUEST'])
  t.same(results[0]!.configs.map(({ name, value, readOnly }) => `${name}=${value} ${readOnly}`).toSorted(), [
    'auto.create.topics.enable=false true',
    `listeners=CLIENT://${kafka.bootstrapServers[0]} true`,
    'node.id=1 true',
    'num.partitions=1 false',
  ])
})

t.test('ACLs, quotas and SCRAM credentials can be created, described and deleted', async (t) => {
  const acl = {
    resourceType: 2,
    resourceName: 't',
    principal: 'User:a',
    host: '*',
    operation: 3,
    permissionType: 3,
  }
  const created = await one.request(api.CreateAcls, { creations: [acl, { ...acl, principal: 'a' }] })
  t.same(errorsOf(created.results), ['NONE', 'INVALID_REQUEST'])
  const any = {
    resourceTypeFilter: 1,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  }
  t.has((await two.request(api.DescribeAcls, any)).resources, [
    { resourceName: 't', acls: [{ principal: 'User:a' }] },
  ])
  t.has((await two.request(api.DeleteAcls, { filters: [any] })).filterResults, [{ matchingAcls: [acl] }])

  const entity = [{ entityType: 'user', entityName: 'a' }]
  const quotas = async () => (await two.request(api.DescribeClientQuotas, {})).entries
  await one.request(api.AlterClientQuotas, {
    entries: [{ entity, ops: [{ key: 'producer_byte_rate', value: 5 }] }],
  })
  t.same(await quotas(), [{ entity, values: [{ key: 'producer_byte_rate', value: 5 }] }])
  await one.request(api.AlterClientQuotas, {
    entries: [{ entity, ops: [{ key: 'producer_byte_rate', value: NaN, remove: true }] }],
  })
  t.same(await quotas(), [])

  const upsertions = [
    { name: 'a', mechanism: 1, iterations: 4_096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) },
  ]
  t.same(errorsOf((await one.request(api.AlterUserScramCredentials, { upsertions })).results), ['NONE'])
  const { results } = await two.request(api.DescribeUserScramCredentials, { users: null })
  t.has(results, [{ user: 'a', credentialInfos: [{ mechanism: 1, iterations: 4_096 }] }])
})

t.test('a reassignment moves the records, and DeleteRecords and DescribeLogDirs see them', async (t) => {
  await create('moved')
  await until(async () => (await produce(one, 'moved', batchOf(['a']))).error === 'NONE')
  await produce(one, 'moved', batchOf(['b']))
  // Metadata waits until broker 2 knows the topic.
  await two.request(api.Metadata, { topics: [{ name: 'moved' }] })
  t.equal((await produce(two, 'moved', batchOf(['c']))).error, 'NOT_LEADER_OR_FOLLOWER')
  const topics = [{ name: 'moved', partitions: [{ partitionIndex: 0, replicas: [2, 1] }] }]
  t.same(
    errorsOf((await two.request(api.AlterPartitionReassignments, { topics })).responses[0]!.partitions),
    ['NONE'],
  )
  await until(async () => (await two.request(api.ListPartitionReassignments, {})).topics.length === 0)
  const elected = await one.request(api.ElectLeaders, {
    topicPartitions: [{ topic: 'moved', partitions: [0] }],
  })
  t.same(errorsOf(elected.replicaElectionResults[0]!.partitionResult), ['NONE'])
  await until(async () => (await fetchValues(two, 'moved')).values.length === 2)

  const partitions = [{ partition: 0, leaderEpoch: 0 }]
  const epochs = await two.request(api.OffsetForLeaderEpoch, { topics: [{ topic: 'moved', partitions }] })
  t.has(epochs.topics[0]!.partitions, [{ errorCode: 0, leaderEpoch: 0, endOffset: 2 }])
  const deletion = {
    topics: [{ name: 'moved', partitions: [{ partitionIndex: 0, offset: 1 }] }],
    timeoutMs: 10_000,
  }
  t.has((await two.request(api.DeleteRecords, deletion)).topics[0]!.partitions, [
    { lowWatermark: 1, errorCode: 0 },
  ])
  t.equal((await fetchValues(two, 'moved', 0)).error, 'OFFSET_OUT_OF_RANGE')
  const { results } = await two.request(api.DescribeLogDirs, { topics: null })
  t.ok(results[0]!.topics.find(({ name }) => name === 'moved')!.partitions[0]!.partitionSize > 0)
})

t.test('the quorum and the cluster are described, and invalid changes to them are refused', async (t) => {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const quorum = (await one.request(api.DescribeQuorum, { topics })).topics[0]!.partitions[0]!
  t.has(quorum, {
    leaderId: 0,
    currentVoters: [{ replicaId: 0 }],
    observers: [{ replicaId: 1 }, { replicaId: 2 }],
  })
  t.has(await one.request(api.DescribeCluster, {}), {
    clusterId: kafka.clusterId,
    brokers: [{ brokerId: 1 }, { brokerId: 2 }],
  })
  const voter = { clusterId: null, voterId: 0, voterDirectoryId: quorum.currentVoters[0]!.replicaDirectoryId }
  const results = [
    await one.request(api.AddRaftVoter, voter),
    await one.request(api.AddRaftVoter, { ...voter, clusterId: 'other' }),
    await one.request(api.RemoveRaftVoter, { ...voter, voterId: 1 }),
    await one.request(api.RemoveRaftVoter, voter),
    await one.request(api.UnregisterBroker, { brokerId: 9 }),
    await one.request(api.UpdateFeatures, {
      featureUpdates: [{ feature: 'metadata.version', maxVersionLevel: 999 }],
    }),
  ]
  t.same(errorsOf(results), [
    'DUPLICATE_VOTER',
    'INCONSISTENT_CLUSTER_ID',
    'VOTER_NOT_FOUND',
    'INVALID_REQUEST',
    'BROKER_ID_NOT_REGISTERED',
    'INVALID_UPDATE_VERSION',
  ])
})

t.test('an observer becomes a voter, and is removed again', async (t) => {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const quorum = async () => (await two.request(api.DescribeQuorum, { topics })).topics[0]!.partitions[0]!
  const voters = async () => (await quorum()).currentVoters.map(({ replicaId }) => replicaId)
  const { replicaId: voterId, replicaDirectoryId: voterDirectoryId } = (await quorum()).observers[0]!
  const voter = { clusterId: kafka.clusterId, voterId, voterDirectoryId }
  const listeners = [{ name: 'CONTROLLER', host: `node-${voterId}`, port: 1 }]
  t.has(await two.request(api.AddRaftVoter, { ...voter, listeners, timeoutMs: 10_000 }), { errorCode: 0 })
  t.same(await voters(), [0, voterId])
  t.has(await two.request(api.RemoveRaftVoter, voter), { errorCode: 0 })
  t.same(await voters(), [0])
})

t.test('offsets can be listed and deleted, and do not apply to a recreated topic', async (t) => {
  await create('tracked', 2)
  const { coordinators } = await one.request(api.FindCoordinator, { coordinatorKeys: ['g'] })
  const [client, other] = coordinators[0]!.nodeId === 1 ? [one, two] : [two, one]
  const partitions = [0, 1, 2].map((partitionIndex) => ({ partitionIndex, committedOffset: 5 }))
  const commit = { groupId: 'g', topics: [{ name: 'tracked', partitions }] }
  const committed = async () =>
    (await client.request(api.OffsetFetch, { groupId: 'g', topics: null }, 7)).topics.flatMap(
      (topic) => topic.partitions,
    ).length
  await client.request(api.Metadata, { topics: [] })
  t.same(errorsOf((await client.request(api.OffsetCommit, commit)).topics[0]!.partitions), [
    'NONE',
    'NONE',
    'UNKNOWN_TOPIC_OR_PARTITION',
  ])
  t.equal(
    errorsOf((await other.request(api.OffsetCommit, commit)).topics[0]!.partitions)[0],
    'NOT_COORDINATOR',
  )
  t.has((await client.request(api.ListGroups, { statesFilter: ['empty'] })).groups, [
    { groupId: 'g', groupState: 'Empty' },
  ])
  await client.request(api.OffsetDelete, {
    groupId: 'g',
    topics: [{ name: 'tracked', partitions: [{ partitionIndex: 1 }] }],
  })
  t.equal(await committed(), 1)
  await client.request(api.DeleteTopics, { topics: [{ name: 'tracked' }] })
  await create('tracked')
  t.equal(await committed(), 0)
  t.same(errorsOf((await client.request(api.DeleteGroups, { groupsNames: ['g'] })).results), ['NONE'])
  t.has((await client.request(api.DescribeGroups, { groups: ['g'] }, 5)).groups, [
    { errorCode: 0, groupState: 'Dead' },
  ])
  t.equal((await produce(client, '__consumer_offsets', batchOf(['x']))).error, 'INVALID_TOPIC_EXCEPTION')
})

t.test('CreatePartitions does not grow the internal topics', async (t) => {
  const names = ['__consumer_offsets', '__transaction_state']
  for (const [keyType, name] of names.entries()) {
    await one.request(api.FindCoordinator, { keyType, coordinatorKeys: ['key'] })
    await until(
      async () => (await one.request(api.Metadata, { topics: [{ name }] })).topics[0]!.errorCode === 0,
    )
  }
  const topics = names.map((name) => ({ name, count: 100, assignments: null }))
  const { results } = await one.request(api.CreatePartitions, { topics })
  t.same(errorsOf(results), ['INVALID_REQUEST', 'INVALID_REQUEST'])
  for (const { errorMessage } of results) t.match(errorMessage, /cannot grow/)
})

import { compressions, encodeBatch } from '@quorate/kafka-protocol'
import { type Encodable, encodeRequest, type KafkaApi } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'

export const topic = 'fuzz'

/** A valid request in every version. */
function framesOf<Api extends KafkaApi>(table: Api, body: Encodable<Api['request']>): Buffer[] {
  const [min, max] = table.versions
  return Array.from({ length: max - min + 1 }, (_, index) =>
    encodeRequest(table, { version: min + index, correlationId: 1, clientId: 'fuzz' }, body),
  )
}

/** Valid requests for every API, so that a mutation reaches the handlers and not only the decoder. */
export function sampleFrames(topicId: string, producerId = 0): Buffer[] {
  const bytes = Buffer.from('0000000000010004' + Buffer.from(topic).toString('hex') + 'ffffffff', 'hex')
  const record = { key: bytes, value: bytes, timestamp: Date.now(), headers: [{ key: 'h', value: bytes }] }
  const member = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: 'i' }
  const resource = {
    resourceType: 2,
    resourceName: 'other',
    configs: [{ name: 'retention.ms', value: '1000' }],
  }
  const filter = {
    resourceTypeFilter: 2,
    resourceNameFilter: 'a',
    principalFilter: null,
    hostFilter: '*',
    operation: 1,
    permissionType: 1,
  }
  const voter = { clusterId: null, voterId: 7, listeners: [{ name: 'C', host: 'node-7', port: 1 }] }
  const indexes = [{ name: topic, partitionIndexes: [0, 1] }]
  const numbered = [{ topic, partitions: [0, 1] }]
  const at = { partition: 0, partitionIndex: 0 }
  const partitions = <Fields>(fields: Fields) => [
    { name: topic, topic, topicId, partitions: [{ ...at, ...fields }] },
  ]
  const producer = { transactionalId: 'fuzz', producerId, producerEpoch: 0 }
  const inTransaction = encodeBatch([record], { ...producer, baseSequence: 0, isTransactional: true })
  return [
    ...compressions.map((compression, index) => {
      const records = encodeBatch([record, record], {
        compression,
        producerId: index - 1,
        producerEpoch: 0,
        baseSequence: 0,
      })
      return framesOf(api.Produce, {
        acks: -1,
        timeoutMs: 10,
        topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
      })
    }),
    framesOf(api.Produce, {
      ...producer,
      acks: -1,
      timeoutMs: 10,
      topicData: [{ name: topic, partitionData: [{ index: 1, records: inTransaction }] }],
    }),
    framesOf(api.Fetch, {
      isolationLevel: 1,
      maxBytes: 500,
      topics: partitions({ fetchOffset: 0, partitionMaxBytes: 500 }),
    }),
    framesOf(api.ListOffsets, { topics: partitions({ timestamp: record.timestamp }) }),
    framesOf(api.OffsetForLeaderEpoch, { topics: partitions({ leaderEpoch: 0 }) }),
    framesOf(api.DeleteRecords, { topics: partitions({ offset: 0 }) }),
    framesOf(api.DescribeLogDirs, { topics: numbered }),
    framesOf(api.InitProducerId, { transactionalId: null }),
    framesOf(api.InitProducerId, { transactionalId: 'other', transactionTimeoutMs: 100 }),
    framesOf(api.AddPartitionsToTxn, {
      v3AndBelowTransactionalId: producer.transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowTopics: [{ name: topic, partitions: [0, 1] }],
    }),
    framesOf(api.AddOffsetsToTxn, { ...producer, groupId: 'h' }),
    framesOf(api.TxnOffsetCommit, {
      ...producer,
      groupId: 'h',
      topics: partitions({ committedOffset: 1, committedMetadata: 'm' }),
    }),
    // Version 5 bumps the epoch, after which every sample of this producer would be fenced.
    framesOf(api.EndTxn, { ...producer, committed: true }).slice(0, 5),
    framesOf(api.EndTxn, { transactionalId: 'other', producerId: producerId + 1 }).slice(5),
    framesOf(api.WriteTxnMarkers, { markers: [{ ...producer, topics: indexes }] }),
    framesOf(api.DescribeProducers, { topics: indexes }),
    framesOf(api.DescribeTransactions, { transactionalIds: ['fuzz', 'other'] }),
    framesOf(api.ListTransactions, {
      stateFilters: ['Ongoing'],
      producerIdFilters: [producerId],
      transactionalIdPattern: 'f(u|z)+',
    }),
    framesOf(api.ApiVersions, { clientSoftwareName: 'fuzz' }),
    framesOf(api.SaslHandshake, { mechanism: 'PLAIN' }),
    framesOf(api.SaslAuthenticate, { authBytes: bytes }),
    framesOf(api.Metadata, { topics: [{ name: topic }], includeTopicAuthorizedOperations: true }),
    framesOf(api.DescribeCluster, {}),
    framesOf(api.DescribeTopicPartitions, {
      topics: [{ name: topic }],
      cursor: { topicName: topic, partitionIndex: 1 },
    }),
    framesOf(api.FindCoordinator, { key: 'g', coordinatorKeys: ['g', 'h'] }),
    framesOf(api.JoinGroup, {
      ...member,
      memberId: '',
      sessionTimeoutMs: 5,
      rebalanceTimeoutMs: 1,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: bytes }],
    }),
    framesOf(api.SyncGroup, { ...member, assignments: [{ memberId: 'm', assignment: bytes }] }),
    framesOf(api.Heartbeat, member),
    framesOf(api.LeaveGroup, { ...member, members: [{ groupInstanceId: 'i' }] }),
    ...[0, 1, -2].map((memberEpoch) =>
      framesOf(api.ConsumerGroupHeartbeat, {
        groupId: 'c',
        memberId: 'm',
        memberEpoch,
        instanceId: 'i',
        rackId: 'r',
        rebalanceTimeoutMs: 5,
        subscribedTopicNames: [topic],
        subscribedTopicRegex: '(?i)ot[a-h]{1,2}r|x.*',
        serverAssignor: 'range',
        topicPartitions: memberEpoch === 0 ? [] : [{ topicId, partitions: [0, 1] }],
      }),
    ),
    framesOf(api.ConsumerGroupDescribe, { groupIds: ['c', 'g'], includeAuthorizedOperations: true }),
    framesOf(api.OffsetCommit, {
      groupId: 'h',
      topics: partitions({ committedOffset: 1, committedMetadata: 'm' }),
    }),
    framesOf(api.OffsetFetch, { groupId: 'h', topics: indexes, groups: [{ groupId: 'h', topics: null }] }),
    framesOf(api.OffsetDelete, { groupId: 'h', topics: partitions({}) }),
    framesOf(api.DescribeGroups, { groups: ['g', 'h'] }),
    framesOf(api.ListGroups, { statesFilter: ['Empty'] }),
    framesOf(api.DeleteGroups, { groupsNames: ['h'] }),
    framesOf(api.CreateTopics, {
      topics: [{ name: 'other', numPartitions: 1, replicationFactor: 1, configs: resource.configs }],
    }),
    framesOf(api.CreatePartitions, {
      topics: [{ name: 'other', count: 2, assignments: [{ brokerIds: [1] }] }],
    }),
    framesOf(api.DeleteTopics, { topicNames: ['other'], topics: [{ name: 'other' }] }),
    framesOf(api.DescribeConfigs, {
      resources: [{ ...resource, configurationKeys: ['retention.ms'] }],
      includeSynonyms: true,
    }),
    framesOf(api.AlterConfigs, { resources: [resource] }),
    framesOf(api.IncrementalAlterConfigs, { resources: [resource] }),
    framesOf(api.CreateAcls, {
      creations: [
        {
          resourceType: 2,
          resourceName: 'a',
          principal: 'User:a',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    }),
    framesOf(api.DescribeAcls, filter),
    framesOf(api.DeleteAcls, { filters: [filter] }),
    framesOf(api.AlterClientQuotas, {
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'a' }],
          ops: [{ key: 'producer_byte_rate', value: 1e9 }],
        },
      ],
    }),
    framesOf(api.DescribeClientQuotas, { components: [{ entityType: 'user', match: 'a' }] }),
    framesOf(api.AlterUserScramCredentials, {
      upsertions: [{ name: 'a', mechanism: 1, iterations: 4_096, salt: bytes, saltedPassword: bytes }],
    }),
    framesOf(api.DescribeUserScramCredentials, { users: [{ name: 'a' }] }),
    framesOf(api.ElectLeaders, { topicPartitions: numbered }),
    framesOf(api.AlterPartitionReassignments, { topics: partitions({ replicas: [1] }) }),
    framesOf(api.ListPartitionReassignments, { topics: indexes }),
    framesOf(api.DescribeQuorum, { topics: [{ topicName: '__cluster_metadata', partitions: [at] }] }),
    framesOf(api.AddRaftVoter, voter),
    framesOf(api.RemoveRaftVoter, voter),
    framesOf(api.UpdateFeatures, { featureUpdates: [{ feature: 'share.version', maxVersionLevel: 1 }] }),
    // No mutation turns this id into that of the only broker, which would end the run.
    framesOf(api.UnregisterBroker, { brokerId: 0x5555_5555 }),
  ].flat()
}

// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { AclOperation, ResourceType, supportedFeatures } from '@quorate/controller'
import { kafkaCodeName, readBatchHeader, splitBatches } from '@quorate/kafka-protocol'
import * as api from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t from 'tap'
import { MarkerWriter } from '../../../kafka/src/coordinator/marker-writer.ts'
import { startKafka } from '../../src/embedded/index.ts'
import { batchOf, errorsOf, produce, produceRequest, transactionalProducer } from './support/requests.ts'
import { type WireClient, wireClient } from './support/wire-client.ts'

const topics = ['visible', 'late', 'kip890', 'timeout', 'hanging', 'deleted', 'offsets', 'listed']
const settings = { offsetsTopicPartitions: 1, transactionsTopicPartitions: 2 }
const kafka = await startKafka({ topics, settings })
const client = await wireClient(kafka.bootstrapServers[0]!)
t.teardown(() => (client[Symbol.dispose](), kafka.close()))

type Producer = Awaited<ReturnType<typeof transactionalProducer>>
const nameOf = ({ errorCode }: { errorCode: number }) => kafkaCodeName(errorCode)

async function add(producer: Producer, names: string[], version = 3, via = client) {
  const request = {
    v3AndBelowTransactionalId: producer.transactionalId,
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: names.map((name) => ({ name, partitions: [0] })),
  }
  const { resultsByTopicV3AndBelow: results } = await via.request(api.AddPartitionsToTxn, request, version)
  return results.map(({ resultsByPartition }) => kafkaCodeName(resultsByPartition[0]!.partitionErrorCode))
}

async function send(producer: Producer, topic: string, baseSequence = 0, version = 11, via = client) {
  const batch = batchOf(['x'], { ...producer, baseSequence, isTransactional: true })
  const { responses } = await via.request(
    api.Produce,
    { ...produceRequest(topic, batch), ...producer },
    version,
  )
  return nameOf(responses[0]!.partitionResponses[0]!)
}

const end = (producer: Producer, committed: boolean, version = 4) =>
  client.request(api.EndTxn, { ...producer, committed }, version)

/** Waits for the markers. */
const ended = ({ transactionalId }: Producer) =>
  until(async () => {
    const { transactionStates } = await client.request(api.DescribeTransactions, {
      transactionalIds: [transactionalId],
    })
    return transactionStates[0]!.transactionState.startsWith('Complete')
  })

async function read(topic: string, isolationLevel = 1, maxWaitMs = 0, via = client) {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }]
  const request = { isolationLevel, maxWaitMs, minBytes: 1, topics: [{ topic, partitions }] }
  const { records, lastStableOffset, abortedTransactions } = (await via.request(api.Fetch, request, 12))
    .responses[0]!.partitions[0]!
  const batches = splitBatches(records!).map((batch) =>
    readBatchHeader(batch).isControl ? 'marker' : 'data',
  )
  return { batches, lastStableOffset, aborted: abortedTransactions?.map(({ firstOffset }) => firstOffset) }
}

t.test('read_committed stops at an open transaction, and lists the aborted ones', async (t) => {
  const producer = await transactionalProducer(client, 'visible')
  await add(producer, ['visible'])
  t.equal(await send(producer, 'visible'), 'NONE')
  await produce(client, 'visible', batchOf(['plain']))
  t.same(await read('visible'), { batches: [], lastStableOffset: 0, aborted: [] })
  t.same(await read('visible', 0), { batches: ['data', 'data'], lastStableOffset: 0, aborted: undefined })
  for (const isolationLevel of [0, 1]) {
    const wanted = [{ name: 'visible', partitions: [{ partitionIndex: 0, timestamp: -1 }] }]
    const listed = await client.request(api.ListOffsets, { isolationLevel, topics: wanted })
    t.equal(listed.topics[0]!.partitions[0]!.offset, isolationLevel === 0 ? 2 : 0)
  }
  using consumer = await wireClient(kafka.bootstrapServers[0]!)
  const waiting = read('visible', 1, 20_000, consumer)
  await end(producer, false)
  t.same(await waiting, { batches: ['data', 'data', 'marker'], lastStableOffset: 3, aborted: [0] })
})

t.test('a batch outside a transaction is refused, so it cannot hang', async (t) => {
  const producer = await transactionalProducer(client, 'late')
  t.same(
    [await send(producer, 'late', 0, 10), await send(producer, 'late')],
    ['INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE'],
  )
  t.same(await add(producer, ['late', 'missing', '__consumer_offsets']), [
    'OPERATION_NOT_ATTEMPTED',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'TOPIC_AUTHORIZATION_FAILED',
  ])
  await add(producer, ['late'])
  await end(producer, false)
  t.equal(await send(producer, 'late'), 'TRANSACTION_ABORTABLE')
  t.equal(await send({ ...producer, transactionalId: 'visible' }, 'late'), 'INVALID_PRODUCER_ID_MAPPING')
  await transactionalProducer(client, 'late')
  t.same(
    [
      await send(producer, 'late'),
      ...(await add(producer, ['late'], 1)),
      ...(await add(producer, ['late'], 2)),
    ],
    ['INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_EPOCH', 'PRODUCER_FENCED'],
  )
  t.same((await read('late', 0)).batches, ['marker'])
})

t.test(
  'under KIP-890, a batch adds its partition, also while the previous markers are written',
  async (t) => {
    const serve = Reflect.get(MarkerWriter.prototype, 'serve')
    t.capture(
      MarkerWriter.prototype,
      'serve',
      function (this: MarkerWriter, ...args: Parameters<typeof serve>) {
        return delay(100).then(() => serve.apply(this, args))
      },
    )
    const producer = await transactionalProducer(client, 'kip890')
    const first = { ...producer }
    for (let count = 0; count < 20; count++) {
      t.equal(await send(producer, 'kip890', 0, 12), 'NONE')
      producer.producerEpoch = (await end(producer, count % 10 > 0, 5)).producerEpoch
    }
    t.equal(await send(first, 'kip890', 1, 12), 'INVALID_PRODUCER_EPOCH')
    await ended(producer)
    t.has(await read('kip890'), { lastStableOffset: 40, aborted: [0, 20] })
  },
)

t.test('the coordinator aborts a transaction that times out', async (t) => {
  const producer = await transactionalProducer(client, 'timeout', 300)
  await send(producer, 'timeout', 0, 12)
  t.has(await read('timeout', 1, 20_000), { lastStableOffset: 2, aborted: [0] })
  t.equal(nameOf(await end(producer, true)), 'PRODUCER_FENCED')
})

t.test('a transaction ends although one of its topics is deleted', async (t) => {
  const producer = await transactionalProducer(client, 'deleted')
  await add(producer, ['deleted'])
  await client.request(api.DeleteTopics, { topics: [{ name: 'deleted' }] })
  await end(producer, true)
  t.same(await add(producer, ['listed']), ['NONE'])
  await end(producer, false)
})

t.test('offsets are committed with their transaction, also across a restart', async (t) => {
  const producer = await transactionalProducer(client, 'offsets')
  const commit = async (committedOffset: number) => {
    const offsets = [{ name: 'offsets', partitions: [{ partitionIndex: 0, committedOffset }] }]
    const response = await client.request(
      api.TxnOffsetCommit,
      { ...producer, groupId: 'g', topics: offsets },
      4,
    )
    return nameOf(response.topics[0]!.partitions[0]!)
  }
  const committed = async (via: WireClient, requireStable: boolean) => {
    const { groups } = await via.request(api.OffsetFetch, {
      requireStable,
      groups: [{ groupId: 'g', topics: null }],
    })
    const partition = groups[0]!.topics[0]!.partitions[0]!
    return partition.errorCode === 0 ? partition.committedOffset : nameOf(partition)
  }
  for (const [offset, isCommit] of [
    [1, true],
    [2, false],
    [3, undefined],
  ] as const) {
    t.equal(nameOf(await client.request(api.AddOffsetsToTxn, { ...producer, groupId: 'g' })), 'NONE')
    await until(async () => (await commit(offset)) === 'NONE')
    if (isCommit === undefined) break
    await end(producer, isCommit)
    t.equal(await commit(9), 'TRANSACTION_ABORTABLE')
  }
  t.same([await committed(client, false), await committed(client, true)], [1, 'UNSTABLE_OFFSET_COMMIT'])
  await kafka.kill(1)
  await kafka.restart(1)
  Object.assign(client, await wireClient(kafka.bootstrapServers[0]!))
  t.same([await committed(client, false), await committed(client, true)], [1, 'UNSTABLE_OFFSET_COMMIT'])
  await end(producer, true)
  await ended(producer)
  t.equal(await committed(client, true), 3)
})

t.test('an administrator can abort a transaction in a partition, and write no other marker', async (t) => {
  const producer = await transactionalProducer(client, 'hanging')
  await send(producer, 'hanging', 0, 12)
  const wanted = [{ name: 'hanging', partitionIndexes: [0] }]
  const described = await client.request(api.DescribeProducers, { topics: wanted })
  t.has(described.topics[0]!.partitions[0]!.activeProducers, [
    { producerId: producer.producerId, currentTxnStartOffset: 0 },
  ])
  const write = async (fields: object) => {
    const { markers } = await client.request(api.WriteTxnMarkers, {
      markers: [{ ...producer, topics: wanted, ...fields }],
    })
    return nameOf(markers[0]!.topics[0]!.partitions[0]!)
  }
  t.same(
    [await write({ transactionResult: true }), await write({ producerEpoch: 5 })],
    ['INVALID_REQUEST', 'INVALID_PRODUCER_EPOCH'],
  )
  t.same([await write({ coordinatorEpoch: 1_000 }), await write({})], ['NONE', 'NONE'])
  t.same(await read('hanging'), { batches: ['data', 'marker'], lastStableOffset: 2, aborted: [0] })
  await end(producer, false, 5)
  await ended(producer)
})

t.test('transactions are listed by state, producer, age and pattern', async (t) => {
  const producer = await transactionalProducer(client, 'listed')
  await add(producer, ['listed'])
  const list = async (filter: object) => {
    const response = await client.request(api.ListTransactions, filter)
    return response.errorCode === 0
      ? response.transactionStates.map(({ transactionalId }) => transactionalId)
      : nameOf(response)
  }
  for (const filter of [
    { stateFilters: ['Ongoing'] },
    { producerIdFilters: [producer.producerId] },
    { transactionalIdPattern: 'l.s.*' },
  ])
    t.same(await list(filter), ['listed'])
  t.same(await list({ stateFilters: ['Ongoing'], durationFilter: 60_000 }), [])
  t.equal(await list({ transactionalIdPattern: '(' }), 'INVALID_REGULAR_EXPRESSION')
  const { transactionStates } = await client.request(api.DescribeTransactions, {
    transactionalIds: ['listed', 'none'],
  })
  t.same(errorsOf(transactionStates), ['NONE', 'TRANSACTIONAL_ID_NOT_FOUND'])
  t.has(transactionStates[0], { transactionState: 'Ongoing', topics: [{ topic: 'listed', partitions: [0] }] })
})

t.test('bad input is refused, and clients cannot change the state topic', async (t) => {
  const init = async (fields: object) =>
    nameOf(
      await client.request(api.InitProducerId, {
        transactionalId: 'bad',
        transactionTimeoutMs: 1_000,
        ...fields,
      }),
    )
  for (const transactionTimeoutMs of [0, 900_001])
    t.equal(await init({ transactionTimeoutMs }), 'INVALID_TRANSACTION_TIMEOUT')
  for (const fields of [{ transactionalId: '' }, { transactionalId: 'x'.repeat(4_097) }, { producerId: 1 }])
    t.equal(await init(fields), 'INVALID_REQUEST')
  const producer = await transactionalProducer(client, 'bad')
  const control = batchOf(['x'], { ...producer, baseSequence: 0, isTransactional: true, isControl: true })
  const { responses } = await client.request(api.Produce, {
    ...produceRequest('listed', control),
    ...producer,
  })
  t.same(errorsOf(responses[0]!.partitionResponses), ['INVALID_RECORD'])
  const name = '__transaction_state'
  t.equal(await send(producer, name, 0, 12), 'INVALID_TOPIC_EXCEPTION')
  const deleted = await client.request(api.DeleteRecords, {
    topics: [{ name, partitions: [{ offset: -1 }] }],
  })
  t.same(errorsOf(deleted.topics[0]!.partitions), ['INVALID_TOPIC_EXCEPTION'])
  t.same(errorsOf((await client.request(api.CreatePartitions, { topics: [{ name, count: 9 }] })).results), [
    'INVALID_REQUEST',
  ])
  t.has((await client.request(api.Metadata, { topics: [{ name }] })).topics, [{ isInternal: true }])
})

t.test('a transactional id needs an ACL', async (t) => {
  await using secured = await startKafka({
    users: { admin: 'a', app: 'b' },
    superUsers: ['User:admin'],
    topics: ['t'],
    settings,
  })
  const acl = {
    principal: 'User:app',
    host: '*',
    permissionType: 3,
    operation: AclOperation.write,
    resourcePatternType: 4,
  }
  const logIn = async (token: string) => {
    const connection = await wireClient(secured.bootstrapServers[0]!)
    await connection.request(api.SaslHandshake, { mechanism: 'PLAIN' })
    await connection.request(api.SaslAuthenticate, { authBytes: Buffer.from(token) })
    return connection
  }
  using admin = await logIn('\0admin\0a')
  using app = await logIn('\0app\0b')
  const creations = [
    { ...acl, resourceType: ResourceType.transactionalId, resourceName: 'app-' },
    { ...acl, resourceType: ResourceType.topic, resourceName: 't' },
  ]
  await admin.request(api.CreateAcls, { creations })
  const [own, other] = [
    await transactionalProducer(app, 'app-1'),
    await transactionalProducer(admin, 'other'),
  ]
  t.same(
    [await send(own, 't', 0, 12, app), await send(other, 't', 0, 12, app)],
    ['NONE', 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'],
  )
  t.same(await add(own, ['t', 'secret'], 3, app), ['OPERATION_NOT_ATTEMPTED', 'TOPIC_AUTHORIZATION_FAILED'])
  const { transactionStates } = await app.request(api.ListTransactions, {})
  t.same(
    transactionStates.map(({ transactionalId }) => transactionalId),
    ['app-1'],
  )
})

t.test('transactions wait for every broker to have the code, and then keep older brokers out', async (t) => {
  await using mixed = await startKafka({ settings })
  using connection = await wireClient(mixed.bootstrapServers[0]!)
  const registerOlder = () =>
    mixed.store.execute.registerBroker({
      brokerId: 9,
      clusterId: mixed.clusterId,
      incarnationId: 'A'.repeat(22),
      listeners: [],
      logDirs: ['B'.repeat(21) + 'A'],
      features: supportedFeatures.filter(({ name }) => name !== 'coordinator.version'),
    })
  const isOffered = async () => {
    await connection.request(api.Metadata, {})
    const { finalizedFeatures } = await connection.request(api.ApiVersions, {
      clientSoftwareName: 'a',
      clientSoftwareVersion: '1',
    })
    return finalizedFeatures.filter(({ name }) => /^(group|transaction)\.version$/.test(name)).length
  }
  await registerOlder()
  const { coordinators } = await connection.request(api.FindCoordinator, {
    keyType: 1,
    coordinatorKeys: ['tx'],
  })
  t.same([errorsOf(coordinators), await isOffered()], [['UNSUPPORTED_VERSION'], 0])
  t.match(coordinators[0]!.errorMessage, /^broker 9 runs a release without transactions/)
  await mixed.store.execute.unregisterBroker({ brokerId: 9 })
  t.equal(await isOffered(), 2)
  await transactionalProducer(connection, 'tx')
  await t.rejects(registerOlder(), { code: 'UNSUPPORTED_VERSION' })
  const featureUpdates = [{ feature: 'coordinator.version', maxVersionLevel: 0, upgradeType: 3 }]
  await t.rejects(mixed.store.execute.updateFeatures({ featureUpdates }), { code: 'INVALID_UPDATE_VERSION' })
})

t.test('an invalid regular expression beside listed topics is refused at once', async (t) => {
  const join = { groupId: 'mixed', memberId: 'm', rebalanceTimeoutMs: 1, topicPartitions: [] }
  const request = { ...join, subscribedTopicNames: ['listed'], subscribedTopicRegex: '(' }
  t.equal(nameOf(await client.request(api.ConsumerGroupHeartbeat, request)), 'INVALID_REGULAR_EXPRESSION')
})

t.test('disabling group.version refuses KIP-848 members', async (t) => {
  const featureUpdates = [{ feature: 'group.version', maxVersionLevel: 0, upgradeType: 2 }]
  await client.request(api.UpdateFeatures, { featureUpdates })
  await client.request(api.Metadata, {})
  const join = {
    groupId: 'new',
    memberId: 'm',
    rebalanceTimeoutMs: 1,
    subscribedTopicNames: [],
    topicPartitions: [],
  }
  t.match(await client.request(api.ConsumerGroupHeartbeat, join), { errorMessage: /^group.version is 0/ })
})

import { afterOthers } from '@quorate/base/internal'
import { type Controller, OfflineDirectory, type Partition } from '@quorate/controller'
import { topicNamed, topicNameFault } from '@quorate/controller/internal'
import { KafkaCode } from '@quorate/kafka-protocol'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { zeroUuid } from '@quorate/kafka-protocol/internal'
import { DescribeCluster, DescribeTopicPartitions, Metadata } from '@quorate/kafka-protocol/messages'
import type { Image } from '@quorate/store'
import { type BrokerAddress, brokersOn, liveBrokersOn } from '../cluster/end-points.ts'
import { isInternal } from '../cluster/internal-topics.ts'
import { codeOf, type Failure, failure, isFailure, statusOf } from '../failure.ts'
import { type Call, serve, type Services } from './handler.ts'

interface Topic {
  readonly name: string
  readonly topicId: string
}

/** A requested topic, or the reason why it cannot be described. */
type Lookup = Topic | (Failure & { readonly name: string | null; readonly topicId?: string })

/** Partitions that are described before other work gets a turn. */
const partitionsPerTurn = 5_000
/** The heap for a topic or a partition while the response is built. */
const entryBytes = 384
/** Topics that one request creates. The client asks again for the rest. */
const maxCreatedTopics = 100
const maxPartitionsPerPage = 2_000

const unknownTopic = failure('UNKNOWN_TOPIC_OR_PARTITION', 'the topic does not exist')
const notCreatedYet = failure('LEADER_NOT_AVAILABLE', 'the topic is being created')

export const metadata = serve(Metadata, async (request, call, services) => {
  const { access, version } = call
  const { controller, store, broker } = services
  const before = await controller.currentImage()
  const wantsAll = request.topics === null || (version === 0 && request.topics.length === 0)
  const lookups: readonly Lookup[] = wantsAll
    ? Array.from(before.topics).filter(({ name }) => access.allows('describe', 'topic', name))
    : await lookUpAll(request, call, services)
  const image = wantsAll ? before : store.image
  const entries = lookups.reduce(
    (sum, topic) => sum + 1 + (isFailure(topic) ? 0 : image.partitions.rows.count(topic.topicId)),
    0,
  )
  await call.memory.reserve(call.memory.budget.responses, entries * entryBytes)
  const live = liveBrokersOn(image, call.listener)
  const topics = []
  let described = 0
  for (const topic of lookups) {
    if (isFailure(topic)) {
      topics.push({ name: topic.name, topicId: topic.topicId, errorCode: codeOf(topic) })
      continue
    }
    const partitions = Array.from(image.partitions.rows.of(topic.topicId), (partition) =>
      describePartition(partition, live),
    )
    const topicAuthorizedOperations = access.operationMask(
      request.includeTopicAuthorizedOperations,
      'topic',
      topic.name,
    )
    topics.push({ ...topic, isInternal: isInternal(topic.name), partitions, topicAuthorizedOperations })
    described += partitions.length
    if (described < partitionsPerTurn) continue
    described = 0
    await afterOthers()
  }
  return {
    brokers: [...live.values()],
    clusterId: image.clusterId,
    // Every broker forwards admin requests, and this one is known to be reachable.
    controllerId: broker.id,
    topics,
    clusterAuthorizedOperations: clusterOperations(request.includeClusterAuthorizedOperations, call),
  }
})

function lookUpAll(
  { topics, allowAutoTopicCreation }: KafkaRequest<typeof Metadata>,
  call: Call,
  { store, settings, topicCreator }: Services,
): Promise<Lookup[]> {
  const { access } = call
  let created = 0
  const create = async (name: string): Promise<Lookup> => {
    const denied = access.allows('create', 'cluster') ? undefined : access.denial('create', 'topic', name)
    if (denied !== undefined) return { name, ...denied }
    const failed = ++created > maxCreatedTopics ? notCreatedYet : await topicCreator.create(name, call)
    const isFinal = failed !== undefined && failed.error !== 'REQUEST_TIMED_OUT'
    return topicNamed(store.image, name) ?? { name, ...(isFinal ? failed : notCreatedYet) }
  }
  const lookUp = async ({ name, topicId }: { name: string | null; topicId: string }): Promise<Lookup> => {
    if (name === null || (name === '' && topicId !== zeroUuid)) return byId(store.image, topicId, call)
    const topic = byName(store.image, name, call)
    const isMissing = isFailure(topic) && topic.error === unknownTopic.error
    return isMissing && allowAutoTopicCreation && settings.autoCreateTopics ? create(name) : topic
  }
  const distinct = new Map(topics?.map((topic) => [topic.name || `/${topic.topicId}`, topic]))
  return Promise.all(Array.from(distinct.values(), lookUp))
}

function byName(image: Image<Controller>, name: string, { access }: Call): Lookup {
  const denied = access.denial('describe', 'topic', name)
  if (denied !== undefined) return { name, ...denied }
  const topic = topicNamed(image, name)
  if (topic !== undefined) return topic
  const fault = topicNameFault(name)
  return { name, ...(fault === undefined ? unknownTopic : failure('INVALID_TOPIC_EXCEPTION', fault)) }
}

function byId(image: Image<Controller>, topicId: string, { access }: Call): Lookup {
  const topic = image.topics.get(topicId)
  if (topic === undefined)
    return { name: null, topicId, ...failure('UNKNOWN_TOPIC_ID', 'the topic does not exist') }
  const denied = access.denial('describe', 'topic', topic.name)
  return denied === undefined ? topic : { name: null, topicId, ...denied }
}

const offlineDirectories: ReadonlySet<string | undefined> = new Set(Object.values(OfflineDirectory))

function describePartition(partition: Partition, live: ReadonlyMap<number, BrokerAddress>) {
  const hasLeader = live.has(partition.leader)
  return {
    errorCode: hasLeader ? KafkaCode.NONE : KafkaCode.LEADER_NOT_AVAILABLE,
    partitionIndex: partition.partitionId,
    leaderId: hasLeader ? partition.leader : -1,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: partition.replicas,
    isrNodes: partition.isr,
    offlineReplicas: partition.replicas.filter(
      (id, index) => !live.has(id) || offlineDirectories.has(partition.directories[index]),
    ),
    eligibleLeaderReplicas: partition.eligibleLeaderReplicas,
    lastKnownElr: partition.lastKnownElr,
  }
}

function clusterOperations(isRequested: boolean, { access }: Call): number {
  return isRequested && !access.allows('describe', 'cluster')
    ? 0
    : access.operationMask(isRequested, 'cluster')
}

export const describeTopicPartitions = serve(DescribeTopicPartitions, async (request, call, services) => {
  const image = await services.controller.currentImage()
  const { cursor } = request
  const names =
    request.topics.length > 0
      ? [...new Set(request.topics.map(({ name }) => name))]
      : Array.from(image.topics, ({ name }) => name).filter((name) =>
          call.access.allows('describe', 'topic', name),
        )
  const live = liveBrokersOn(image, call.listener)
  let room = Math.max(1, Math.min(request.responsePartitionLimit, maxPartitionsPerPage))
  const topics = []
  for (const name of names.filter((each) => each >= (cursor?.topicName ?? '')).toSorted()) {
    if (room === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } }
    const topic = byName(image, name, call)
    if (isFailure(topic)) {
      topics.push({ name, errorCode: codeOf(topic) })
      continue
    }
    const count = image.partitions.rows.count(topic.topicId)
    const first = name === cursor?.topicName ? Math.min(Math.max(0, cursor.partitionIndex), count) : 0
    const end = Math.min(count, first + room)
    const partitions = Array.from({ length: end - first }, (_, index) => ({
      ...describePartition(image.partitions.get([topic.topicId, first + index])!, live),
      // This API reports a missing leader by its id alone.
      errorCode: KafkaCode.NONE,
    }))
    const topicAuthorizedOperations = call.access.operationMask(true, 'topic', name)
    topics.push({ ...topic, isInternal: isInternal(name), partitions, topicAuthorizedOperations })
    if (end < count) return { topics, nextCursor: { topicName: name, partitionIndex: end } }
    room -= partitions.length
  }
  return { topics }
})

const brokerEndpoints = 1

export const describeCluster = serve(DescribeCluster, async (request, call, { controller, broker }) => {
  if (request.endpointType !== brokerEndpoints)
    return statusOf(failure('MISMATCHED_ENDPOINT_TYPE', 'this is a broker; connect with bootstrap.servers'))
  const image = await controller.currentImage()
  return {
    clusterId: image.clusterId,
    controllerId: broker.id,
    brokers: brokersOn(image, call.listener)
      .filter(({ isFenced }) => request.includeFencedBrokers || !isFenced)
      .map(({ nodeId: brokerId, host, port, rack, isFenced }) => ({ brokerId, host, port, rack, isFenced })),
    clusterAuthorizedOperations: clusterOperations(request.includeClusterAuthorizedOperations, call),
  }
})

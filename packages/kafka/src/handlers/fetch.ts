import type { Fetched, FetchPartition } from '@quorate/broker'
import type { ListenerFetch } from '@quorate/broker/internal'
import { Fetch } from '@quorate/kafka-protocol/messages'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import {
  type FetchRequest,
  type FetchSession,
  firstVersionWithTopicIds,
  readCommitted,
  type TopicKey,
} from '../fetch-sessions/fetch-session.ts'
import { partitionCountOf } from '../fetch-sessions/fetch-sessions.ts'
import { type Listed, SessionFeed } from '../fetch-sessions/session-feed.ts'
import { PartitionTurns } from '../security/partition-turns.ts'
import { forVersion, responsesOf, sizeOf } from './fetch-response.ts'
import { type Call, serve, type Services } from './handler.ts'
import { groupRepeats } from './repeats.ts'
import { topicIdFor } from './topic-lookup.ts'

type Topic = FetchRequest['topics'][number]
type Limits = Omit<ListenerFetch, 'feed' | 'partitions'>

/** What orders the partitions of a fetch. Without either, its request does. */
interface Order {
  readonly session?: FetchSession | undefined
  readonly turns?: PartitionTurns
}

/** Slows a throttled client that asks for no wait, and ignores its throttle time. */
const shortestHoldMs = 500
const noRecords: Limits = { maxBytes: 0, isThrottled: true }

export const fetch = serve(Fetch, async (request, call, services) => {
  const { fetchSessions, consumerTurns, quotas, traffic, clock } = services
  const continued = fetchSessions.apply(request, call)
  if (isFailure(continued)) return { errorCode: codeOf(continued) }
  if ((continued?.size ?? partitionCountOf(request)) === 0) return {}

  let { maxWaitMs } = request
  if (consumerTurns.join(call)) {
    const beganMs = clock.now()
    const signal = call.memory.waitSignal(call.signal)
    const throttleTimeMs = await consumerTurns.wait(call, Math.max(shortestHoldMs, maxWaitMs), signal)
    if (throttleTimeMs > 0) {
      if (continued !== undefined) {
        const responses =
          call.hasInjectedError === true
            ? responsesOf(await readDue(continued, noRecords, call, services))
            : []
        return { sessionId: continued.id, responses, throttleTimeMs }
      }
      call.connection.partitionTurns ??= new PartitionTurns(services.random)
      call.connection.partitionTurns.throttle(request)
      // Some clients take a full response that omits their partitions for an error.
      const listed = await readAll(request, noRecords, call, services)
      return { responses: responsesOf(listed), throttleTimeMs }
    }
    maxWaitMs -= clock.now() - beganMs
  }

  try {
    const { session, turns }: Order = continued ? { session: continued } : orderFor(request, call, services)
    const limits = limitsOf(request, maxWaitMs, call, services)
    const listed = await (session
      ? readDue(session, limits, call, services)
      : readAll(request, limits, call, services, turns))
    const bytes = sizeOf(listed)
    traffic.bytesOut += bytes
    const throttleTimeMs = quotas.charge('consumer_byte_rate', call, bytes)
    return { sessionId: session?.id ?? 0, responses: responsesOf(listed), throttleTimeMs }
  } finally {
    consumerTurns.leave(call.connection)
  }
})

/** Admits a full request, and opens the session that it asks for. */
function orderFor(request: FetchRequest, call: Call, { fetchSessions }: Services): Order {
  const turns = call.connection.partitionTurns
  if (turns?.admit(request) !== true) return { session: fetchSessions.open(request, call) }
  const session = turns.hasOpenedSession ? undefined : fetchSessions.open(request, call)
  turns.hasOpenedSession ||= session !== undefined
  return session ? { session } : { turns }
}

function limitsOf(request: FetchRequest, maxWaitMs: number, call: Call, { consumerTurns }: Services): Limits {
  const { memory } = call
  const maxBytes = Math.min(request.maxBytes, consumerTurns.maxBytes(call))
  return {
    maxBytes: Math.max(0, maxBytes),
    minBytes: Math.max(0, Math.min(request.minBytes, maxBytes)),
    maxWaitMs: Math.max(0, maxWaitMs),
    upTo: request.isolationLevel === readCommitted ? 'last-stable-offset' : 'high-watermark',
    signal: memory.waitSignal(call.signal),
    onLease: (lease) => memory.keep(memory.budget.responses, lease),
    // A long poll must not hold up the other consumers of its quota.
    onWait: () => consumerTurns.leave(call.connection),
  }
}

async function readDue(
  session: FetchSession,
  limits: Limits,
  call: Call,
  services: Services,
): Promise<Listed> {
  const feed = new SessionFeed(session, (topic) => resolve(topic, call, services))
  return feed.finish(await read({ ...limits, partitions: [], feed }, call, services))
}

async function readAll(
  request: FetchRequest,
  limits: Limits,
  call: Call,
  services: Services,
  turns?: PartitionTurns,
): Promise<Listed> {
  const topics = distinctTopics(request.topics)
  const topicIds = topics.map((topic) => resolve(topic, call, services))
  const partitions = topics.flatMap((topic, index) => partitionsOf(topic, topicIds[index]!))
  const all = { ...limits, partitions, ...(topicIds.some(isFailure) && { maxWaitMs: 0 }) }
  const results = await (turns
    ? turns.read(all, (ordered) => read(ordered, call, services))
    : read(all, call, services))
  let next = 0
  return new Map(
    topics.map((topic, index) => {
      const topicId = topicIds[index]
      const listed = topic.partitions.map(({ partition }) => ({
        partitionId: partition,
        result: isFailure(topicId) ? topicId : results[next++]!,
      }))
      return [topic, listed]
    }),
  )
}

async function read(
  request: ListenerFetch,
  { version }: Call,
  { replicas }: Services,
): Promise<(Failure | Fetched)[]> {
  return (await replicas.fetch(request)).map((result) => forVersion(result, version))
}

/** The last position of a repeated partition counts. */
function distinctTopics(topics: readonly Topic[]): Topic[] {
  return groupRepeats(
    topics,
    ({ topic, topicId }) => topic || topicId,
    ({ partitions }) => partitions,
    ({ partition }) => partition,
  ).map(({ topic, partitions }) => ({
    topic: topic.topic,
    topicId: topic.topicId,
    partitions: partitions.map((same) => same.at(-1)!),
  }))
}

function resolve({ topic, topicId }: TopicKey, call: Call, services: Services): string | Failure {
  if (call.version < firstVersionWithTopicIds) return topicIdFor('read', topic, call, services)
  const name = services.store.image.topics.get(topicId)?.name
  if (name === undefined) return failure('UNKNOWN_TOPIC_ID', `topic ${topicId} does not exist`)
  return call.access.denial('read', 'topic', name) ?? topicId
}

function partitionsOf({ partitions }: Topic, topicId: string | Failure): FetchPartition[] {
  if (isFailure(topicId)) return []
  return partitions.map(({ partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes }) => ({
    topicId,
    partitionId: partition,
    currentLeaderEpoch,
    fetchOffset,
    maxBytes: Math.max(0, partitionMaxBytes),
  }))
}

import type { Fetched, FetchPartition } from '@quorate/broker'
import { KafkaCode } from '@quorate/kafka-protocol'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { Fetch } from '@quorate/kafka-protocol/messages'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import { type Call, serve, type Services } from './handler.ts'
import { groupRepeats } from './repeats.ts'
import { throttle } from './throttle.ts'
import { topicIdFor } from './topic-lookup.ts'
import { isZstd } from './zstd.ts'

type Topic = KafkaRequest<typeof Fetch>['topics'][number]

const readCommitted = 1
const firstVersionWithStorageError = 6
const firstVersionWithZstd = 10
const firstVersionWithTopicIds = 13

/** Never opens a fetch session (KIP-227). The response has session id 0, so clients keep sending full requests. */
export const fetch = serve(Fetch, async (request, call, services) => {
  const { quotas, replicas } = services
  if (request.sessionEpoch > 0) return { errorCode: KafkaCode.FETCH_SESSION_ID_NOT_FOUND }
  const overQuotaMs = await throttle('consumer_byte_rate', call, services)
  if (overQuotaMs > 0) return { throttleTimeMs: overQuotaMs }

  const { memory } = call
  const topics = distinctTopics(request.topics)
  const topicIds = topics.map((topic) => resolve(topic, call, services))
  const partitions = topics.flatMap((topic, index) => partitionsOf(topic, topicIds[index]!))
  const maxBytes = Math.min(request.maxBytes, quotas.burstBytes('consumer_byte_rate', call))
  const results = await replicas.fetch({
    partitions,
    maxBytes: Math.max(0, maxBytes),
    minBytes: Math.max(0, Math.min(request.minBytes, maxBytes)),
    maxWaitMs: topicIds.some(isFailure) ? 0 : Math.max(0, request.maxWaitMs),
    upTo: request.isolationLevel === readCommitted ? 'last-stable-offset' : 'high-watermark',
    signal: memory.waitSignal(call.signal),
    onLease: (lease) => memory.keep(memory.budget.responses, lease),
  })

  let next = 0
  const responses = topics.map((topic, index) => {
    const topicId = topicIds[index]
    const partitionResponses = topic.partitions.map(({ partition }) =>
      responseOf(partition, isFailure(topicId) ? topicId : results[next++]!, call),
    )
    return { topic: topic.topic, topicId: topic.topicId, partitions: partitionResponses }
  })
  const bytes = sizeOf(results)
  services.traffic.bytesOut += bytes
  return { responses, throttleTimeMs: quotas.charge('consumer_byte_rate', call, bytes) }
})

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

function resolve({ topic, topicId }: Topic, call: Call, services: Services): string | Failure {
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

function responseOf(partitionIndex: number, result: Fetched | Failure, { version }: Call) {
  const failed = (errorCode: number) => ({ partitionIndex, errorCode, highWatermark: -1 })
  if (isFailure(result)) {
    const isTooNew = result.error === 'KAFKA_STORAGE_ERROR' && version < firstVersionWithStorageError
    return failed(isTooNew ? KafkaCode.NOT_LEADER_OR_FOLLOWER : codeOf(result))
  }
  const { batches, highWatermark, lastStableOffset, logStartOffset, abortedTransactions = null } = result
  if (version < firstVersionWithZstd && batches.some(isZstd))
    return failed(KafkaCode.UNSUPPORTED_COMPRESSION_TYPE)
  return {
    partitionIndex,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    abortedTransactions,
    records: batches,
  }
}

function sizeOf(results: readonly (Fetched | Failure)[]): number {
  let bytes = 0
  for (const result of results)
    if (!isFailure(result)) for (const batch of result.batches) bytes += batch.length
  return bytes
}

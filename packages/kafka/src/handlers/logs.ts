import { diskRoom } from '@quorate/broker/internal'
import { topicNamed } from '@quorate/controller/internal'
import { KafkaCode } from '@quorate/kafka-protocol'
import {
  DeleteRecords,
  DescribeLogDirs,
  ListOffsets,
  OffsetForLeaderEpoch,
} from '@quorate/kafka-protocol/messages'
import { isInternal } from '../cluster/internal-topics.ts'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import { serve, type Services } from './handler.ts'
import { catchUpFor, topicIdFor } from './topic-lookup.ts'

const readCommitted = 1
const firstVersionWithOffsetNotAvailable = 5
/** Asks for the end of tiered storage, which is always empty. */
const lastTieredTimestamp = -5

/** Runs `operation` for each partition of a topic, unless looking up the topic has failed. */
function eachPartition<Partition, Result>(
  topicId: string | Failure,
  partitions: readonly Partition[],
  operation: (topicId: string, partition: Partition) => Promise<Result>,
): Promise<(readonly [Partition, Result | Failure])[]> {
  return Promise.all(
    partitions.map(
      async (partition) =>
        [partition, isFailure(topicId) ? topicId : await operation(topicId, partition)] as const,
    ),
  )
}

export const listOffsets = serve(ListOffsets, async (request, call, services) => {
  await catchUpFor(
    request.topics.map(({ name }) => name),
    services,
  )
  const upTo = request.isolationLevel === readCommitted ? 'last-stable-offset' : 'high-watermark'
  const seen = new Set<string>()
  const lookUp = async (topicId: string, wanted: (typeof request.topics)[number]['partitions'][number]) => {
    const { partitionIndex: partitionId, currentLeaderEpoch, timestamp } = wanted
    // A lookup by time reads and decompresses a batch. Kafka also allows only one for each partition.
    const key = `${topicId} ${partitionId}`
    if (seen.has(key)) return failure('INVALID_REQUEST', 'the partition is named more than once')
    seen.add(key)
    if (timestamp === lastTieredTimestamp) return {}
    return services.replicas.listOffset({ topicId, partitionId, currentLeaderEpoch, timestamp, upTo })
  }
  const topics = []
  for (const { name, partitions } of request.topics) {
    const results = await eachPartition(topicIdFor('describe', name, call, services), partitions, lookUp)
    topics.push({
      name,
      partitions: Array.from(results, ([{ partitionIndex }, result]) => {
        if (!isFailure(result)) return { partitionIndex, ...result }
        const isTooNew =
          result.error === 'OFFSET_NOT_AVAILABLE' && call.version < firstVersionWithOffsetNotAvailable
        return { partitionIndex, errorCode: isTooNew ? KafkaCode.LEADER_NOT_AVAILABLE : codeOf(result) }
      }),
    })
  }
  return { topics }
})

export const offsetForLeaderEpoch = serve(OffsetForLeaderEpoch, async (request, call, services) => {
  const topics = []
  for (const { topic, partitions } of request.topics) {
    const results = await eachPartition(
      topicIdFor('describe', topic, call, services),
      partitions,
      (topicId, { partition: partitionId, ...epochs }) =>
        services.replicas.endOffsetForEpoch({ topicId, partitionId, ...epochs }),
    )
    topics.push({
      topic,
      partitions: Array.from(results, ([{ partition }, result]) => ({
        partition,
        ...result,
        errorCode: codeOf(result),
      })),
    })
  }
  return { topics }
})

export const deleteRecords = serve(DeleteRecords, async (request, call, services) => {
  const timeoutMs = Math.max(0, request.timeoutMs)
  const deleteFrom = async ({ name, partitions }: (typeof request.topics)[number]) => {
    const results = await eachPartition(
      topicIdFor('delete', name, call, services),
      partitions,
      async (topicId, { partitionIndex: partitionId, offset }) =>
        isInternal(name)
          ? failure('INVALID_TOPIC_EXCEPTION', `clients cannot delete records of ${name}`)
          : services.replicas.deleteRecords({ topicId, partitionId, offset, timeoutMs }),
    )
    return {
      name,
      partitions: results.map(([{ partitionIndex }, result]) => ({
        partitionIndex,
        lowWatermark: 'lowWatermark' in result ? result.lowWatermark : -1,
        errorCode: codeOf(result),
      })),
    }
  }
  return { topics: await Promise.all(request.topics.map(deleteFrom)) }
})

export const describeLogDirs = serve(
  DescribeLogDirs,
  async (request, { access }, { store, replicas, logDir, logger }) => {
    const denied = access.denial('describe', 'cluster')
    if (denied !== undefined) return { errorCode: codeOf(denied) }
    const { image } = store
    const wanted =
      request.topics ??
      Array.from(image.topics, ({ name, topicId }) => ({
        topic: name,
        partitions: Array.from({ length: image.partitions.rows.count(topicId) }, (_, index) => index),
      }))
    const topics = Array.from(
      Map.groupBy(wanted, ({ topic }) => topic),
      ([name, same]) => {
        const partitions = [...new Set(same.flatMap((one) => one.partitions))]
        const topicId = topicNamed(image, name)?.topicId ?? ''
        return {
          name,
          partitions: partitions.flatMap((partitionId) => {
            const status = replicas.status({ topicId, partitionId })
            if (status === undefined) return []
            const offsetLag = Math.max(0, status.highWatermark - status.logEndOffset)
            return [{ partitionIndex: partitionId, partitionSize: status.sizeBytes, offsetLag }]
          }),
        }
      },
    )
    return {
      results: [
        {
          logDir,
          ...(await spaceOf(logDir, logger)),
          topics: topics.filter(({ partitions }) => partitions.length > 0),
        },
      ],
    }
  },
)

/** The size of a directory's file system. Without it, the response has -1 for unknown. */
async function spaceOf(
  logDir: string,
  logger: Services['logger'],
): Promise<{ totalBytes?: number; usableBytes?: number }> {
  if (logDir === 'memory') return {}
  try {
    const { totalBytes, freeBytes } = await diskRoom(logDir)
    const safe = (bytes: number): number => Math.min(bytes, Number.MAX_SAFE_INTEGER)
    return { totalBytes: safe(totalBytes), usableBytes: safe(freeBytes) }
  } catch (err) {
    logger.warn({ err, logDir }, 'cannot read the size of the log directory')
    return {}
  }
}

import { KafkaCode } from '@quorate/kafka-protocol'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { OffsetDelete, OffsetFetch } from '@quorate/kafka-protocol/messages'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import type { FetchedOffset, TopicPartition } from '../groups/events.ts'
import { offsetKey } from '../groups/group.ts'
import { type Call, serve, type Services } from './handler.ts'
import { mapInTurns } from './in-turns.ts'
import { groupRepeats } from './repeats.ts'
import { topicIdFor, withPartition } from './topic-lookup.ts'

const maxTopicNameLength = 249
const firstVersionWithManyGroups = 8
const firstVersionWithGroupError = 2

const unstable = failure('UNSTABLE_OFFSET_COMMIT', 'an open transaction has committed an offset')

type Wanted = Pick<KafkaRequest<typeof OffsetFetch>, 'groupId' | 'requireStable' | 'topics'> & {
  readonly memberId?: string | null
  readonly memberEpoch?: number
}

export const offsetFetch = serve(OffsetFetch, async (request, call, services) => {
  if (call.version < firstVersionWithManyGroups) return offsetsOf(request, call, services)
  const { requireStable } = request
  const distinct = new Map(request.groups.map((group) => [group.groupId, group]))
  const groups = await mapInTurns(distinct.values(), (group) =>
    offsetsOf({ ...group, requireStable }, call, services),
  )
  return { groups }
})

/** A partition without a commit has offset -1 and no error, even if its group or topic does not exist. */
async function offsetsOf(
  { groupId, topics: wanted, requireStable, memberId, memberEpoch = -1 }: Wanted,
  call: Call,
  { groups, store }: Services,
) {
  const { access, version } = call
  const partitions = wanted && distinctPartitions(wanted)
  const found =
    access.denial('describe', 'group', groupId) ??
    (await groups.submit('fetchOffsets', {
      groupId,
      requireStable,
      ...((memberId || memberEpoch >= 0) && { member: { memberId: memberId ?? '', memberEpoch } }),
      ...(partitions && { partitions: partitions.filter(canExist) }),
    }))
  if (isFailure(found) && version >= firstVersionWithGroupError) return { groupId, errorCode: codeOf(found) }
  // Offsets of a deleted topic must not apply to a new topic with the same name.
  const current = (isFailure(found) ? [] : found).filter(({ topicId }) => store.image.topics.get(topicId))
  const committed = new Map(current.map((offset) => [offsetKey(offset), offset]))
  const listed = partitions ?? current.filter(({ topic }) => access.allows('describe', 'topic', topic))
  const byTopic = Map.groupBy<string, TopicPartition>(listed, ({ topic }) => topic)
  const topics = Array.from(byTopic, ([name, ofTopic]) => {
    const failed = isFailure(found) ? found : access.denial('describe', 'topic', name)
    return {
      name,
      partitions: ofTopic.map((each) =>
        entryOf(each, failed ?? (canExist(each) ? committed.get(offsetKey(each)) : undefined)),
      ),
    }
  })
  return { groupId, topics }
}

function distinctPartitions(topics: NonNullable<Wanted['topics']>): TopicPartition[] {
  return groupRepeats(
    topics,
    ({ name }) => name,
    ({ partitionIndexes }) => partitionIndexes,
    (partition) => partition,
  ).flatMap(({ topic: { name }, partitions }) =>
    partitions.map(([partition]) => ({ topic: name, partition: partition! })),
  )
}

/** A longer name has no offsets, and copying it into the key of each of its partitions would take gigabytes. */
function canExist({ topic }: TopicPartition): boolean {
  return topic.length <= maxTopicNameLength
}

function entryOf({ partition: partitionIndex }: TopicPartition, result: FetchedOffset | Failure | undefined) {
  if (result === undefined || isFailure(result))
    return { partitionIndex, committedOffset: -1, errorCode: codeOf(result) }
  if (result.isPending) return { partitionIndex, committedOffset: -1, errorCode: codeOf(unstable) }
  const { offset: committedOffset, leaderEpoch: committedLeaderEpoch, metadata } = result
  return { partitionIndex, committedOffset, committedLeaderEpoch, metadata, errorCode: KafkaCode.NONE }
}

export const offsetDelete = serve(OffsetDelete, async ({ groupId, topics }, call, services) => {
  const denied = call.access.denial('delete', 'group', groupId)
  if (denied !== undefined) return { errorCode: codeOf(denied) }
  const partitions: TopicPartition[] = []
  const rejections = topics.map(({ name: topic, partitions: ofTopic }) => {
    const allowedId = topicIdFor('read', topic, call, services)
    return ofTopic.map(({ partitionIndex: partition }) => {
      const topicId = withPartition(allowedId, partition, services)
      return isFailure(topicId) ? topicId : void partitions.push({ topic, partition })
    })
  })
  const results = await services.groups.submit('deleteOffsets', { groupId, partitions })
  if (isFailure(results)) return { errorCode: codeOf(results) }
  let next = 0
  return {
    topics: topics.map(({ name, partitions: ofTopic }, topic) => ({
      name,
      partitions: ofTopic.map(({ partitionIndex }, index) => ({
        partitionIndex,
        errorCode: codeOf(rejections[topic]![index] ?? results[next++]),
      })),
    })),
  }
})

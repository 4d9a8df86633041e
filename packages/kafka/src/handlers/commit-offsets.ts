import type { KafkaRequest, KafkaResponse } from '@quorate/kafka-protocol/codec'
import { OffsetCommit, TxnOffsetCommit } from '@quorate/kafka-protocol/messages'
import { offsetsTopic } from '../cluster/internal-topics.ts'
import { notCoordinator } from '../coordinator/active-machine.ts'
import { partitionOfKey } from '../coordinator/shards.ts'
import { unverified } from '../coordinator/verifier.ts'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import type { CommitRequest } from '../groups/events.ts'
import { offsetKey } from '../groups/group.ts'
import { type Call, serve, type Services } from './handler.ts'
import { catchUpFor, topicIdFor, withPartition } from './topic-lookup.ts'

/** Kafka's default for `offset.metadata.max.bytes`. */
const maxMetadataLength = 4_096
const firstVersionWithAbortable = 4
const firstVersionOfKip890 = 5

const metadataTooLarge = failure('OFFSET_METADATA_TOO_LARGE', `the limit is ${maxMetadataLength} characters`)

export const offsetCommit = serve(OffsetCommit, (request, call, services) => {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: generationId, topics } = request
  return commitValid(topics, call.access.denial('read', 'group', groupId), call, services, (offsets) =>
    services.groups.submit(
      'commit',
      { groupId, memberId, groupInstanceId, generationId, offsets, version: call.version },
      call.release,
    ),
  )
})

export const txnOffsetCommit = serve(TxnOffsetCommit, (request, call, services) => {
  const { transactionalId, producerId, producerEpoch, topics, ...member } = request
  const { access, version } = call
  const { groups, store, transactions } = services
  const denied =
    access.denial('write', 'transactionalId', transactionalId) ??
    access.denial('read', 'group', member.groupId)
  return commitValid(topics, denied, call, services, async (offsets) => {
    const stored = partitionOfKey(store.image, offsetsTopic, member.groupId)
    if (stored === undefined) return notCoordinator
    const verifying = transactions.verifier.verify(
      { transactionalId, producerId, producerEpoch, version: version >= firstVersionOfKip890 ? 2 : 1 },
      [{ topicId: stored.topicId, partitionId: stored.partitionId }],
    )
    const [producer] = await call.memory.unlessWanted(verifying, [unverified], services.clock)
    if (isFailure(producer)) return forProducer(producer, version)
    const failed = await groups.submit('commit', { ...member, offsets, producer: producer! })
    // The verification has lapsed. Only the coordinator's response to a retry is definite.
    return failed && forProducer(failed.error === 'INVALID_TXN_STATE' ? unverified : failed, version)
  })
})

/** Translates the failure of a transactional commit into one that producers handle. */
function forProducer(failed: Failure, version: number): Failure {
  // The group's coordinator is still this broker, so the producer need not look for it again.
  if (failed === unverified) return failure('COORDINATOR_LOAD_IN_PROGRESS', failed.message)
  switch (failed.error) {
    case 'INVALID_TXN_STATE':
      return version >= firstVersionWithAbortable ? failure('TRANSACTION_ABORTABLE', failed.message) : failed
    case 'MESSAGE_TOO_LARGE':
      return failure('INVALID_COMMIT_OFFSET_SIZE', failed.message)
    case 'STALE_MEMBER_EPOCH':
      return failure('ILLEGAL_GENERATION', failed.message)
    case 'KAFKA_STORAGE_ERROR':
    case 'NOT_LEADER_OR_FOLLOWER':
    case 'UNKNOWN_TOPIC_OR_PARTITION':
      return notCoordinator
    default:
      return failed
  }
}

/** Passes the valid offsets to `commit`, and reports a result for each offset of the request. */
async function commitValid(
  topics: KafkaRequest<typeof OffsetCommit>['topics'],
  denied: Failure | undefined,
  call: Call,
  services: Services,
  commit: (offsets: CommitRequest['offsets']) => Promise<Failure | undefined>,
): Promise<KafkaResponse<typeof OffsetCommit>> {
  await catchUpFor(
    topics.map(({ name }) => name),
    services,
  )
  const accepted = new Map<string, CommitRequest['offsets'][number]>()
  const rejections = topics.map(({ name: topic, partitions }) => {
    const allowedId = denied ?? topicIdFor('read', topic, call, services)
    return partitions.map(({ partitionIndex: partition, committedOffset: offset, ...rest }) => {
      const topicId = withPartition(allowedId, partition, services)
      const metadata = rest.committedMetadata ?? ''
      if (isFailure(topicId)) return topicId
      if (metadata.length > maxMetadataLength) return metadataTooLarge
      const entry = { topic, topicId, partition, offset, metadata, leaderEpoch: rest.committedLeaderEpoch }
      accepted.set(offsetKey(entry), entry)
      return undefined
    })
  })
  const result = accepted.size > 0 ? await commit([...accepted.values()]) : undefined
  return {
    topics: topics.map(({ name, partitions }, topic) => ({
      name,
      partitions: partitions.map(({ partitionIndex }, index) => ({
        partitionIndex,
        errorCode: codeOf(rejections[topic]![index] ?? result),
      })),
    })),
  }
}

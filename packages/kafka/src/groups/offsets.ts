import { epochRejection } from '../consumer-groups/membership.ts'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { Ticket } from '../machine/machine.ts'
import type { CommitRequest, FetchedOffset, RequestOf, ResponseOf, TopicPartition } from './events.ts'
import { type Group, offsetKey } from './group.ts'
import { currentMember } from './membership.ts'
import { rebalancing } from './rebalance.ts'
import type { Step } from './step.ts'

const firstVersionWithMemberEpoch = 9

export const nonEmptyGroup = failure('NON_EMPTY_GROUP', 'the group has members')

/** The response to a transactional commit follows its `written` event. */
export function commit(group: Group, request: CommitRequest, ticket: Ticket, step: Step): void {
  const rejection = commitRejection(group, request, step)
  const { producer } = request
  if (rejection !== undefined || producer === undefined) step.respond(ticket, rejection)
  else step.transactional = { ticket, producer }
  if (rejection !== undefined) return
  for (const { topic, partition, ...offset } of request.offsets) {
    const value = { ...offset, commitTimestamp: step.wallTimeMs }
    group.setOffset({ topic, partition, ...value }, producer?.producerId, step.transactional)
    step.records.push({ type: 'offset', key: { groupId: group.id, topic, partition }, value })
  }
}

/** A member commits in its generation. Any other client may commit in a transaction, or while the group is empty. */
function commitRejection(group: Group, request: CommitRequest, step: Step): Failure | undefined {
  const { generationId, memberId, groupInstanceId, producer } = request
  const isAnonymous = memberId === '' && groupInstanceId === null
  if (generationId < 0 && (group.isEmpty || (producer !== undefined && isAnonymous))) return undefined
  if (group.consumers !== undefined) {
    if (group.consumers.members.has(memberId) && (request.version ?? Infinity) < firstVersionWithMemberEpoch)
      return failure('UNSUPPORTED_VERSION', 'a member of this group must commit with version 9 or later')
    return epochRejection(group.consumers, memberId, generationId, request.offsets)
  }
  const member = currentMember(group, request, step)
  if (isFailure(member)) return member
  // The member has joined this generation but does not know its partitions yet. Producers cannot handle this error.
  return group.state === 'CompletingRebalance' && producer === undefined ? rebalancing : undefined
}

export function fetchOffsets(
  { consumers, offsets, pendingOffsets }: Group,
  { member, partitions, requireStable }: RequestOf<'fetchOffsets'>,
): ResponseOf<'fetchOffsets'> {
  const rejection = consumers && member && epochRejection(consumers, member.memberId, member.memberEpoch)
  if (rejection !== undefined) return rejection
  const pending = requireStable === true ? pendingOffsets.partitions() : []
  const all: ReadonlyMap<string, FetchedOffset> =
    pending.length === 0
      ? offsets
      : new Map([
          ...offsets,
          ...pending.map((each) => [offsetKey(each), { ...each, isPending: true }] as const),
        ])
  return partitions?.flatMap((partition) => all.get(offsetKey(partition)) ?? []) ?? [...all.values()]
}

/** Deletes offsets of topics that no member consumes (KIP-496). */
export function deleteOffsets(
  group: Group,
  { partitions }: RequestOf<'deleteOffsets'>,
  step: Step,
): ResponseOf<'deleteOffsets'> {
  const subscribed = group.subscribedTopics()
  if (subscribed === undefined) return nonEmptyGroup
  return partitions.map((partition) => {
    if (subscribed.has(partition.topic))
      return failure('GROUP_SUBSCRIBED_TO_TOPIC', `the group consumes ${partition.topic}`)
    removeOffset(group, partition, step)
    return undefined
  })
}

/** Removes offsets of deleted topics, and offsets that no member has needed for the retention time (KIP-211). */
export function expireOffsets(group: Group, topicExists: (topicId: string) => boolean, step: Step): void {
  const subscribed =
    group.state === 'Empty' || group.state === 'Stable' ? group.subscribedTopics() : undefined
  const emptySince = group.isEmpty ? (group.consumers?.assignmentTimestamp ?? group.stateTimestamp) : -1
  for (const offset of group.offsets.values()) {
    if (group.pendingOffsets.has(offsetKey(offset))) continue
    const unusedMs = step.wallTimeMs - Math.max(offset.commitTimestamp, emptySince)
    const isExpired = subscribed?.has(offset.topic) === false && unusedMs >= step.settings.offsetsRetentionMs
    if (isExpired || !topicExists(offset.topicId)) removeOffset(group, offset, step)
  }
}

export function removeOffset(group: Group, { topic, partition }: TopicPartition, step: Step): void {
  if (group.deleteOffset({ topic, partition }))
    step.records.push({ type: 'offset', key: { groupId: group.id, topic, partition }, value: null })
}

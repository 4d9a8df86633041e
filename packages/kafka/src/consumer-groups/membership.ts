import { type Failure, failure, isFailure } from '../failure.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerStep } from './context.ts'
import { Epoch, type Member, MemberState, nothing } from './member.ts'

const unknownMember = failure('UNKNOWN_MEMBER_ID', 'the coordinator does not know this member')
const fencedInstance = failure('FENCED_INSTANCE_ID', 'another member has joined with this instance id')

/** The member that sent a request, or why it is not accepted. */
export function identify(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
): Failure | Member {
  const member = instanceId === null ? group.members.get(memberId) : group.byInstance(instanceId)
  if (member === undefined) return unknownMember
  return member.memberId === memberId ? member : fencedInstance
}

/** The next heartbeat computes the new targets. The epoch is written first, so that holds after any prefix of these records. */
export function removeMembers(group: ConsumerGroup, members: readonly Member[], step: ConsumerStep): void {
  if (members.length === 0) return
  group.bumpEpoch(step)
  group.hasLostMembers = true
  for (const member of members) group.remove(member, step)
  group.dropUnusedRegexes(step)
  // This records the time from which the offsets are retained.
  if (group.members.size === 0) group.completeAssignment(step)
}

/** A static member has stopped. It has given up what it was revoking, and the rest waits for its successor. */
export function suspend(group: ConsumerGroup, member: Member, step: ConsumerStep): void {
  const current = { ...member.current, state: MemberState.stable, revoking: nothing }
  group.setCurrent(member, { ...current, epoch: Epoch.staticLeave }, step)
}

/** Handles an administrator's LeaveGroup, which may name a static member by its instance id alone. */
export function evict(
  group: ConsumerGroup,
  identities: readonly { readonly memberId: string; readonly groupInstanceId: string | null }[],
  step: ConsumerStep,
): (Failure | undefined)[] {
  const found = identities.map(({ memberId, groupInstanceId }) =>
    memberId === '' && groupInstanceId !== null
      ? (group.byInstance(groupInstanceId) ?? unknownMember)
      : identify(group, memberId, groupInstanceId),
  )
  removeMembers(group, [...new Set(found.filter((each): each is Member => !isFailure(each)))], step)
  return found.map((each) => (isFailure(each) ? each : undefined))
}

/** Removes the members whose session or rebalance timeout has passed, and asks for a tick at the next deadline. */
export function expireMembers(group: ConsumerGroup, step: ConsumerStep): void {
  const expired = []
  for (const member of group.members.values()) {
    const deadlineMs = Math.min(member.sessionDeadlineMs, member.revocationDeadlineMs)
    if (deadlineMs <= step.nowMs) expired.push(member)
    else step.wakeAt(deadlineMs)
  }
  removeMembers(group, expired, step)
}

/**
 * Checks the sender of a request for offsets.
 *
 * @param committed - an older epoch may commit these if the member has owned them ever since (KIP-1251)
 */
export function epochRejection(
  group: ConsumerGroup,
  memberId: string,
  epoch: number,
  committed?: readonly { readonly topicId: string; readonly partition: number }[],
): Failure | undefined {
  const current = group.members.get(memberId)?.current
  if (current === undefined) return unknownMember
  if (epoch === current.epoch) return undefined
  const isStillOwned = committed?.every(({ topicId, partition }) => {
    const since =
      current.assigned.get(topicId)?.get(partition) ?? current.revoking.get(topicId)?.get(partition)
    return since !== undefined && since <= epoch
  })
  if (epoch < current.epoch && isStillOwned === true) return undefined
  return failure('STALE_MEMBER_EPOCH', `the member epoch is ${current.epoch}, not ${epoch}`)
}

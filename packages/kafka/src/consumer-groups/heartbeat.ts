import { type Failure, isFailure } from '../failure.ts'
import { isNewMatch, senderOf, sizeFault, topicsAfter } from './admission.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerStep, heartbeatIntervalMs, sessionTimeoutMs } from './context.ts'
import { type HeartbeatRequest, isFull, type MatchResult, updatedProfile } from './heartbeat-request.ts'
import {
  blankProfile,
  Epoch,
  listOfHeld,
  Member,
  nothing,
  type PartitionList,
  type Profile,
  unassigned,
} from './member.ts'
import { removeMembers, suspend } from './membership.ts'
import { assignTargets, reconcile } from './reconcile.ts'

export type HeartbeatResponse =
  | {
      readonly memberId: string
      readonly memberEpoch: number
      readonly heartbeatIntervalMs?: number
      readonly assignment?: { readonly topicPartitions: PartitionList }
    }
  /** Matching can take long, so the caller does it, and repeats the heartbeat with the result in `matched`. */
  | { readonly regexToMatch: string }

/** An authorizer can change its decisions without a change in the cluster's metadata. */
const maxMatchAgeMs = 600_000

/** Handles ConsumerGroupHeartbeat. A member that has nothing to report or to learn causes no record. */
export function heartbeat(
  group: ConsumerGroup,
  request: HeartbeatRequest,
  step: ConsumerStep,
): Failure | HeartbeatResponse {
  const { memberId, memberEpoch } = request
  const before = senderOf(group, request)
  if (isFailure(before)) return before
  if (memberEpoch < 0) {
    if (memberEpoch === Epoch.staticLeave) suspend(group, before!, step)
    else leave(group, before!, step)
    return { memberId, memberEpoch }
  }

  const profile = updatedProfile(before?.profile ?? blankProfile, request)
  const tooLarge = sizeFault(group, before, memberId, profile, step)
  if (tooLarge !== undefined) return tooLarge
  const matched = usableMatch(group, profile, request)
  // As in Kafka, listed topics do not wait for a new regular expression. The member's next heartbeat matches it.
  const defersMatching = profile.topicNames.length > 0 && profile.regex !== before?.profile.regex
  if (
    profile.regex &&
    !defersMatching &&
    request.matched?.regex !== profile.regex &&
    claimMatching(group, profile.regex, step)
  ) {
    if (before?.memberId === memberId) renewSession(group, before, step)
    return { regexToMatch: profile.regex }
  }
  const topics = topicsAfter(group, before, profile, matched, step)
  if (isFailure(topics)) return topics

  const isStale =
    before === undefined ||
    affectsTargets(before.profile, profile) ||
    isNewMatch(group, matched) ||
    topics.hash !== group.topicsHash
  if (matched !== undefined) storeMatch(group, matched, step)
  const member = admit(group, before, memberId, profile, step)
  group.topics = topics
  group.topicsHash = topics.hash
  if (isStale) group.bumpEpoch(step)
  // A member that was removed must not return in the epoch that it had, or its old commits would be valid again.
  const isDue = step.nowMs >= group.nextAssignmentAtMs || (before === undefined && group.hasLostMembers)
  if (group.epoch > group.assignmentEpoch && (isDue || group.members.size === 1))
    assignTargets(group, topics, step)

  const mayHaveMissed = memberEpoch !== member.current.epoch || isFull(request)
  const hasChanged = reconcile(group, member, request.topicPartitions, step)
  renewSession(group, member, step)
  return {
    memberId,
    memberEpoch: member.current.epoch,
    heartbeatIntervalMs: heartbeatIntervalMs(group.groupId, step),
    ...((hasChanged || mayHaveMissed) && {
      assignment: { topicPartitions: listOfHeld(member.current.assigned) },
    }),
  }
}

/**
 * Members often stop together. The next assignment waits a moment, so that it gives nothing to one that is closing: that would
 * delay the partitions by another heartbeat, and librdkafka can hang if it is destroyed with an assignment pending.
 */
function leave(group: ConsumerGroup, member: Member, step: ConsumerStep): void {
  removeMembers(group, [member], step)
  // A later departure does not extend the wait, or a group with constant churn would never be assigned.
  if (group.epoch === group.assignmentEpoch + 1)
    group.nextAssignmentAtMs = Math.max(
      group.nextAssignmentAtMs,
      step.nowMs + heartbeatIntervalMs(group.groupId, step) / 10,
    )
}

function renewSession({ groupId }: ConsumerGroup, member: Member, step: ConsumerStep): void {
  member.sessionDeadlineMs = step.deadline(sessionTimeoutMs(groupId, step))
}

function affectsTargets(before: Profile, after: Profile): boolean {
  return (
    before.topicNames !== after.topicNames ||
    (before.regex ?? '') !== (after.regex ?? '') ||
    before.assignor !== after.assignor
  )
}

/** Adds or updates a member. The successor of a static member inherits its target and its partitions. */
function admit(
  group: ConsumerGroup,
  before: Member | undefined,
  memberId: string,
  profile: Profile,
  step: ConsumerStep,
): Member {
  if (before?.memberId === memberId && before.profile === profile) return before
  const oldRegex = before?.profile.regex
  const member = before?.memberId === memberId ? before : new Member(memberId)
  if (member !== before) {
    if (before !== undefined) group.remove(before, step)
    // The member is in epoch 0, so its reconciliation writes the record of these partitions.
    member.current = { ...unassigned, assigned: before?.current.assigned ?? nothing }
    group.add(member)
    if (before !== undefined) group.setTarget(member, before.target, step)
  }
  group.setProfile(member, profile, step)
  if (oldRegex) group.dropUnusedRegexes(step)
  return member
}

/** Whether this heartbeat must match its regular expression first. Of the members that share one, one at a time refreshes it. */
function claimMatching(group: ConsumerGroup, regex: string, step: ConsumerStep): boolean {
  const known = group.regexes.get(regex)
  if (known === undefined) return true
  const isCurrent = known.version === step.cluster.version && step.nowMs < known.matchedAtMs + maxMatchAgeMs
  if (isCurrent || step.nowMs < known.refreshAtMs) return false
  known.refreshAtMs = step.nowMs + heartbeatIntervalMs(group.groupId, step)
  return true
}

/** A slow search must not replace the result of a later one. */
function usableMatch(
  group: ConsumerGroup,
  { regex }: Profile,
  { matched }: HeartbeatRequest,
): MatchResult | undefined {
  if (matched?.regex !== regex) return undefined
  return matched.version >= (group.regexes.get(matched.regex)?.version ?? -1) ? matched : undefined
}

function storeMatch(group: ConsumerGroup, matched: MatchResult, step: ConsumerStep): void {
  const { regex, topicNames, version } = matched
  if (isNewMatch(group, matched)) {
    const value = { topicNames: [...topicNames], version, timestamp: step.wallTimeMs }
    step.records.push({ type: 'regex', key: { groupId: group.groupId, regex }, value })
  }
  const refreshAtMs = group.regexes.get(regex)?.refreshAtMs ?? -Infinity
  group.regexes.set(regex, { topicNames, version, matchedAtMs: step.nowMs, refreshAtMs })
}

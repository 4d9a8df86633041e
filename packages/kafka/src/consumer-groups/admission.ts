// The checks of a heartbeat. None of them changes the group, so a refused heartbeat leaves nothing behind.
import { isSameList } from '../assignors/assignor.ts'
import { type Failure, failure, isFailure } from '../failure.ts'
import { fitted } from '../machine/batch-limit.ts'
import { type ConsumerGroup, keyBytesOf, profileBytesOf } from './consumer-group.ts'
import type { ConsumerStep } from './context.ts'
import type { HeartbeatRequest, MatchResult } from './heartbeat-request.ts'
import { limits } from './limits.ts'
import { Epoch, type Member, type Profile } from './member.ts'
import { identify } from './membership.ts'
import { lookUpTopics, type SubscribedTopics, type Subscription } from './subscriptions.ts'

/** The member that sent a heartbeat, or the stopped static member that it replaces. Undefined for a new member. */
export function senderOf(group: ConsumerGroup, request: HeartbeatRequest): Failure | Member | undefined {
  const { memberId, memberEpoch, instanceId, topicPartitions: owned } = request
  if (memberEpoch === Epoch.join) return joinerOf(group, request)
  const member = identify(group, memberId, instanceId)
  if (isFailure(member) || memberEpoch < 0 || memberEpoch === member.current.epoch) return member
  const { epoch, previousEpoch, assigned } = member.current
  const hasMissedResponse =
    memberEpoch === previousEpoch &&
    memberEpoch < epoch &&
    owned?.every(({ topicId, partitions }) => partitions.every((each) => assigned.get(topicId)?.has(each)))
  if (hasMissedResponse === true) return member
  return failure(
    'FENCED_MEMBER_EPOCH',
    `the member epoch is ${epoch}, not ${memberEpoch}; give up all partitions and join again`,
  )
}

function joinerOf(
  group: ConsumerGroup,
  { memberId, instanceId }: HeartbeatRequest,
): Failure | Member | undefined {
  const known = group.members.get(memberId)
  if (instanceId === null || known?.instanceId === instanceId) return known
  if (known !== undefined)
    return failure('FENCED_INSTANCE_ID', 'the member has joined without this instance id')
  const holder = group.byInstance(instanceId)
  if (holder === undefined || holder.current.epoch === Epoch.staticLeave) return holder
  return failure(
    'UNRELEASED_INSTANCE_ID',
    `member ${holder.memberId} still uses the instance id ${instanceId}`,
  )
}

/** Checks the size of the group if `memberId` with `profile` took the place of `before`. */
export function sizeFault(
  group: ConsumerGroup,
  before: Member | undefined,
  memberId: string,
  profile: Profile,
  { settings }: ConsumerStep,
): Failure | undefined {
  if (before?.memberId === memberId && before.profile === profile) return undefined
  const { groupId, members } = group
  if (before === undefined && members.size >= settings.groupConsumerMaxSize)
    return full(`${settings.groupConsumerMaxSize} members`)
  const freedKeyBytes = before === undefined ? 0 : keyBytesOf(groupId, before.memberId)
  const maxKeyBytes = fitted(limits.keyBytes, settings)
  if (group.keyBytes - freedKeyBytes + keyBytesOf(groupId, memberId) > maxKeyBytes)
    return full(`${maxKeyBytes} bytes of ids`)
  const freedBytes = before === undefined ? 0 : profileBytesOf(before.profile)
  if (group.profileBytes - freedBytes + profileBytesOf(profile) > limits.profileBytes)
    return full(`${limits.profileBytes} bytes of subscriptions`)
  return undefined
}

/** Whether a result differs from what the group has stored for its regular expression. */
export function isNewMatch(group: ConsumerGroup, matched: MatchResult | undefined): boolean {
  if (matched === undefined) return false
  const known = group.regexes.get(matched.regex)
  return known === undefined || !isSameList(known.topicNames, matched.topicNames)
}

/** The group's topics if `before` had `profile`. While nothing changes, they are those of the last heartbeat. */
export function topicsAfter(
  group: ConsumerGroup,
  before: Member | undefined,
  profile: Profile,
  matched: MatchResult | undefined,
  { cluster, settings }: ConsumerStep,
): Failure | SubscribedTopics {
  const changed = before?.profile === profile ? undefined : group.subscriptions.ifChanged(before, profile)
  if (changed === undefined && group.topics?.version === cluster.version && !isNewMatch(group, matched))
    return group.topics
  const subscriptions = changed ?? group.subscriptions.all()
  if (new Set(subscriptions.map(({ regex }) => regex).filter(Boolean)).size > limits.regexes)
    return full(`${limits.regexes} regular expressions`)
  const namesOf = (each: Subscription): readonly string[] =>
    group.namesOf(each, each.regex === matched?.regex ? matched.topicNames : undefined)
  return lookUpTopics(subscriptions, namesOf, cluster, fitted(limits.partitions, settings))
}

function full(limit: string): Failure {
  return failure('GROUP_MAX_SIZE_REACHED', `the group has reached its limit of ${limit}`)
}

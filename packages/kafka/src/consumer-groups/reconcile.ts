// A member moves towards its target in two steps: it gives up partitions in its old epoch, and then gets the target's epoch and each
// new partition that has no owner. That is the only way to get a partition, so none ever has two owners.
import { isSameAssignment } from '../assignors/assignor.ts'
import { range } from '../assignors/range.ts'
import { uniform } from '../assignors/uniform.ts'
import type { Settings } from '../settings.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerStep } from './context.ts'
import { type Held, type Member, MemberState, nothing, type PartitionList } from './member.ts'
import type { SubscribedTopics } from './subscriptions.ts'

const assignors = { range, uniform }

/** The pause between two assignments for each thousand members and partitions. Members that start together then share one. */
const pauseMsPerThousand = 5

/** The assignor that most members ask for. The order of the setting breaks a tie. */
export function assignorOf({ members }: ConsumerGroup, settings: Settings): keyof typeof assignors {
  const votes = Map.groupBy(members.values(), ({ profile }) => profile.assignor)
  const votesFor = (name: string): number => votes.get(name)?.length ?? 0
  return settings.groupConsumerAssignors.reduce((best, name) =>
    votesFor(name) > votesFor(best) ? name : best,
  )
}

/** Computes the targets for the current group epoch, and writes those that have changed. */
export function assignTargets(group: ConsumerGroup, topics: SubscribedTopics, step: ConsumerStep): void {
  const cohorts = group.subscriptions.all().map((subscription) => ({
    topics: group
      .namesOf(subscription)
      .map((name) => topics.byName.get(name))
      .filter((topic) => topic !== undefined),
    members: [...subscription.members],
  }))
  const targets = assignors[assignorOf(group, step.settings)](cohorts)
  for (const member of group.members.values()) {
    const target = targets.get(member.memberId)!
    if (!isSameAssignment(target, member.target)) group.setTarget(member, target, step)
  }
  group.completeAssignment(step)
  const thousands = Math.floor((group.members.size + topics.partitionCount) / 1_000)
  group.nextAssignmentAtMs = step.nowMs + thousands * pauseMsPerThousand
}

/**
 * Moves a member as far towards its target as is safe.
 *
 * @param owned - what the member reports; null if that has not changed
 * @returns whether its assigned partitions have changed
 */
export function reconcile(
  group: ConsumerGroup,
  member: Member,
  owned: PartitionList | null,
  step: ConsumerStep,
): boolean {
  const { current, target } = member
  const epoch = group.assignmentEpoch
  if (current.state === MemberState.stable && current.epoch === epoch) return false
  if (ownsAny(owned, current.revoking)) return false

  const [assigned, revoking] = [
    new Map<string, Map<number, number>>(),
    new Map<string, Map<number, number>>(),
  ]
  for (const [topicId, epochs] of current.assigned) {
    const wanted = new Set(target.get(topicId))
    for (const [partition, since] of epochs)
      put(wanted.has(partition) ? assigned : revoking, topicId, partition, since)
  }
  if (ownsAny(owned, revoking)) {
    group.setCurrent(member, { ...current, state: MemberState.unrevoked, assigned, revoking }, step)
    return true
  }

  let state: number = MemberState.stable
  let hasChanged = revoking.size > 0
  for (const [topicId, partitions] of target)
    for (const partition of partitions) {
      if (assigned.get(topicId)?.has(partition) === true) continue
      const isFree =
        !group.isOwned(topicId, partition) || current.revoking.get(topicId)?.has(partition) === true
      if (isFree) put(assigned, topicId, partition, epoch)
      else state = MemberState.unreleased
      hasChanged ||= isFree
    }
  if (!hasChanged && state === current.state && epoch === current.epoch) return false
  const previousEpoch = epoch === current.epoch ? current.previousEpoch : current.epoch
  group.setCurrent(member, { epoch, previousEpoch, state, assigned, revoking: nothing }, step)
  return hasChanged
}

function ownsAny(owned: PartitionList | null, held: Held): boolean {
  if (held.size === 0) return false
  return (
    owned?.some(({ topicId, partitions }) => partitions.some((each) => held.get(topicId)?.has(each))) ?? true
  )
}

function put(
  held: Map<string, Map<number, number>>,
  topicId: string,
  partition: number,
  epoch: number,
): void {
  held.getOrInsertComputed(topicId, () => new Map()).set(partition, epoch)
}

import { assertInvariant } from '@quorate/base/internal'
import type { Assignment } from '../assignors/assignor.ts'
import type { ConsumerStep } from './context.ts'
import { bytesOfNames } from './limits.ts'
import { type Current, listOfHeld, listOfTarget, type Member, MemberState, type Profile } from './member.ts'
import { type SubscribedTopics, type Subscription, Subscriptions } from './subscriptions.ts'

export type ConsumerGroupState = 'Assigning' | 'Empty' | 'Reconciling' | 'Stable'

/** The topics that a regular expression has matched. */
export interface Matches {
  readonly topicNames: readonly string[]
  /** The version of the cluster's metadata that was searched, and when. -1 if that was another coordinator. */
  readonly version: number
  readonly matchedAtMs: number
  /** No member is asked to match it again before this time. */
  refreshAtMs: number
}

/** The state of a KIP-848 group. Each method that takes a step writes the records of its change. */
export class ConsumerGroup {
  readonly groupId: string
  readonly members = new Map<string, Member>()
  readonly subscriptions = new Subscriptions()
  readonly regexes = new Map<string, Matches>()
  /** Counts the changes that require a new target assignment. */
  epoch = 0
  topicsHash = 0
  /** The group epoch for which the targets were computed, and the wall-clock time of that. */
  assignmentEpoch = 0
  assignmentTimestamp = 0
  /** Targets are not computed again before this time. */
  nextAssignmentAtMs = -Infinity
  /** Whether a member may have been removed since the targets were computed. */
  hasLostMembers = true
  /** Undefined if they must be looked up again. */
  topics: SubscribedTopics | undefined
  /** The sums of {@link keyBytesOf} and {@link profileBytesOf}. */
  keyBytes = 0
  profileBytes = 0
  readonly #byInstance = new Map<string, Member>()
  /** The partitions that any member owns, by topic id. */
  readonly #owned = new Map<string, Set<number>>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get state(): ConsumerGroupState {
    if (this.members.size === 0) return 'Empty'
    if (this.epoch > this.assignmentEpoch) return 'Assigning'
    for (const { current } of this.members.values())
      if (current.state !== MemberState.stable || current.epoch !== this.assignmentEpoch) return 'Reconciling'
    return 'Stable'
  }

  byInstance(instanceId: string): Member | undefined {
    return this.#byInstance.get(instanceId)
  }

  isOwned(topicId: string, partition: number): boolean {
    return this.#owned.get(topicId)?.has(partition) === true
  }

  /** The names that a subscription lists or matches, without repeats. */
  namesOf(
    { topicNames, regex }: Subscription,
    matched = this.regexes.get(regex ?? '')?.topicNames,
  ): readonly string[] {
    return matched === undefined ? topicNames : [...new Set([...topicNames, ...matched])]
  }

  subscribedNames(): ReadonlySet<string> {
    return new Set(this.subscriptions.all().flatMap((subscription) => this.namesOf(subscription)))
  }

  /** Adds a member without writing records. */
  add(member: Member): void {
    this.members.set(member.memberId, member)
    this.keyBytes += keyBytesOf(this.groupId, member.memberId)
    this.#index(member)
    this.#own(member.current, true)
  }

  remove(member: Member, step: ConsumerStep): void {
    this.members.delete(member.memberId)
    this.keyBytes -= keyBytesOf(this.groupId, member.memberId)
    this.#unindex(member)
    this.#own(member.current, false)
    for (const type of ['current', 'target', 'member'] as const)
      step.records.push({ type, key: this.#keyOf(member), value: null })
  }

  setProfile(member: Member, profile: Profile, step: ConsumerStep): void {
    this.#unindex(member)
    member.profile = profile
    this.#index(member)
    step.records.push({ type: 'member', key: this.#keyOf(member), value: profile })
  }

  setTarget(member: Member, target: Assignment, step: ConsumerStep): void {
    member.target = target
    step.records.push({ type: 'target', key: this.#keyOf(member), value: { topics: listOfTarget(target) } })
  }

  setCurrent(member: Member, current: Current, step: ConsumerStep): void {
    this.#own(member.current, false)
    for (const [topicId, epochs] of current.assigned)
      for (const partition of epochs.keys())
        assertInvariant(!this.isOwned(topicId, partition), 'a partition that is gained has no owner')
    this.#own(current, true)
    member.current = current
    member.revocationDeadlineMs =
      current.state === MemberState.unrevoked ? step.deadline(member.profile.rebalanceTimeoutMs) : Infinity
    const value = {
      ...current,
      assigned: listOfHeld(current.assigned),
      revoking: listOfHeld(current.revoking),
    }
    step.records.push({ type: 'current', key: this.#keyOf(member), value })
  }

  bumpEpoch(step: ConsumerStep): void {
    const value = { epoch: ++this.epoch, topicsHash: this.topicsHash }
    step.records.push({ type: 'groupEpoch', key: { groupId: this.groupId }, value })
  }

  /** Declares that the members' targets are those of the current group epoch. */
  completeAssignment(step: ConsumerStep): void {
    this.assignmentEpoch = this.epoch
    this.assignmentTimestamp = step.wallTimeMs
    this.hasLostMembers = false
    const value = { epoch: this.epoch, timestamp: step.wallTimeMs }
    step.records.push({ type: 'assignmentEpoch', key: { groupId: this.groupId }, value })
  }

  dropUnusedRegexes(step: ConsumerStep): void {
    if (this.regexes.size === 0) return
    const used = new Set(this.subscriptions.all().map(({ regex }) => regex))
    for (const regex of this.regexes.keys()) {
      if (used.has(regex)) continue
      this.regexes.delete(regex)
      step.records.push({ type: 'regex', key: { groupId: this.groupId, regex }, value: null })
    }
  }

  /** Writes the tombstones of an empty group. */
  delete(step: ConsumerStep): void {
    const key = { groupId: this.groupId }
    step.records.push({ type: 'assignmentEpoch', key, value: null })
    this.dropUnusedRegexes(step)
    step.records.push({ type: 'groupEpoch', key, value: null })
  }

  #keyOf({ memberId }: Member): { readonly groupId: string; readonly memberId: string } {
    return { groupId: this.groupId, memberId }
  }

  #index(member: Member): void {
    this.subscriptions.add(member)
    this.profileBytes += profileBytesOf(member.profile)
    if (member.instanceId !== null) this.#byInstance.set(member.instanceId, member)
  }

  #unindex(member: Member): void {
    if (this.subscriptions.delete(member)) this.topics = undefined
    this.profileBytes -= profileBytesOf(member.profile)
    if (member.instanceId !== null) this.#byInstance.delete(member.instanceId)
  }

  #own({ assigned, revoking }: Current, isOwned: boolean): void {
    for (const [topicId, epochs] of [...assigned, ...revoking]) {
      const owned = this.#owned.get(topicId) ?? new Set<number>()
      for (const partition of epochs.keys()) owned[isOwned ? 'add' : 'delete'](partition)
      if (owned.size > 0) this.#owned.set(topicId, owned)
      else this.#owned.delete(topicId)
    }
  }
}

/** What a member adds to a batch that has a record for every member, apart from the value. */
export function keyBytesOf(groupId: string, memberId: string): number {
  return 32 + Buffer.byteLength(groupId + memberId)
}

export function profileBytesOf({
  instanceId,
  rackId,
  clientId,
  clientHost,
  regex,
  topicNames,
}: Profile): number {
  return (
    Buffer.byteLength(`${instanceId}${rackId}${clientId}${clientHost}${regex}`) + bytesOfNames(topicNames)
  )
}

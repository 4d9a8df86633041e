import { hash } from 'node:crypto'
import type { Topic } from '../assignors/assignor.ts'
import { type Failure, failure } from '../failure.ts'
import type { ClusterView } from './context.ts'
import { limits } from './limits.ts'
import type { Member, Profile } from './member.ts'

export type Subscription = Pick<Profile, 'regex' | 'topicNames'>

/** The existing topics that a group subscribes to, in one version of the cluster's metadata. */
export interface SubscribedTopics {
  readonly version: number
  readonly byName: ReadonlyMap<string, Topic | undefined>
  readonly partitionCount: number
  /** Changes when one of the topics is created, expanded, deleted or replaced. */
  readonly hash: number
}

/** The members of a group by subscription. */
export class Subscriptions {
  readonly #byKey = new Map<string, Subscription & { readonly members: Set<Member> }>()
  readonly #keys = new Map<Member, string>()

  all(): (Subscription & { readonly members: ReadonlySet<Member> })[] {
    return [...this.#byKey.values()]
  }

  /** The distinct subscriptions if `member` had `next`, or undefined if they would be the same as now. */
  ifChanged(member: Member | undefined, next: Subscription): Subscription[] | undefined {
    const [before, after] = [member && this.#keys.get(member), keyOf(next)]
    const dropped = before === undefined ? undefined : this.#byKey.get(before)
    const isDropped = dropped?.members.size === 1
    if (before === after || (this.#byKey.has(after) && !isDropped)) return undefined
    const kept = this.all().filter((subscription) => !isDropped || subscription !== dropped)
    return this.#byKey.has(after) ? kept : [...kept, next]
  }

  /** Adds a member. Its profile then shares the list of names with the others of its subscription. */
  add(member: Member): void {
    const { topicNames, regex } = member.profile
    const key = keyOf(member.profile)
    const shared = this.#byKey.getOrInsertComputed(key, () => ({
      topicNames,
      regex,
      members: new Set<Member>(),
    }))
    this.#keys.set(member, key)
    shared.members.add(member)
    member.profile = { ...member.profile, topicNames: shared.topicNames }
  }

  /** @returns whether it was the last member with its subscription */
  delete(member: Member): boolean {
    const key = this.#keys.get(member)!
    const { members } = this.#byKey.get(key)!
    this.#keys.delete(member)
    members.delete(member)
    return members.size === 0 && this.#byKey.delete(key)
  }
}

function keyOf({ regex, topicNames }: Subscription): string {
  return hash('sha256', JSON.stringify([regex || null, topicNames]), 'base64')
}

/** Looks up the topics of a group, and checks its limits. */
export function lookUpTopics(
  subscriptions: readonly Subscription[],
  namesOf: (subscription: Subscription) => readonly string[],
  cluster: ClusterView,
  maxPartitions: number,
): Failure | SubscribedTopics {
  const byName = new Map<string, Topic | undefined>()
  const facts: string[] = []
  let [entries, partitionCount] = [0, 0]
  for (const subscription of subscriptions) {
    const names = namesOf(subscription)
    if ((entries += names.length) > limits.subscriptionEntries)
      return tooMany(`${limits.subscriptionEntries} topics, summed over its distinct subscriptions`)
    for (const name of names) {
      if (byName.has(name)) continue
      const topic = cluster.topic(name)
      if (byName.set(name, topic).size > limits.topics) return tooMany(`${limits.topics} topics`)
      if (topic === undefined) continue
      partitionCount += topic.partitionCount
      facts.push(`${topic.topicId} ${topic.partitionCount}`)
    }
  }
  if (partitionCount > maxPartitions) return tooMany(`${maxPartitions} partitions`)
  const digest = hash('sha256', facts.toSorted().join(), 'buffer')
  return { version: cluster.version, byName, partitionCount, hash: digest.readUIntBE(0, 6) }
}

function tooMany(limit: string): Failure {
  return failure('GROUP_MAX_SIZE_REACHED', `a group may subscribe to at most ${limit}`)
}

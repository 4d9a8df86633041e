import { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerStep, sessionTimeoutMs } from './context.ts'
import { Member, MemberState, restoreCurrent } from './member.ts'
import type { ConsumerRecord } from './records.ts'

/**
 * Collects the last record of each key during a replay. Compaction leaves those in an order that the groups never went through,
 * such as a partition's new owner before its old one, so the groups are built only at the end.
 */
export class StoredGroups {
  readonly #records = new Map<string, Map<string, ConsumerRecord>>()

  replay(record: ConsumerRecord): void {
    const { type, key, value } = record
    const records = this.#records.get(key.groupId) ?? new Map<string, ConsumerRecord>()
    const name = `${type} ${'memberId' in key ? key.memberId : 'regex' in key ? key.regex : ''}`
    if (value === null) records.delete(name)
    else records.set(name, record)
    if (records.size > 0) this.#records.set(key.groupId, records)
    else this.#records.delete(key.groupId)
  }

  /** Builds the groups and starts their timers. */
  load(step: ConsumerStep): ConsumerGroup[] {
    const groups = Array.from(this.#records, ([groupId, records]) => restore(groupId, records.values(), step))
    this.#records.clear()
    return groups
  }
}

function restore(groupId: string, records: Iterable<ConsumerRecord>, step: ConsumerStep): ConsumerGroup {
  const group = new ConsumerGroup(groupId)
  const members = new Map<string, Member>()
  const memberOf = ({ memberId }: { readonly memberId: string }): Member =>
    members.getOrInsertComputed(memberId, () => new Member(memberId))
  for (const { type, key, value } of records) {
    if (value === null) continue
    switch (type) {
      case 'groupEpoch':
        group.epoch = value.epoch
        group.topicsHash = value.topicsHash
        break
      case 'assignmentEpoch':
        group.assignmentEpoch = value.epoch
        group.assignmentTimestamp = value.timestamp
        break
      case 'member':
        memberOf(key).profile = value
        break
      case 'target':
        memberOf(key).target = new Map(value.topics.map(({ topicId, partitions }) => [topicId, partitions]))
        break
      case 'current':
        memberOf(key).current = restoreCurrent(value)
        break
      case 'regex':
        group.regexes.set(key.regex, {
          ...value,
          version: -1,
          matchedAtMs: -Infinity,
          refreshAtMs: -Infinity,
        })
    }
  }
  for (const member of members.values()) {
    group.add(member)
    member.sessionDeadlineMs = step.deadline(sessionTimeoutMs(groupId, step))
    if (member.current.state === MemberState.unrevoked)
      member.revocationDeadlineMs = step.deadline(member.profile.rebalanceTimeoutMs)
  }
  return group
}

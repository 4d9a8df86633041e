import { array, int16, string, struct } from '@quorate/kafka-protocol/internal'
import type { ConsumerGroup } from '../consumer-groups/consumer-group.ts'
import type { GroupState, PartitionOffset, TopicPartition } from './events.ts'
import { type Member, Members } from './members.ts'
import { PendingOffsets } from './pending-offsets.ts'
import type { GroupRecord, StoredGroup } from './records.ts'

/** Limit for the subscriptions of a group, and separately for its assignments. Both are stored in one record. */
export const maxGroupBytes = 3 * 1024 * 1024

export const noBytes = new Uint8Array(0)

/** The start of the subscription of protocol type `consumer`, which all its versions share. */
const subscription = struct({ version: int16, topics: array(string) })

/** The offsets of one group, and its state in the classic protocol. The transitions are in rebalance.ts. */
export class Group {
  readonly id: string
  /** Committed offsets, by {@link offsetKey}. */
  readonly offsets = new Map<string, PartitionOffset>()
  readonly pendingOffsets = new PendingOffsets()
  /** Set while the group uses the protocol of KIP-848. The classic state is then empty. */
  consumers: ConsumerGroup | undefined
  members = new Members()
  state: GroupState = 'Empty'
  /** Wall-clock time of the last change of state; -1 if there was none. */
  stateTimestamp = -1
  generation = 0
  /** Such as `consumer` or `connect`. Empty for a group that only stores offsets. */
  protocolType = ''
  protocolName: string | null = null
  leaderId: string | null = null
  /** When the join phase ends, or after it, when members that have not sent SyncGroup are removed. */
  phaseDeadlineMs = Infinity
  /** Set during the first join phase of an empty group: the time up to which new members can extend it. */
  initialDelayLimitMs: number | undefined

  constructor(id: string) {
    this.id = id
  }

  get isEmpty(): boolean {
    return (this.consumers?.members.size ?? 0) === 0 && this.state === 'Empty'
  }

  get hasOffsets(): boolean {
    return this.offsets.size + this.pendingOffsets.size > 0
  }

  /** Applies the record of an offset. With a producer id, the offset is pending. */
  setOffset(offset: PartitionOffset, producerId?: number, write?: object): void {
    const key = offsetKey(offset)
    if (producerId !== undefined) return this.pendingOffsets.add(key, producerId, offset, write)
    this.offsets.set(key, offset)
    this.pendingOffsets.supersede(key)
  }

  /** Applies a tombstone, which removes pending offsets too, as compaction would. @returns whether there was an offset */
  deleteOffset(partition: TopicPartition): boolean {
    const key = offsetKey(partition)
    const wasPending = this.pendingOffsets.delete(key)
    return this.offsets.delete(key) || wasPending
  }

  /** A member's subscription for the selected protocol. */
  subscriptionOf({ protocols }: Member): Uint8Array {
    return protocols.find(({ name }) => name === this.protocolName)?.metadata ?? noBytes
  }

  /** The topics that the members consume, or `undefined` if their subscriptions cannot be read. */
  subscribedTopics(): ReadonlySet<string> | undefined {
    if (this.consumers !== undefined) return this.consumers.subscribedNames()
    if (this.members.size > 0 && this.protocolType !== 'consumer') return undefined
    const dialect = { version: 0, isFlexible: false }
    const protocols = this.members.all().flatMap((member) => member.protocols)
    try {
      return new Set(protocols.flatMap(({ metadata }) => subscription.decode(metadata, dialect).topics))
    } catch {
      return undefined
    }
  }

  toRecord(): GroupRecord {
    const { protocolType, generation, protocolName, leaderId, stateTimestamp } = this
    const members = Array.from(this.members.all(), (member) => ({
      ...member,
      subscription: this.subscriptionOf(member),
    }))
    const value = { protocolType, generation, protocolName, leaderId, stateTimestamp, members }
    return { type: 'group', key: { groupId: this.id }, value }
  }

  /** Replaces the membership with a stored one, or clears it. Offsets are retained. */
  restore(stored: StoredGroup | null): void {
    this.members = new Members()
    this.protocolType = stored?.protocolType ?? ''
    this.protocolName = stored?.protocolName ?? null
    this.generation = stored?.generation ?? 0
    this.leaderId = stored?.leaderId ?? null
    this.stateTimestamp = stored?.stateTimestamp ?? -1
    for (const { subscription: metadata, assignment, ...member } of stored?.members ?? []) {
      const protocols = [{ name: this.protocolName ?? '', metadata: new Uint8Array(metadata) }]
      this.members.set({
        ...member,
        protocols,
        assignment: new Uint8Array(assignment),
        expiresAtMs: Infinity,
      })
    }
    this.state = this.members.size > 0 ? 'Stable' : 'Empty'
  }
}

export function offsetKey({ topic, partition }: TopicPartition): string {
  return `${partition} ${topic}`
}

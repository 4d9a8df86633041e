import type { KafkaRequest, KafkaResponse } from '@quorate/kafka-protocol/codec'
import type { DescribeGroups, Heartbeat, JoinGroup, SyncGroup } from '@quorate/kafka-protocol/messages'
import type { ConsumerGroupState } from '../consumer-groups/consumer-group.ts'
import type { ConsumerGroupDescription } from '../consumer-groups/describe.ts'
import type { HeartbeatRequest } from '../consumer-groups/heartbeat-request.ts'
import type { HeartbeatResponse } from '../consumer-groups/heartbeat.ts'
import type { Failure } from '../failure.ts'
import type { Marker, Ticket, VerifiedProducer } from '../machine/machine.ts'
import type { CommittedOffset } from './records.ts'

/** Identifies a member. A static member (KIP-345) also has an instance id. */
export interface MemberIdentity {
  readonly memberId: string
  readonly groupInstanceId: string | null
}

export interface JoinRequest extends KafkaRequest<typeof JoinGroup> {
  readonly version: number
  readonly clientId: string
  readonly clientHost: string
  /** Random text for the member id, in case the member needs one. */
  readonly nonce: string
}

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

export type PartitionOffset = TopicPartition & CommittedOffset

/** `isPending` is set in place of an offset that an open transaction may change. */
export type FetchedOffset = PartitionOffset & { readonly isPending?: true }

export interface CommitRequest extends MemberIdentity {
  readonly groupId: string
  /** The member epoch in a KIP-848 group. Negative for a client that is not a member. */
  readonly generationId: number
  readonly offsets: readonly Omit<PartitionOffset, 'commitTimestamp'>[]
  /** Of an OffsetCommit request. */
  readonly version?: number
  /** Set if the offsets belong to a transaction. They are pending until its marker. */
  readonly producer?: VerifiedProducer
}

export type GroupState = 'CompletingRebalance' | 'Empty' | 'PreparingRebalance' | 'Stable'

export interface ListedGroup {
  readonly groupId: string
  readonly protocolType: string
  readonly groupState: ConsumerGroupState | GroupState
  readonly groupType: 'classic' | 'consumer'
}

interface OfGroup {
  readonly groupId: string
}

/** The requests of the state machine, and their responses. Every response may be a {@link Failure} instead. */
interface Exchanges {
  join: [JoinRequest, KafkaResponse<typeof JoinGroup>]
  sync: [KafkaRequest<typeof SyncGroup>, KafkaResponse<typeof SyncGroup>]
  heartbeat: [KafkaRequest<typeof Heartbeat>, undefined]
  consumerHeartbeat: [HeartbeatRequest, HeartbeatResponse]
  leave: [OfGroup & { readonly members: readonly MemberIdentity[] }, (Failure | undefined)[]]
  commit: [CommitRequest, undefined]
  /** Without `partitions`, all offsets of the group. */
  fetchOffsets: [
    OfGroup & {
      readonly partitions?: readonly TopicPartition[]
      readonly requireStable?: boolean
      /** Checked in a KIP-848 group. */
      readonly member?: { readonly memberId: string; readonly memberEpoch: number }
    },
    FetchedOffset[],
  ]
  deleteOffsets: [OfGroup & { readonly partitions: readonly TopicPartition[] }, (Failure | undefined)[]]
  describe: [OfGroup, NonNullable<KafkaResponse<typeof DescribeGroups>['groups']>[number]]
  describeConsumers: [OfGroup, ConsumerGroupDescription]
  delete: [OfGroup, undefined]
  list: [object, ListedGroup[]]
  marker: [Marker, undefined]
}

export type RequestType = keyof Exchanges
export type RequestOf<Type extends RequestType> = Exchanges[Type][0]
export type ResponseOf<Type extends RequestType> = Exchanges[Type][1] | Failure

/** A request that expects a response. */
export type RequestEvent = {
  [Type in RequestType]: { readonly type: Type; readonly ticket: Ticket; readonly request: RequestOf<Type> }
}[RequestType]

/** An input of the state machine. */
export type GroupEvent =
  | RequestEvent
  /** Removes expired offsets, offsets of deleted topics, and unused groups. */
  | { readonly type: 'expire'; readonly topicExists: (topicId: string) => boolean }

import type { Decoded } from '@quorate/kafka-protocol/codec'
import { bytes, int32, int64, string, struct, structs, uuid } from '@quorate/kafka-protocol/internal'
import { consumerLayouts, type ConsumerRecord } from '../consumer-groups/records.ts'
import { type RecordCodec, recordCodec } from '../machine/record-layout.ts'

// The records of `__consumer_offsets` have Apache Kafka's layout, so that its tools can read them.
const offsetKey = struct({ groupId: string, topic: string, partition: int32 })
const offsetValue = struct({
  offset: int64,
  leaderEpoch: int32,
  metadata: string,
  commitTimestamp: int64,
  topicId: uuid.tagged(0),
})
const groupKey = struct({ groupId: string })
const groupValue = struct({
  protocolType: string,
  generation: int32,
  protocolName: string.nullable(),
  leaderId: string.nullable(),
  stateTimestamp: int64,
  members: structs({
    memberId: string,
    instanceId: string.nullable(),
    clientId: string,
    clientHost: string,
    rebalanceTimeoutMs: int32,
    sessionTimeoutMs: int32,
    subscription: bytes,
    assignment: bytes,
  }),
})

const layouts = {
  ...consumerLayouts,
  offset: {
    key: offsetKey,
    keyDialect: { version: 1, isFlexible: false },
    value: offsetValue,
    valueDialect: { version: 4, isFlexible: true },
  },
  group: {
    key: groupKey,
    keyDialect: { version: 2, isFlexible: false },
    value: groupValue,
    valueDialect: { version: 3, isFlexible: false },
  },
} as const

/** A committed offset. `topicId` tells a topic from an earlier one with the same name. */
export type CommittedOffset = Decoded<typeof offsetValue>

/** A group as of its last completed rebalance. */
export type StoredGroup = Decoded<typeof groupValue>

/** A record of `__consumer_offsets`. A null value is a tombstone. */
export type GroupRecord =
  | ConsumerRecord
  | {
      readonly type: 'offset'
      readonly key: Decoded<typeof offsetKey>
      readonly value: CommittedOffset | null
    }
  | { readonly type: 'group'; readonly key: Decoded<typeof groupKey>; readonly value: StoredGroup | null }

export const { encode: encodeRecord, decode: decodeRecord }: RecordCodec<GroupRecord> =
  recordCodec<GroupRecord>(layouts)

import type { Decoded, Field } from '@quorate/kafka-protocol/codec'
import { array, int8, int32, int64, string, struct, structs, uuid } from '@quorate/kafka-protocol/internal'

const groupKey = struct({ groupId: string })
const memberKey = struct({ groupId: string, memberId: string })
const heldPartitions = structs({
  topicId: uuid,
  partitions: array(int32),
  assignmentEpochs: array(int32).nullable().default(null).tagged(0),
})

function layout<Key extends Field, Value extends Field>(type: number, key: Key, value: Value) {
  return {
    key,
    keyDialect: { version: type, isFlexible: false },
    value,
    valueDialect: { version: 0, isFlexible: true },
  }
}

/** The records of KIP-848 groups in `__consumer_offsets`, in Apache Kafka's layout. */
export const consumerLayouts = {
  groupEpoch: layout(3, groupKey, struct({ epoch: int32, topicsHash: int64.tagged(0) })),
  member: layout(
    5,
    memberKey,
    struct({
      instanceId: string.nullable(),
      rackId: string.nullable(),
      clientId: string,
      clientHost: string,
      topicNames: array(string),
      regex: string.nullable(),
      rebalanceTimeoutMs: int32,
      assignor: string.nullable(),
    }),
  ),
  assignmentEpoch: layout(6, groupKey, struct({ epoch: int32, timestamp: int64.tagged(0) })),
  target: layout(7, memberKey, struct({ topics: structs({ topicId: uuid, partitions: array(int32) }) })),
  current: layout(
    8,
    memberKey,
    struct({
      epoch: int32,
      previousEpoch: int32,
      state: int8,
      assigned: heldPartitions,
      revoking: heldPartitions,
    }),
  ),
  regex: layout(
    16,
    struct({ groupId: string, regex: string }),
    struct({ topicNames: array(string), version: int64, timestamp: int64 }),
  ),
}

type Layouts = typeof consumerLayouts

export type ValueOf<Type extends keyof Layouts> = Decoded<Layouts[Type]['value']>

/** A null value is a tombstone. */
export type ConsumerRecord = {
  [Type in keyof Layouts]: {
    readonly type: Type
    readonly key: Decoded<Layouts[Type]['key']>
    readonly value: ValueOf<Type> | null
  }
}[keyof Layouts]

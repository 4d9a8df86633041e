import { defineKafkaApi } from '../codec/api.ts'
import { array, structs } from '../codec/composites.ts'
import { bool, int16, int32, int64, string } from '../codec/primitives.ts'

const producer = { producerId: int64, producerEpoch: int16 }
const topicErrors = structs({
  name: string,
  partitions: structs({ partitionIndex: int32, errorCode: int16 }),
})

/** Versions 4 and 5 are for Apache Kafka's brokers. */
export const AddPartitionsToTxn = defineKafkaApi({
  name: 'AddPartitionsToTxn',
  key: 24,
  versions: [0, 3],
  flexibleSince: 3,
  request: {
    v3AndBelowTransactionalId: string,
    v3AndBelowProducerId: int64,
    v3AndBelowProducerEpoch: int16,
    v3AndBelowTopics: structs({ name: string, partitions: array(int32) }),
  },
  response: {
    throttleTimeMs: int32,
    resultsByTopicV3AndBelow: structs({
      name: string,
      resultsByPartition: structs({ partitionIndex: int32, partitionErrorCode: int16 }),
    }),
  },
})

export const AddOffsetsToTxn = defineKafkaApi({
  name: 'AddOffsetsToTxn',
  key: 25,
  versions: [0, 4],
  flexibleSince: 3,
  request: { transactionalId: string, ...producer, groupId: string },
  response: { throttleTimeMs: int32, errorCode: int16 },
})

export const EndTxn = defineKafkaApi({
  name: 'EndTxn',
  key: 26,
  versions: [0, 5],
  flexibleSince: 3,
  request: { transactionalId: string, ...producer, committed: bool },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    producerId: int64.since(5).default(-1),
    producerEpoch: int16.since(5).default(-1),
  },
})

export const WriteTxnMarkers = defineKafkaApi({
  name: 'WriteTxnMarkers',
  key: 27,
  versions: [1, 1],
  flexibleSince: 1,
  request: {
    markers: structs({
      ...producer,
      transactionResult: bool,
      topics: structs({ name: string, partitionIndexes: array(int32) }),
      coordinatorEpoch: int32,
    }),
  },
  response: { markers: structs({ producerId: int64, topics: topicErrors }) },
})

export const TxnOffsetCommit = defineKafkaApi({
  name: 'TxnOffsetCommit',
  key: 28,
  versions: [0, 5],
  flexibleSince: 3,
  request: {
    transactionalId: string,
    groupId: string,
    ...producer,
    generationId: int32.since(3).default(-1),
    memberId: string.since(3),
    groupInstanceId: string.since(3).nullable().default(null),
    topics: structs({
      name: string,
      partitions: structs({
        partitionIndex: int32,
        committedOffset: int64,
        committedLeaderEpoch: int32.since(2).default(-1),
        committedMetadata: string.nullable(),
      }),
    }),
  },
  response: { throttleTimeMs: int32, topics: topicErrors },
})

export const DescribeProducers = defineKafkaApi({
  name: 'DescribeProducers',
  key: 61,
  versions: [0, 0],
  flexibleSince: 0,
  request: { topics: structs({ name: string, partitionIndexes: array(int32) }) },
  response: {
    throttleTimeMs: int32,
    topics: structs({
      name: string,
      partitions: structs({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: string.nullable().default(null),
        activeProducers: structs({
          producerId: int64,
          producerEpoch: int32,
          lastSequence: int32.default(-1),
          lastTimestamp: int64.default(-1),
          coordinatorEpoch: int32,
          currentTxnStartOffset: int64.default(-1),
        }),
      }),
    }),
  },
})

export const DescribeTransactions = defineKafkaApi({
  name: 'DescribeTransactions',
  key: 65,
  versions: [0, 0],
  flexibleSince: 0,
  request: { transactionalIds: array(string) },
  response: {
    throttleTimeMs: int32,
    transactionStates: structs({
      errorCode: int16,
      transactionalId: string,
      transactionState: string,
      transactionTimeoutMs: int32,
      transactionStartTimeMs: int64,
      ...producer,
      topics: structs({ topic: string, partitions: array(int32) }),
    }),
  },
})

export const ListTransactions = defineKafkaApi({
  name: 'ListTransactions',
  key: 66,
  versions: [0, 2],
  flexibleSince: 0,
  request: {
    stateFilters: array(string),
    producerIdFilters: array(int64),
    durationFilter: int64.since(1).default(-1),
    transactionalIdPattern: string.since(2).nullable().default(null),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    unknownStateFilters: array(string),
    transactionStates: structs({ transactionalId: string, producerId: int64, transactionState: string }),
  },
})

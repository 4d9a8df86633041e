import type { Decoded } from '@quorate/kafka-protocol/codec'
import {
  array,
  bool,
  int8,
  int16,
  int32,
  int64,
  string,
  struct,
  structs,
} from '@quorate/kafka-protocol/internal'
import { type RecordCodec, recordCodec } from '../machine/record-layout.ts'

// The records of `__transaction_state` have Apache Kafka's layout, so that its tools can read them.
const key = struct({ transactionalId: string })
const value = struct({
  producerId: int64,
  producerEpoch: int16,
  timeoutMs: int32,
  state: int8,
  topics: structs({ topic: string, partitions: array(int32) }).nullable(),
  updatedMs: int64,
  startMs: int64,
  previousProducerId: int64.default(-1).tagged(0),
  nextProducerId: int64.default(-1).tagged(1),
  clientVersion: int16.tagged(2),
  // Our own tag, far from Kafka's. Without it, a producer that retries an epoch bump after a failover would be fenced.
  lastEpoch: int16.default(-1).tagged(100),
  // Format 2. In format 1 a timeout looks like an abort by a newer producer, so the earlier producer stays fenced after both.
  hasTimedOut: bool.tagged(101),
})

/** The states of a transactional id, in the order of their numbers in a record. */
export const states = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const

export type TransactionState = (typeof states)[number]

export type StoredTransaction = Decoded<typeof value>

/** A record of `__transaction_state`. A null value is a tombstone. */
export interface TransactionRecord {
  readonly type: 'transaction'
  readonly key: Decoded<typeof key>
  readonly value: StoredTransaction | null
}

export const transactionCodec: RecordCodec<TransactionRecord> = recordCodec<TransactionRecord>({
  transaction: {
    key,
    keyDialect: { version: 0, isFlexible: false },
    value,
    valueDialect: { version: 1, isFlexible: true },
  },
})

import type { CancelSignal, Offset } from '@quorate/base'
import type { MemoryBudget } from '../memory/memory-budget.ts'
import type { MemoryLease } from '../memory/memory-pool.ts'
import type { PartitionFailure, PartitionResult } from '../partition/failure.ts'
import type { CoordinatorLink } from './coordinator-link.ts'
import type { ProducerStatus } from '../partition/producer-entry.ts'
import type { TransactionalAppend, Verification } from '../partition/producer-states.ts'

/** Identifies a partition. */
export interface PartitionId {
  readonly topicId: string
  readonly partitionId: number
}

/** A partition that the caller expects this broker to lead. */
export interface LeaderRequest extends PartitionId {
  /**
   * The leader epoch that the caller knows. An older one gets FENCED_LEADER_EPOCH, and a newer one UNKNOWN_LEADER_EPOCH.
   * @default -1, which is not checked
   */
  readonly currentLeaderEpoch?: number
}

/** A batch to append. */
export interface AppendRequest extends LeaderRequest {
  /** Exactly one RecordBatch v2. The broker takes ownership: it writes the offset into these bytes and may retain them. */
  readonly batch: Uint8Array
  /** 0 and 1 wait for the leader's disk. -1 waits for the high watermark and requires `min.insync.replicas`. */
  readonly acks: 0 | 1 | -1
  /** Milliseconds that `acks: -1` waits for the followers before REQUEST_TIMED_OUT. @default 30_000 */
  readonly timeoutMs?: number
  /** Called once the batch is validated and waits for the disk, or with the failure if it is rejected. */
  readonly onQueued?: (failure: PartitionFailure | undefined) => void
  /** Required for a transactional batch, and ignored for any other. */
  readonly transaction?: TransactionalAppend
  /** The batch is needed to end transactions, so it may use the reserve of a full disk, as markers do. @default false */
  readonly usesReserve?: boolean
}

/** A producer of a partition that the caller expects this broker to lead. */
export interface ProducerRequest extends LeaderRequest {
  readonly producerId: number
  readonly producerEpoch: number
}

/** A marker, which ends the transaction of a producer in one partition. */
export interface MarkerRequest extends ProducerRequest, Pick<AppendRequest, 'onQueued' | 'timeoutMs'> {
  /** At least that of the producer's last marker, or -1 if it has none. */
  readonly coordinatorEpoch: number
  readonly isCommit: boolean
  /** With 2 (KIP-890), `producerEpoch` must be above that of an open transaction. An administrator's abort uses 1. */
  readonly version: 1 | 2
}

/** Where a batch was appended. A retry by an idempotent producer gets the position of the original. */
export interface Appended {
  readonly baseOffset: Offset
  /** The offset after the batch. */
  readonly endOffset: Offset
  /** -1 unless the topic has `message.timestamp.type=LogAppendTime`. */
  readonly logAppendTimeMs: number
  readonly logStartOffset: Offset
}

/** One partition of a fetch. */
export interface FetchPartition extends LeaderRequest {
  readonly fetchOffset: Offset
  readonly maxBytes: number
}

/** A fetch from any number of partitions. */
export interface FetchRequest {
  /** Read in this order until `maxBytes` is reached. */
  readonly partitions: readonly FetchPartition[]
  /** Limit for the whole response, which the memory budget can lower. The first batch is returned even if it exceeds a limit. */
  readonly maxBytes: number
  /** The fetch waits until this many bytes are available, a partition fails, or `maxWaitMs` has passed. @default 1 */
  readonly minBytes?: number
  /** @default 0 */
  readonly maxWaitMs?: number
  /**
   * How far to read. `last-stable-offset` is `read_committed`. `log-end` includes records that are not committed yet; a coordinator
   * loads its state with it.
   * @default 'high-watermark'
   */
  readonly upTo?: 'high-watermark' | 'last-stable-offset' | 'log-end'
  /** Ends the wait early; the fetch then resolves with what it has. */
  readonly signal?: CancelSignal
  /**
   * Receives the memory of the returned batches, which the caller must release when it no longer holds them.
   * @default the memory is released when the fetch resolves
   */
  readonly onLease?: (lease: MemoryLease) => void
}

/** A consumer skips the transactional batches of this producer from `firstOffset` until its next abort marker. */
export interface AbortedTransaction {
  readonly producerId: number
  /** The transaction's first batch among those returned. */
  readonly firstOffset: Offset
}

/** The records of one partition. */
export interface Fetched {
  /** Whole batches in offset order. The first may begin before `fetchOffset`. Shared with the log: do not modify them. */
  readonly batches: readonly Uint8Array[]
  readonly highWatermark: Offset
  /** Every transaction below it has a committed marker. It lies between the log start offset and the high watermark. */
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  /** The offset after the last record on the leader's disk. */
  readonly logEndOffset: Offset
  /** With `last-stable-offset`, the aborted transactions that have records in `batches`, sorted by first offset. */
  readonly abortedTransactions?: readonly AbortedTransaction[]
}

/** An offset lookup. */
export interface ListOffsetRequest extends LeaderRequest {
  /**
   * Milliseconds since 1970, to find the first record at or after that time; or -1 for the offset that `upTo` names, -2 or -4 for
   * the log start offset, -3 for the record with the largest timestamp. As in Kafka, a marker counts as a record.
   */
  readonly timestamp: number
  /** A record at or after this offset is reported as not found, also if it has the largest timestamp. @default 'high-watermark' */
  readonly upTo?: 'high-watermark' | 'last-stable-offset'
}

/** The result of an offset lookup. A field is -1 if it does not apply or no record matches. */
export interface ListedOffset {
  readonly offset: Offset
  readonly timestamp: number
  readonly leaderEpoch: number
}

/** The largest leader epoch at or below the requested one, and the offset at which it ends. Both are -1 if it is unknown. */
export interface EpochEnd {
  readonly leaderEpoch: number
  readonly endOffset: Offset
}

/** A request to advance the log start offset. */
export interface DeleteRecordsRequest extends PartitionId {
  /** The new log start offset, or -1 for the high watermark. */
  readonly offset: Offset
  /** Milliseconds to wait for the followers before REQUEST_TIMED_OUT. @default 30_000 */
  readonly timeoutMs?: number
}

/** The size and offsets of a replica on this broker. */
export interface ReplicaStatus {
  readonly sizeBytes: number
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  readonly logEndOffset: Offset
  /** Present while the broker refuses appends for lack of space. */
  readonly isDiskFull?: true
  /** Present while the replica counts among {@link ReplicasHealth.stalledReplicas}. The text is for people, and may change. */
  readonly stallReason?: string
}

/** Conditions under which a broker rejects writes, or needs its operator. */
export interface ReplicasHealth {
  /** Led partitions whose ISR is smaller than `min.insync.replicas`. */
  readonly underMinIsrPartitions: number
  /** The storage refuses appends for lack of space. */
  readonly isDiskFull: boolean
  /** Writes that were refused for lack of space since the broker started. Any other failed write stops the broker or damages a replica. */
  readonly failedWrites: number
  /** Replicas that are damaged, or whose new copy is not in the ISR yet. */
  readonly damagedReplicas: number
  /** Replicas that wait until the logs of their partition are compared: after a restore of the metadata, or when none is known to be complete. */
  readonly heldReplicas: number
  /** The number of {@link KeptLogs}. */
  readonly keptLogs: number
  /**
   * Milliseconds since the first append of the oldest open transaction in a led partition, or 0. That partition's last stable offset
   * has not passed it since.
   */
  readonly oldestTransactionMs: number
  /**
   * Followed replicas that have been unable to fetch, or have fetched without advancing, for 15 s, and those whose next batch exceeds
   * the transport's frame limit.
   */
  readonly stalledReplicas?: number | undefined
  /** Names one stalled replica and the cause, if there is any. The text is for people, and may change. */
  readonly stallReason?: string | undefined
  /** The size of the disk and its free space, about a second ago; absent if the storage does not report them. */
  readonly totalBytes?: number | undefined
  readonly freeBytes?: number | undefined
}

/**
 * The logs that no replica uses, and that only the operator may delete: those that restored metadata does not know, and damaged
 * ones that may hold records which no replica has. The controller's `adoptTopic` returns them to service.
 */
export interface KeptLogs {
  /** The logs, each with its name in the storage and the partition that it belonged to. */
  list(): (PartitionId & { readonly name: string })[]
  /** Deletes a log. @throws BROKER_LOG_NOT_KEPT, and what the storage throws */
  remove(name: string): Promise<void>
  /** Renames a log, so that it can be adopted by another topic. @throws as `remove`; TypeError for an invalid id */
  move(name: string, topicId: string): Promise<void>
}

/** This broker became the leader of a partition, or stopped being it. */
export interface LeadershipChange extends PartitionId {
  readonly topicName: string
  readonly isLeader: boolean
  /** The epoch that was gained or lost. */
  readonly leaderEpoch: number
}

/**
 * The records of the partitions on a broker (Kafka's `ReplicaManager`).
 *
 * No method throws or rejects for a partition: failures are results. Every request can fail with UNKNOWN_TOPIC_OR_PARTITION,
 * NOT_LEADER_OR_FOLLOWER (also while the broker is fenced), FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH or KAFKA_STORAGE_ERROR.
 */
export interface Replicas {
  /** The budget of `memoryBudgetBytes`. A listener counts its requests and responses against it. */
  readonly memory: MemoryBudget

  /** The logs in this broker's storage that no replica uses. */
  readonly keptLogs: KeptLogs

  /** Carries requests between the transaction coordinators and the partition leaders of different brokers. */
  readonly coordinators: CoordinatorLink

  /**
   * Validates and appends a batch. Its place in the partition is fixed when this call returns, so the caller can start its next
   * request without waiting for the promise.
   *
   * A transactional batch needs an open transaction in its epoch or a valid token, and any other batch must not come from a producer
   * with an open transaction; otherwise the result is INVALID_TXN_STATE. A duplicate gets its original position regardless. At 5,000
   * open transactions in the partition, the first batch of another gets NOT_ENOUGH_REPLICAS. Control batches get INVALID_RECORD.
   *
   * Nothing is appended after CORRUPT_MESSAGE, INVALID_RECORD, INVALID_TIMESTAMP, MESSAGE_TOO_LARGE, NOT_ENOUGH_REPLICAS,
   * OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH or INVALID_TXN_STATE, nor after any failure that `onQueued` receives.
   * Otherwise the outcome is unknown after REQUEST_TIMED_OUT,
   * NOT_ENOUGH_REPLICAS_AFTER_APPEND, NOT_LEADER_OR_FOLLOWER or KAFKA_STORAGE_ERROR.
   */
  append(request: AppendRequest): Promise<PartitionResult<Appended>>

  /**
   * Call it before asking the coordinator whether a transaction includes the partition, and pass the token to `append`. A version 1 marker
   * of the producer, a change of leadership and a failed write invalidate it, and it expires like an idle producer. Fails with INVALID_PRODUCER_EPOCH.
   */
  verificationFor(request: ProducerRequest): PartitionResult<Verification>

  /**
   * Appends a marker as `append` does with `acks: -1`, whatever the topic's limits for batches are. A repeated marker, and one without
   * a transaction, are appended too. Nothing is appended after INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED or
   * INVALID_REQUEST, and a retry fails again. Any other failure can be retried.
   */
  writeMarker(request: MarkerRequest): Promise<PartitionResult<Appended>>

  /**
   * Backpressure: a promise while more than half of `maxBufferedBytes` waits for the disk or `maxWaitingRequests` is nearly
   * reached, otherwise `undefined`. Appends beyond those limits fail with REQUEST_TIMED_OUT. Others may be waiting too, so call it
   * again after each wait, and append as soon as it returns `undefined`.
   */
  drained(): Promise<void> | undefined

  /** Reads records, with one result for each requested partition, in order. Also fails with OFFSET_OUT_OF_RANGE. */
  fetch(request: FetchRequest): Promise<PartitionResult<Fetched>[]>

  /** Looks up a committed offset. Fails with OFFSET_NOT_AVAILABLE until a new leader knows its high watermark. */
  listOffset(request: ListOffsetRequest): Promise<PartitionResult<ListedOffset>>

  /** Finds where a leader epoch ends, so that a consumer can detect truncation. */
  endOffsetForEpoch(
    request: LeaderRequest & { readonly leaderEpoch: number },
  ): Promise<PartitionResult<EpochEnd>>

  /**
   * Deletes the records before an offset, and waits until every in-sync replica has done so. Fails with OFFSET_OUT_OF_RANGE above the
   * high watermark, and with POLICY_VIOLATION unless `cleanup.policy` includes `delete`.
   */
  deleteRecords(request: DeleteRecordsRequest): Promise<PartitionResult<{ readonly lowWatermark: Offset }>>

  /** Lists the idempotent and transactional producers of a partition. */
  producers(request: LeaderRequest): Promise<PartitionResult<{ readonly producers: ProducerStatus[] }>>

  /**
   * Enforces retention and compacts this broker's replica now, whatever `segment.ms`, `segment.bytes` and `min.cleanable.dirty.ratio`
   * say. It does what the topic's `cleanup.policy` allows, and respects `min.compaction.lag.ms` and `delete.retention.ms`. The
   * replica may be a follower.
   */
  compact(partition: PartitionId): Promise<PartitionResult<object>>

  /** Looks at every local replica, so call it at the interval of a monitoring system. */
  health(): ReplicasHealth

  /** Describes a replica, leader or follower. Returns `undefined` if this broker has none. */
  status(partition: PartitionId): ReplicaStatus | undefined

  /**
   * Calls `listener` for the partitions of one topic: at once for those that this broker leads, and then for every change. The
   * topic need not exist yet. Leadership is lost while the broker is fenced. A new epoch is reported as a loss and then a gain.
   *
   * @returns a function that ends the calls
   */
  watchLeadership(topicName: string, listener: (change: LeadershipChange) => void): () => void
}

/**
 * The broker: its life cycle, the delta applier, and the partitions that the cluster's metadata assigns to it.
 *
 * @packageDocumentation
 */
export { openBroker } from './open-broker.ts'
export type { Broker } from './broker-api.ts'
export type { ControllerChannel } from './controller-channel.ts'
export { createDeltaApplier } from './delta-applier/delta-applier.ts'
export type { DeltaApplier, DeltaApplierOptions } from './delta-applier/delta-applier.ts'
export type {
  AssignedPartition,
  ConfigChange,
  DeltaPublisher,
  LocalChanges,
} from './delta-applier/publisher.ts'
export { BrokerError } from './errors.ts'
export type { BrokerErrorCode } from './errors.ts'
export { salvagePartitionStorage } from './records/failures/salvage.ts'
export type { SalvageOptions } from './records/failures/salvage.ts'
export type { BrokerStateName } from './lifecycle/lifecycle-state.ts'
export type { MemoryBudget } from './records/memory/memory-budget.ts'
export type { MemoryLease, MemoryPool } from './records/memory/memory-pool.ts'
export { brokerMetrics } from './observing/metrics.ts'
export type {
  BrokerCounter,
  BrokerGauge,
  BrokerMetricDescription,
  BrokerMetrics,
} from './observing/metrics.ts'
export { metadataFetchIntervalMs } from './options.ts'
export type { BrokerOptions, EndPoint, IsrCandidate } from './options.ts'
export type { LocalPartition, LocalPartitions, Partition } from './delta-applier/local-partitions.ts'
export type { PartitionFailure, PartitionResult } from './records/partition/failure.ts'
export type { ProducerStatus } from './records/partition/producer-entry.ts'
export type { TransactionalAppend, Verification } from './records/partition/producer-states.ts'
export type { CoordinatorLink } from './records/replicas/coordinator-link.ts'
export type { ReplicationOptions } from './records/replication/options.ts'
export type {
  AbortedTransaction,
  Appended,
  AppendRequest,
  DeleteRecordsRequest,
  EpochEnd,
  Fetched,
  FetchPartition,
  FetchRequest,
  KeptLogs,
  LeaderRequest,
  LeadershipChange,
  ListedOffset,
  ListOffsetRequest,
  MarkerRequest,
  PartitionId,
  ProducerRequest,
  Replicas,
  ReplicasHealth,
  ReplicaStatus,
} from './records/replicas/replicas.ts'
export { replicationHandlers, replicationNeeds } from './records/replication/handlers.ts'
export type { PeerAddress, PeerClient } from './records/replication/peer-clients.ts'
export { openShardServer } from './own-data/shard-server.ts'
export type { ShardServer, ShardServerOptions } from './own-data/shard-server.ts'
export type { DiskLabel } from './own-data/shards/disk-label.ts'
export type { ShardFollower } from './own-data/shards/receiver.ts'
export type { ShardWrite } from './own-data/shards/shard-leader.ts'
export { openPartitionStorage } from './records/storage/disk-storage.ts'
export type { PartitionStorageOptions } from './records/storage/disk-storage.ts'
export type { OffsetRange } from './records/storage/gaps.ts'
export type { SalvagedLog } from './records/storage/salvage-storage.ts'
export { memoryPartitionStorage } from './records/storage/memory-storage.ts'
export type { MemoryPartitionStorageOptions } from './records/storage/memory-storage.ts'
export type {
  PartitionLog,
  PartitionStorage,
  PartitionWrite,
  StorageSpace,
} from './records/storage/partition-log.ts'

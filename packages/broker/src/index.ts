/**
 * A broker's life cycle, and the partitions it holds by the cluster's metadata.
 *
 * @packageDocumentation
 */
export { openBroker } from './broker.ts'
export type { Broker } from './broker.ts'
export { BrokerError } from './errors.ts'
export type { BrokerErrorCode } from './errors.ts'
export type { BrokerStateName } from './lifecycle/lifecycle.ts'
export { brokerMetrics } from './observing/metrics.ts'
export type { BrokerGauge, BrokerMetricDescription, BrokerMetrics } from './observing/metrics.ts'
export { metadataFetchIntervalMs } from './options.ts'
export type { BrokerOptions, EndPoint } from './options.ts'
export type { LocalPartition, LocalPartitions, Partition } from './replication/local-partitions.ts'

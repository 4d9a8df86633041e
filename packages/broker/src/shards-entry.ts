/**
 * What only the package `shards` needs. It loads nothing of Kafka's records. These names are outside the compatibility promise.
 *
 * @packageDocumentation
 */
export type { PartitionName } from './delta-applier/local-partitions.ts'
export { defaultSessionTimeoutMs } from './options.ts'
export { type HostedServer, maxLagCheck, openHostedServer } from './own-data/shard-server.ts'
export { Lookups, rememberKeys } from './own-data/shards/lookups.ts'
export type { Receiver } from './own-data/shards/receiver.ts'
export { decodeToken } from './own-data/shards/token.ts'
export { forEach, Serial } from './serial.ts'

/**
 * Sharded, replicated data. The application supplies a definition with tables, commands, queries and events, or the storage of one replica.
 *
 * @packageDocumentation
 */
export { defineShards, shardCommand, shardEvent, shardQuery, shardTable } from './built-in/definition.ts'
export type {
  ShardAt,
  ShardDefinition,
  ShardEvent,
  ShardProcedure,
  ShardRange,
  ShardTable,
  ShardTableReader,
  ShardTableWriter,
} from './built-in/definition.ts'
export { serveDefinition } from './built-in/serve-definition.ts'
export type { ServeDefinitionOptions } from './built-in/serve-definition.ts'
export type { ShardEventOf, ShardSubscribeOptions } from './built-in/subscription.ts'
export { connectDefinition } from './built-in/typed-client.ts'
export type { TypedShardClient } from './built-in/typed-client.ts'
export type { ShardCallOptions } from './client/calls.ts'
export { connectShards } from './client/connect-shards.ts'
export type { ConnectShardsOptions, ShardClient } from './client/connect-shards.ts'
export type { ShardName } from './client/routes.ts'
export { ShardError } from './errors.ts'
export type { ShardErrorCode } from './errors.ts'
export { compareVersions } from './format/version.ts'
export { shardMetrics } from './metrics.ts'
export type { ShardMetrics } from './metrics.ts'
export type { ServeShardsOptions } from './server/options.ts'
export { serveShards } from './server/serve-shards.ts'
export type { ShardService } from './server/serve-shards.ts'
export type { ShardInstallation, ShardReplica, ShardSnapshot, ShardStorage } from './storage.ts'

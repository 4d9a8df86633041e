/** Each has two forms. The one without a definition comes last, because `Parameters` and `ReturnType` use the last overload. */
import type { Controller } from '@quorate/controller'
import { isDefinition, type ShardDefinition } from './built-in/definition.ts'
import { type ServeDefinitionOptions, withDefinition } from './built-in/serve-definition.ts'
import { connectDefinition, type TypedShardClient } from './built-in/typed-client.ts'
import { type ConnectShardsOptions, openClient, type ShardClient } from './client/connect-shards.ts'
import { openDisk } from './server/disk.ts'
import type { ServeShardsOptions } from './server/options.ts'
import { serveOn, type ShardService } from './server/serve-shards.ts'

/**
 * Starts a server for a definition, which keeps its replicas in a LevelDB under `path`. It verifies every file first, and then registers
 * in the background; `broker.ready()` waits for that. After a failed write or a damaged read it hands over its shards, and resolves
 * `broker.failed`; exit then, and start it again.
 *
 * @throws TypeError for invalid options; SHARD_LOCKED, SHARD_STORAGE_MISMATCH, SHARD_STORAGE_FAILED, SHARD_REVISION_UNSUPPORTED,
 *   BROKER_STORAGE_MISMATCH, TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID
 */
export function serveShards<D extends Controller = Controller>(
  definition: ShardDefinition,
  options: ServeDefinitionOptions<D>,
): Promise<ShardService>
/**
 * Starts a server that replicates every partition that the controller assigns to it, as a state machine on `storage`. It registers
 * in the background; `broker.ready()` waits for that.
 *
 * Writes and reads are linearizable. A write is acknowledged once every replica of the ISR has stored it, and the ISR has
 * `min.insync.replicas`. It checks the label and every stored version before it registers or removes anything.
 *
 * @throws TypeError for invalid options; SHARD_LOCKED, SHARD_STORAGE_MISMATCH, SHARD_STORAGE_FAILED, SHARD_REVISION_UNSUPPORTED,
 *   BROKER_STORAGE_MISMATCH, TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID
 */
export function serveShards<Change, Query, D extends Controller = Controller>(
  options: ServeShardsOptions<Change, Query, D>,
): Promise<ShardService>
export async function serveShards(
  first: ShardDefinition | ServeShardsOptions,
  second?: ServeDefinitionOptions,
): Promise<ShardService> {
  if (!isDefinition(first)) return serveOn(first, openDisk)
  const { options, extension } = withDefinition(first, second!)
  return serveOn(options, openDisk, {}, extension)
}

/**
 * Creates a typed client of the servers of a definition. It connects on the first call.
 *
 * @throws TypeError for invalid options
 */
export function connectShards<Definition>(
  definition: Definition & ShardDefinition,
  options: ConnectShardsOptions,
): TypedShardClient<Definition extends ShardDefinition ? Definition : never>
/**
 * Creates a client of servers with a storage of your own. It connects on the first call. The type arguments are those of the servers'
 * `ShardStorage`.
 *
 * @throws TypeError for invalid options
 */
export function connectShards<Change = unknown, Result = unknown, Query = unknown, Answer = unknown>(
  options: ConnectShardsOptions,
): ShardClient<Change, Result, Query, Answer>
export function connectShards(
  first: ShardDefinition | ConnectShardsOptions,
  second?: ConnectShardsOptions,
): TypedShardClient | ShardClient {
  return isDefinition(first) ? connectDefinition(first, second!) : openClient(first).client
}

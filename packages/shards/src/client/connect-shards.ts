import {
  checkedOptions,
  type Clock,
  fields,
  integer,
  list,
  type Logger,
  number,
  onlyFields,
  optional,
  type Random,
  text,
  withDefault,
} from '@quorate/base'
import { errorMessage, loggerOption } from '@quorate/base/internal'
import { packWithin, unpackValue } from '@quorate/store/internal'
import type { Address, LoginCredentials, Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { ShardError } from '../errors.ts'
import { limitsOf } from '../limits.ts'
import { readApi, writeApi } from '../protocol/client-apis.ts'
import { Connections } from '../protocol/connections.ts'
import { portChecks } from '../server/options.ts'
import { type BackupPorts, exportShard, importShard } from './backups.ts'
import { Calls, type ShardCallOptions, signalOf } from './calls.ts'
import { Routes, type ShardName } from './routes.ts'
import { Servers } from './servers.ts'

/** Options of {@link connectShards} and `connectDefinition`. */
export interface ConnectShardsOptions {
  /** The addresses of some shard servers. They name the leaders, which the client must also reach. */
  readonly servers: readonly Address[]
  /**
   * The id that `beginCluster` has set. A client never leaves the cluster that has first served it. With this option, that cannot be a
   * cluster with another id. @default that of the first server that serves it
   */
  readonly clusterId?: string
  /** @default TCP */
  readonly transport?: Transport
  /** The client's login, such as `scramLogin`. @default anonymous, or the subject of its certificate */
  readonly credentials?: LoginCredentials
  /** Milliseconds for one call with its retries, or for one piece of an export or import. @default 30_000 */
  readonly timeoutMs?: number
  /** Receives each retry at `debug`, and the warnings of subscriptions. @default those warnings go to `process.emitWarning` */
  readonly logger?: Logger
  /** @default systemClock */
  readonly clock?: Clock
  /** @default systemRandom */
  readonly random?: Random
}

/**
 * Calls the leaders of shards. It retries reads, and writes that were certainly not written. Concurrent calls have no order.
 *
 * Changes, queries and results may hold what a store's rows may: JSON's values, `undefined`, `bigint`, `Uint8Array`, `Date`, `Map` and `Set`.
 * Their objects and arrays are frozen. Each method may throw SHARD_NOT_FOUND, SHARD_NOT_AUTHORIZED, SHARD_UNAVAILABLE or SHARD_CLOSED, and nothing is then
 * written. It throws a TypeError for an invalid name or an unknown option.
 */
export interface ShardClient<
  Change = unknown,
  Result = unknown,
  Query = unknown,
  Answer = unknown,
> extends AsyncDisposable {
  /**
   * Applies a change of up to about 1 MiB and 100,000 elements once, and resolves with its result when every replica of the ISR has stored it.
   *
   * @throws SHARD_INPUT_INVALID, SHARD_INPUT_TOO_LARGE or SHARD_STORAGE_FAILED, and nothing is written; SHARD_OUTCOME_UNKNOWN or the
   *   signal's reason, and the write may survive; SHARD_RESULT_INVALID, and it is written
   */
  write(shard: ShardName, change: Change, options?: ShardCallOptions): Promise<Result>
  /**
   * Runs a linearizable query, with a result of up to 8 MiB.
   *
   * @throws SHARD_INPUT_INVALID, SHARD_INPUT_TOO_LARGE, SHARD_STORAGE_FAILED, SHARD_RESULT_INVALID, the signal's reason
   */
  read(shard: ShardName, query: Query, options?: ShardCallOptions): Promise<Answer>
  /**
   * The number of a topic's shards. Each call asks a server, which waits up to 1 s for the newest metadata. Call it after a topic was
   * deleted and created again: until then, a write may still reach the deleted one.
   */
  shardCount(topicName: string, options?: ShardCallOptions): Promise<number>
  /**
   * Yields the bytes of a snapshot that has every write that was acknowledged before the iteration began. Writes continue meanwhile.
   * The server drops an export that is not read for a minute.
   *
   * @throws SHARD_TRANSFER_LOST, SHARD_STORAGE_FAILED, the signal's reason
   */
  export(shard: ShardName, options?: ShardCallOptions): AsyncIterable<Uint8Array>
  /**
   * Installs an export on all replicas of a shard that has never been written, as one write. The shard may be in another cluster.
   *
   * @param source - the bytes of `export`, whole or in chunks of any size. It may be the export of any partition
   * @throws SHARD_NOT_EMPTY, SHARD_SNAPSHOT_INVALID, SHARD_REVISION_UNSUPPORTED, SHARD_TRANSFER_LOST, SHARD_STORAGE_FAILED or the
   *   source's error, and nothing is written; SHARD_OUTCOME_UNKNOWN or the signal's reason, and all of it may survive
   */
  import(
    shard: ShardName,
    source: Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
    options?: ShardCallOptions,
  ): Promise<void>
  /** Closes the connections. Pending calls reject with SHARD_CLOSED or SHARD_OUTCOME_UNKNOWN. Idempotent. */
  close(): Promise<void>
}

const optionsCheck = onlyFields({
  servers: list(text(4_096), { min: 1, max: 1_024 }),
  clusterId: optional(text(1_000)),
  timeoutMs: withDefault(number({ above: 0, max: 2 ** 31 - 1 }), 30_000),
  logger: loggerOption,
  ...portChecks,
})
const nameCheck = fields({ topicName: text(249), partitionId: integer(0) })

/**
 * Creates a client of the servers that `serveShards` has started. It connects on the first call. The type arguments are those of the
 * servers' `ShardStorage`.
 *
 * @throws TypeError for invalid options
 */
export function connectShards<Change = unknown, Result = unknown, Query = unknown, Answer = unknown>(
  options: ConnectShardsOptions,
): ShardClient<Change, Result, Query, Answer> {
  return openClient('connectShards', options).client as ShardClient<Change, Result, Query, Answer>
}

/** A client, with the parts that a typed one is built on. */
interface OpenedClient extends BackupPorts {
  readonly client: ShardClient
  readonly inputBytes: number
}

/** @throws TypeError for invalid options */
export function openClient(caller: string, options: ConnectShardsOptions): OpenedClient {
  const {
    servers: given,
    clusterId,
    timeoutMs,
    credentials,
    clock,
    random,
    logger,
    ...rest
  } = checkedOptions(caller, optionsCheck, options)
  const transport = rest.transport ?? tcp({ clock, logger })
  const { inputBytes, pieceBytes } = limitsOf(transport)
  const connections = new Connections({
    transport,
    clock,
    random,
    logger,
    ...(credentials && { credentials }),
  })
  const routes = new Routes(new Servers({ given, clusterId, connections, random }), clock, timeoutMs)
  const close = (): Promise<void> => connections.close()
  const callPorts = { connections, routes, timeoutMs, clock, random, logger }
  const calls = new Calls(callPorts)
  const ports = { ...callPorts, calls, pieceBytes }
  const call = async (
    kind: 'read' | 'write',
    shard: ShardName,
    input: unknown,
    how: ShardCallOptions | undefined,
  ): Promise<unknown> => {
    const signal = signalOf(kind, how)
    const name = checkedOptions(kind, nameCheck, shard)
    const isRepeatable = kind === 'read'
    const body = { bytes: packInput(input, inputBytes) }
    const { response } = await calls.send(name, isRepeatable ? readApi : writeApi, body, {
      isRepeatable,
      signal,
    })
    return unpackResult(response)
  }
  const client: ShardClient = {
    write: (shard, change, how) => call('write', shard, change, how),
    read: (shard, query, how) => call('read', shard, query, how),
    async shardCount(topicName, how) {
      const signal = signalOf('shardCount', how)
      const name = checkedOptions('shardCount', nameCheck, { topicName, partitionId: 0 })
      return calls.retry(signal, (deadlineMs) =>
        calls.until(deadlineMs, routes.count(name.topicName), signal),
      )
    },
    export: (shard, how) =>
      exportShard(checkedOptions('export', nameCheck, shard), signalOf('export', how), ports),
    import: async (shard, source, how) =>
      importShard(checkedOptions('import', nameCheck, shard), source, signalOf('import', how), ports),
    close,
    [Symbol.asyncDispose]: close,
  }
  return { ...ports, client, inputBytes }
}

export function packInput(input: unknown, maxBytes: number): Uint8Array {
  let bytes: Uint8Array
  try {
    bytes = packWithin(input, Infinity)
  } catch (cause) {
    throw new ShardError('SHARD_INPUT_INVALID', `the input cannot be sent: ${errorMessage(cause)}`, { cause })
  }
  if (bytes.length <= maxBytes) return bytes
  throw new ShardError(
    'SHARD_INPUT_TOO_LARGE',
    `the input has ${bytes.length} bytes, and the limit is ${maxBytes}`,
  )
}

export function unpackResult(bytes: Uint8Array): unknown {
  try {
    return unpackValue(bytes)
  } catch (cause) {
    const message = `the request has succeeded, but its result cannot be read: ${errorMessage(cause)}`
    throw new ShardError('SHARD_RESULT_INVALID', message, { cause })
  }
}

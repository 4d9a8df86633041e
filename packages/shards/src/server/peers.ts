/** Both ends of the requests between servers. */
import { errorCode, type Logger } from '@quorate/base'
import type { ControllerChannel, ShardFollower } from '@quorate/broker'
import { decodeToken, type HostedServer, Lookups, type PartitionName } from '@quorate/broker/internal-shards'
import { addressOfEndPoint } from '@quorate/controller/internal'
import { type Api, handle, type HandledApi, type RpcClient, RpcError } from '@quorate/transport'
import { refusalOf, ShardError } from '../errors.ts'
import { keyOf } from '../format/keys.ts'
import { isSame } from '../format/position.ts'
import type { Connections } from '../protocol/connections.ts'
import { type Append, appendShardsApi, confirmApi } from '../protocol/frame-apis.ts'
import { type ReplicaEnd, replicationApis, type StepName } from '../protocol/replication-apis.ts'
import { type StorageCalls, storageFailed } from '../replica/storage-calls.ts'
import type { LocalShards } from './local-shards.ts'
import type { Authorize } from './security.ts'

/** What a server needs to follow. */
export interface FollowerPorts {
  /** Undefined until the server is open. */
  readonly hosted: () => Pick<HostedServer, 'follow' | 'server'> | undefined
  readonly store: Pick<ControllerChannel, 'image' | 'offset' | 'restoredAt'>
  readonly shards: LocalShards
  readonly calls: StorageCalls
  readonly authorize: Authorize
  readonly logger: Logger
}

export function remoteEnd(
  { brokerId, token, signal }: ShardFollower,
  clientOf: (id: number) => RpcClient,
): ReplicaEnd {
  return async (name, request) => {
    const api = replicationApis[name] as Api<unknown, never>
    return clientOf(brokerId).request(api, { ...request, token }, { signal })
  }
}

/** @throws SHARD_UNAVAILABLE, SHARD_CLOSED */
export function peerClient(
  brokerId: number,
  store: Pick<ControllerChannel, 'image'>,
  connections: Connections,
): RpcClient {
  const endPoint = Lookups.of(store.image).broker(brokerId)?.endPoints[0]
  if (endPoint === undefined)
    throw new ShardError('SHARD_UNAVAILABLE', `broker ${brokerId} is not registered`)
  return connections.to(addressOfEndPoint(endPoint))
}

export function followerHandlers({ hosted, shards, calls }: FollowerPorts): HandledApi[] {
  return Object.entries(replicationApis).map(([name, api]) =>
    handle(api as Api<{ readonly token: string }>, async (request) => {
      try {
        const open = hosted()
        if (open === undefined) throw new ShardError('SHARD_UNAVAILABLE', 'the server is starting')
        // A new copy would wait for the replica, and keep its place from the copies of other shards.
        const copied = name === 'state' ? decodeToken(request.token) : undefined
        if (copied !== undefined && calls.isHeld(keyOf(copied)))
          throw new ShardError('SHARD_BUSY', "a call of the follower's storage holds the replica")
        const step = (partition: PartitionName): Promise<unknown> => {
          const { replica } = shards.opened(partition)
          return replica.locked(() => replica.step(name as StepName, request))
        }
        const response = await open.follow(request.token, step, true)
        if (calls.failure !== undefined) throw storageFailed(calls.failure)
        return response
      } catch (error) {
        if (errorCode(error) === 'BROKER_NOT_FOLLOWER')
          throw new RpcError('BROKER_NOT_FOLLOWER', (error as Error).message)
        throw error instanceof ShardError ? refusalOf(error) : error
      }
    }),
  )
}

/** The requests that many shards share. Only a server with a definition has them. */
export function frameHandlers({
  hosted,
  store,
  shards,
  calls,
  authorize,
  logger,
}: FollowerPorts): HandledApi[] {
  // The leader repeats the append alone, and then gets the error.
  const onError = (err: unknown): number => {
    logger.debug({ err }, 'a group of a frame is not stored')
    return 0
  }
  const tryAppend = ([token, previous, group]: Append): Promise<number> => {
    const append = (partition: PartitionName): Promise<number> | number => {
      const { replica } = shards.opened(partition)
      if (replica.isBusy || !isSame(previous, replica.position)) return 0
      return replica.locked(() => replica.append({ previous, groups: [group] })).then(() => 1)
    }
    return hosted()?.follow(token, append, false).catch(onError) ?? Promise.resolve(0)
  }
  return [
    handle(appendShardsApi, async (appends, context) => {
      authorize(replicationApis.append, undefined, context)
      const stored = Uint8Array.from(await Promise.all(appends.map(tryAppend)))
      if (calls.failure !== undefined) throw refusalOf(storageFailed(calls.failure))
      return stored
    }),
    handle(confirmApi, (_, context) => {
      authorize(replicationApis.append, undefined, context)
      const { image, offset, restoredAt = 0 } = store
      const broker = hosted()?.server.broker
      const registered = broker && Lookups.of(image).broker(broker.id)
      const own = registered?.brokerEpoch === broker?.brokerEpoch ? registered : undefined
      return {
        incarnationId: own?.incarnationId ?? null,
        brokerEpoch: own?.brokerEpoch ?? null,
        restoredAt,
        offset,
      }
    }),
  ]
}

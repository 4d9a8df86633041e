/** Both ends of the requests between servers. */
import { errorCode } from '@quorate/base'
import type { ControllerChannel, ShardFollower, ShardServer } from '@quorate/broker'
import { decodeToken } from '@quorate/broker/internal'
import { addressOfEndPoint } from '@quorate/controller/internal'
import { type Api, handle, type HandledApi, RpcError } from '@quorate/transport'
import { refusalOf, ShardError } from '../errors.ts'
import { keyOf } from '../format/keys.ts'
import type { Connections } from '../protocol/connections.ts'
import { type ReplicaEnd, replicationApis, type StepName } from '../protocol/replication-apis.ts'
import { type StorageCalls, storageFailed } from '../replica/storage-calls.ts'
import type { LocalShards } from './local-shards.ts'

export function remoteEnd(
  { brokerId, token, signal }: ShardFollower,
  store: Pick<ControllerChannel, 'image'>,
  connections: Connections,
): ReplicaEnd {
  return async (name, request) => {
    const endPoint = store.image.brokers.get(brokerId)?.endPoints[0]
    if (endPoint === undefined)
      throw new ShardError('SHARD_UNAVAILABLE', `broker ${brokerId} is not registered`)
    const api = replicationApis[name] as Api<unknown, never>
    return connections.to(addressOfEndPoint(endPoint)).request(api, { ...request, token }, { signal })
  }
}

/** @param server - returns `undefined` until the server is open */
export function followerHandlers(
  server: () => ShardServer | undefined,
  shards: LocalShards,
  calls: StorageCalls,
): HandledApi[] {
  return Object.entries(replicationApis).map(([name, api]) =>
    handle(api as Api<{ readonly token: string }>, async (request) => {
      try {
        const open = server()
        if (open === undefined) throw new ShardError('SHARD_UNAVAILABLE', 'the server is starting')
        // A new copy would wait for the replica, and keep its place from the copies of other shards.
        const copied = name === 'state' ? decodeToken(request.token) : undefined
        if (copied !== undefined && calls.isHeld(keyOf(copied)))
          throw new ShardError('SHARD_BUSY', "a call of the follower's storage holds the replica")
        const response = await open.accept(request.token, (partition) => {
          const { replica } = shards.opened(partition)
          return replica.locked(() => replica.step(name as StepName, request))
        })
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

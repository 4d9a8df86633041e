import type { Clock, Logger } from '@quorate/base'
import { within } from '@quorate/base/internal'
import type { Broker, ControllerChannel, DiskLabel } from '@quorate/broker'
import type { ControllerImage } from '@quorate/controller'
import { addressOfEndPoint, waitingOf } from '@quorate/controller/internal'
import { handle, type HandledApi, type RequestOf, type ResponseOf, type RpcContext } from '@quorate/transport'
import { refusalOf, releaseUnsupported, ShardError } from '../errors.ts'
import { unavailable } from '../leader/leader-ports.ts'
import {
  type locateApi,
  maxNamedServers,
  type Membership,
  servedLocateApi,
  type Server,
} from '../protocol/client-apis.ts'

/** What a server needs to name leaders. */
export interface LocatePorts {
  readonly store: Pick<ControllerChannel, 'barrier' | 'image'>
  /** Says whose the disk is, before the store has reached a controller. Undefined until an empty disk is labelled. */
  readonly label: () => DiskLabel | undefined
  /** Undefined while the server starts or closes. */
  readonly broker: () => Broker | undefined
  readonly clock: Clock
  readonly logger: Logger
}

type Located = Omit<ResponseOf<typeof locateApi>, keyof Membership>

/** Every response and refusal names the cluster, so that a client can tell a server in trouble from a foreign one. */
export function locateHandler(ports: LocatePorts): HandledApi {
  return handle(servedLocateApi, async (request, context) => {
    if (context.version === 0) throw refusalOf(releaseUnsupported('the client'))
    try {
      return { ...(await locate(request, context, ports)), ...membershipOf(ports, context) }
    } catch (error) {
      throw error instanceof ShardError ? refusalOf(error, membershipOf(ports, context)) : error
    }
  })
}

async function locate(
  { topicName, partitionId, clusterId, barrierMs }: RequestOf<typeof locateApi>,
  context: RpcContext,
  { store, broker, clock, logger }: LocatePorts,
): Promise<Located> {
  const find = (): Located | undefined => {
    const { topics, partitions, brokers } = store.image
    const [topic] = topics.where({ name: topicName })
    const partition = topic && partitions.get([topic.topicId, partitionId])
    if (partition === undefined) return undefined
    const { topicId, leader: id } = partition
    const endPoint = brokers.get(id)?.endPoints[0]
    const leader = endPoint === undefined ? null : { id, address: addressOfEndPoint(endPoint) }
    const count = partitions.rows.count(topicId)
    if (id !== -1 || context.version < 2) return { topicId, count, leader }
    return { topicId, count, leader, waiting: waitingOf(store.image, partition).message }
  }
  // The image of a server that is cut off would send clients to a deposed leader.
  if (broker()?.serving !== true) throw new ShardError('SHARD_UNAVAILABLE', 'the server is not serving')
  const own = store.image.clusterId
  if (clusterId !== undefined && clusterId !== own)
    throw new ShardError(
      'SHARD_UNAVAILABLE',
      `the server belongs to the cluster ${own}, and not to ${clusterId}`,
    )
  const barrier = (): Promise<unknown> => store.barrier({ signal: context.signal })
  // The client may have just created the topic.
  if (find() === undefined) await barrier().catch((error: unknown) => Promise.reject(unavailable(error)))
  else if (barrierMs !== undefined) {
    // Without a controller no topic changes either, so the image then has to do.
    const onError = (err: unknown): void => logger.debug({ err }, 'a topic is counted without a barrier')
    await within(clock, barrierMs, barrier().catch(onError))
  }
  const found = find()
  if (found !== undefined) return found
  throw new ShardError('SHARD_NOT_FOUND', `there is no topic ${topicName} with a partition ${partitionId}`)
}

function membershipOf({ store: { image }, label }: LocatePorts, { version }: RpcContext): Membership {
  const { clusterId = image.clusterId, storeId, restoredAt } = label() ?? {}
  const membership = { clusterId, servers: clusterId === image.clusterId ? someServers(image) : [] }
  if (version < 2 || typeof storeId !== 'string') return membership
  return { ...membership, store: { id: storeId, isRestored: restoredAt !== 0 } }
}

function someServers({ brokers }: ControllerImage): Server[] {
  const servers: Server[] = []
  for (const { brokerId, fenced, endPoints } of brokers) {
    if (fenced || endPoints[0]?.name !== 'SHARDS') continue
    if (servers.push({ id: brokerId, address: addressOfEndPoint(endPoints[0]) }) === maxNamedServers) break
  }
  return servers
}

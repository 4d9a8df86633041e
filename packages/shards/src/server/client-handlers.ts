import { hash } from 'node:crypto'
import { errorCode } from '@quorate/base'
import { responseGateOf } from '@quorate/transport/internal'
import type { Broker, ControllerChannel } from '@quorate/broker'
import { errorMessage } from '@quorate/broker/internal'
import { addressOfEndPoint } from '@quorate/controller/internal'
import { packValue, unpackValue } from '@quorate/store/internal'
import {
  type Api,
  type ApiHandler,
  handle,
  type HandledApi,
  type RequestOf,
  type ResponseOf,
} from '@quorate/transport'
import { z } from 'zod'
import { refusalOf, ShardError } from '../errors.ts'
import { type LeaderPorts, unavailable } from '../leader/leader-ports.ts'
import type { Shard } from '../leader/shard.ts'
import {
  endExportApi,
  exportApi,
  importApi,
  locateApi,
  readApi,
  type ShardAddress,
  writeApi,
} from '../protocol/client-apis.ts'
import type { LocalShards } from './local-shards.ts'

/** What the handlers of clients need from their server. */
export interface ClientPorts extends Pick<LeaderPorts, 'limits' | 'metrics'> {
  readonly store: Pick<ControllerChannel, 'barrier' | 'image'>
  readonly shards: LocalShards
  readonly change: z.ZodType
  readonly query: z.ZodType
  /** Undefined while the server starts or closes. */
  readonly broker: () => Broker | undefined
}

export function clientHandlers(ports: ClientPorts): HandledApi[] {
  const serve = <Request, Response>(
    api: Api<Request, Response>,
    handler: ApiHandler<Request, Response>,
  ): HandledApi =>
    handle(api, async (request, context) => {
      try {
        return await handler(request, context)
      } catch (error) {
        if (errorCode(error) === 'SHARD_BUSY') ports.metrics.add('shard_busy_refusals', 1)
        throw error instanceof ShardError ? refusalOf(error) : error
      }
    })
  return [
    serve(locateApi, (request, context) => locate(request, context, ports)),
    serve(writeApi, (request) => ledShard(request, ports).write(parsed('change', request.bytes, ports))),
    serve(readApi, (request, { peer }) => {
      const gate = responseGateOf(peer)
      return ledShard(request, ports).read(
        parsed('query', request.bytes, ports),
        gate && (() => gate.isBlocked),
      )
    }),
    // An export continues through an election.
    serve(exportApi, ({ stream, index, maxBytes, ...shard }, { principal }) =>
      (index === 0 ? ledShard(shard, ports) : transferredShard(shard, ports)).export({
        stream: streamOf(stream, principal),
        index,
        maxBytes,
      }),
    ),
    serve(endExportApi, ({ stream, ...shard }, { principal }) => {
      localShard(shard, ports)?.replica.abandon(streamOf(stream, principal))
      return null
    }),
    serve(importApi, async ({ stream, index, bytes, isLast, ...shard }, { principal }) => {
      if (bytes.length > ports.limits.inputBytes)
        throw new ShardError('SHARD_INPUT_TOO_LARGE', 'the piece is too large')
      await ledShard(shard, ports).import({ stream: streamOf(stream, principal), index, bytes, isLast })
      return null
    }),
  ]
}

/** A client must not reach the transfer of a copy, or of another principal. */
function streamOf(stream: string, principal: string): string {
  return `client ${hash('sha256', JSON.stringify([stream, principal]), 'base64url')}`
}

async function locate(
  { topicName, partitionId }: RequestOf<typeof locateApi>,
  context: { readonly signal: AbortSignal },
  ports: ClientPorts,
): Promise<ResponseOf<typeof locateApi>> {
  const { store } = ports
  const find = (): ResponseOf<typeof locateApi> | undefined => {
    const { topics, partitions, brokers } = store.image
    const [topic] = topics.where({ name: topicName })
    const partition = topic && partitions.get([topic.topicId, partitionId])
    if (partition === undefined) return undefined
    const { topicId, leader: id } = partition
    const endPoint = brokers.get(id)?.endPoints[0]
    const leader = endPoint === undefined ? null : { id, address: addressOfEndPoint(endPoint) }
    return { topicId, count: partitions.rows.count(topicId), leader }
  }
  // The image of a server that is cut off would send clients to a deposed leader.
  if (ports.broker()?.serving !== true) throw new ShardError('SHARD_UNAVAILABLE', 'the server is not serving')
  const known = find()
  if (known !== undefined) return known
  // The client may have just created the topic.
  await store
    .barrier({ signal: context.signal })
    .catch((error: unknown) => Promise.reject(unavailable(error)))
  const found = find()
  if (found !== undefined) return found
  throw new ShardError('SHARD_NOT_FOUND', `there is no topic ${topicName} with a partition ${partitionId}`)
}

function localShard(address: ShardAddress, { store, shards }: ClientPorts): Shard | undefined {
  return store.image.topics.get(address.topicId)?.name === address.topicName ? shards.get(address) : undefined
}

function transferredShard(address: ShardAddress, ports: ClientPorts): Shard {
  const shard = localShard(address, ports)
  if (shard !== undefined) return shard
  throw new ShardError('SHARD_TRANSFER_LOST', 'the replica has left this server; start the export again')
}

function ledShard(address: ShardAddress, ports: ClientPorts): Shard {
  const { topicId, topicName, partitionId } = address
  const shard = localShard(address, ports)
  const broker = ports.broker()
  if (
    shard !== undefined &&
    broker !== undefined &&
    ports.store.image.partitions.get([topicId, partitionId])?.leader === broker.id
  )
    return shard
  throw new ShardError(
    'SHARD_UNAVAILABLE',
    `the server does not lead ${topicName}-${partitionId}, or has not opened it`,
  )
}

/** @returns the schema's output, serialized. Defaults and transforms therefore run only here */
function parsed(kind: 'change' | 'query', input: Uint8Array, ports: ClientPorts): Uint8Array {
  const checkSize = (bytes: Uint8Array): Uint8Array => {
    const { inputBytes } = ports.limits
    if (bytes.length <= inputBytes) return bytes
    throw new ShardError(
      'SHARD_INPUT_TOO_LARGE',
      `the ${kind} has ${bytes.length} bytes, and the limit is ${inputBytes}`,
    )
  }
  checkSize(input)
  let output: Uint8Array
  try {
    const result = ports[kind].safeParse(unpackValue(input))
    if (!result.success) throw new Error(z.prettifyError(result.error).slice(0, 1_000))
    output = packValue(result.data)
  } catch (cause) {
    throw new ShardError('SHARD_INPUT_INVALID', `the ${kind} is invalid: ${errorMessage(cause)}`, { cause })
  }
  return checkSize(output)
}

import { hash } from 'node:crypto'
import { errorCode } from '@quorate/base'
import { type Api, type ApiHandler, handle, type HandledApi, type RpcContext } from '@quorate/transport'
import { responseGateOf } from '@quorate/transport/internal'
import type { z } from 'zod'
import { refusalOf, ShardError } from '../errors.ts'
import { type LeaderPorts, outcomeUnknown, unavailable } from '../leader/leader-ports.ts'
import type { Caller } from '../leader/request-queue.ts'
import type { Shard } from '../leader/shard.ts'
import {
  endExportApi,
  exportApi,
  importApi,
  readApi,
  type ShardAddress,
  writeApi,
} from '../protocol/client-apis.ts'
import { storageFailed } from '../replica/storage-calls.ts'
import { repackedInput } from './inputs.ts'
import type { LocalShards } from './local-shards.ts'
import { locateHandler, type LocatePorts } from './locate.ts'

/** What the handlers of clients need from their server. */
export interface ClientPorts extends LocatePorts, Pick<LeaderPorts, 'calls' | 'limits' | 'metrics'> {
  readonly shards: LocalShards
  readonly change: z.ZodType
  readonly query: z.ZodType
}

/** @param ifFailed - replaces a response if the storage has failed meanwhile */
export function clientHandler<Request, Response>(
  { calls, metrics }: ClientPorts,
  api: Api<Request, Response>,
  ifFailed: (cause: unknown) => ShardError,
  handler: ApiHandler<Request, Response>,
): HandledApi {
  return handle(api, async (request, context) => {
    try {
      const response = await handler(request, context)
      if (calls.failure !== undefined) throw ifFailed(storageFailed(calls.failure))
      return response
    } catch (error) {
      if (errorCode(error) === 'SHARD_BUSY') metrics.add('shard_busy_refusals', 1)
      throw error instanceof ShardError ? refusalOf(error) : error
    }
  })
}

export function clientHandlers(ports: ClientPorts): HandledApi[] {
  const { change, query, limits } = ports
  return [
    locateHandler(ports),
    clientHandler(ports, writeApi, outcomeUnknown, (request, context) =>
      ledShard(request, ports).write(
        repackedInput('change', change, request.bytes, limits),
        new RpcCaller(context, request.bytes.length),
      ),
    ),
    clientHandler(ports, readApi, unavailable, (request, context) =>
      ledShard(request, ports).read(
        repackedInput('query', query, request.bytes, limits),
        new RpcCaller(context, request.bytes.length),
      ),
    ),
    // An export continues through an election.
    clientHandler(ports, exportApi, unavailable, ({ stream, index, maxBytes, ...shard }, context) =>
      (index === 0 ? ledShard(shard, ports) : transferredShard(shard, ports)).export(
        { stream: streamOf(stream, context.principal), index, maxBytes },
        new RpcCaller(context, 0),
      ),
    ),
    clientHandler(ports, endExportApi, unavailable, ({ stream, ...shard }, { principal }) => {
      localShard(shard, ports)?.replica.abandon(streamOf(stream, principal))
      return null
    }),
    clientHandler(
      ports,
      importApi,
      outcomeUnknown,
      ({ stream, index, bytes, isLast, ...shard }, { principal }) => {
        if (bytes.length > limits.inputBytes)
          throw new ShardError('SHARD_INPUT_TOO_LARGE', 'the piece is too large')
        return ledShard(shard, ports).import({ stream: streamOf(stream, principal), index, bytes, isLast })
      },
    ),
  ]
}

export class RpcCaller implements Caller {
  readonly inputBytes: number
  readonly #context: RpcContext

  constructor(context: RpcContext, inputBytes: number) {
    this.inputBytes = inputBytes
    this.#context = context
  }

  hasLeft(): boolean {
    return this.#context.signal.aborted
  }

  isBlocked(): boolean {
    return responseGateOf(this.#context.peer)?.isBlocked === true
  }
}

/** A client must not reach the transfer of a copy, or of another principal. */
function streamOf(stream: string, principal: string): string {
  return `client ${hash('sha256', JSON.stringify([stream, principal]), 'base64url')}`
}

function localShard(address: ShardAddress, { store, shards }: ClientPorts): Shard | undefined {
  return store.image.topics.get(address.topicId)?.name === address.topicName ? shards.get(address) : undefined
}

function transferredShard(address: ShardAddress, ports: ClientPorts): Shard {
  const shard = localShard(address, ports)
  if (shard !== undefined) return shard
  throw new ShardError('SHARD_TRANSFER_LOST', 'the replica has left this server; start the export again')
}

export function ledShard(address: ShardAddress, ports: ClientPorts): Shard {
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

/** The requests of clients with a definition. A call takes the same steps alone and in a batch. */
import { handle, type HandledApi } from '@quorate/transport'
import { ShardError } from '../errors.ts'
import { blocked, outcomeUnknown, unavailable } from '../leader/leader-ports.ts'
import type { Caller, Response } from '../leader/request-queue.ts'
import type { Shard } from '../leader/shard.ts'
import { collectApi, dropApi, executeBatchApi, queryBatchApi } from '../protocol/batch-apis.ts'
import { type CommandRequest, executeApi, queryApi, type QueryRequest } from '../protocol/command-apis.ts'
import { checkQuery } from '../protocol/event-apis.ts'
import { isThenable } from '../replica/storage-calls.ts'
import type { Batches } from '../server/batches.ts'
import { bytesFor, clientHandler, type ClientPorts, ledShard } from '../server/client-handlers.ts'
import { type ShardDefinition, shardOf } from './definition.ts'
import { checkPlace } from './event-handlers.ts'
import type { Executor } from './executor.ts'
import type { TableStorage } from './table-storage.ts'

export interface CallParts {
  readonly definition: ShardDefinition
  readonly storage: TableStorage
  readonly executor: Executor
  readonly batches: Batches
}

export function callHandlers(
  { definition, storage, executor, batches }: CallParts,
  ports: ClientPorts,
): HandledApi[] {
  const routed = (request: QueryRequest): Shard => {
    const shard = ledShard(request, ports)
    checkRequest(request, definition, ports)
    // A view would retain the request of a whole batch, which the limit on waiting bytes does not count.
    if (shard.hasBacklog) request.input = new Uint8Array(request.input)
    return shard
  }
  const execute = (request: CommandRequest, caller: Caller): void =>
    routed(request).write(request.input, caller, request)
  const query = (request: QueryRequest, caller: Caller): void => {
    const shard = routed(request)
    if (request.name === checkQuery) return checkPlace(shard, storage, request, caller)
    const read = (): Response | Promise<Response> => {
      const outcome = shard.replica.stored.callNow('query', () =>
        executor.query(storage.replicaOf(request), request),
      )
      // After an error, the next leader serves it.
      return isThenable(outcome) ? outcome.catch(unavailable).then(responseOf) : responseOf(outcome)
    }
    shard.confirmed(read, request.input.length, caller)
  }
  return [
    clientHandler(ports, executeApi, outcomeUnknown, (request, context) =>
      bytesFor(context, request.input.length, (caller) => execute(request, caller)),
    ),
    clientHandler(ports, queryApi, unavailable, (request, context) =>
      bytesFor(context, request.input.length, (caller) => query(request, caller)),
    ),
    clientHandler(ports, executeBatchApi, outcomeUnknown, (batch, context) => {
      const { topicName, topicId, shards, clientId } = batch
      return batches.run(batch, context, ([partitionId, name, key, input, sequence, deadlineMs], caller) => {
        const attempt = 'first' as const
        const request = {
          topicName,
          partitionId,
          topicId,
          shards,
          name,
          input,
          key,
          clientId,
          sequence,
          deadlineMs,
          attempt,
        }
        ports.authorize(executeApi, request, context)
        if (caller.isBlocked()) throw blocked()
        execute(request, caller)
      })
    }),
    clientHandler(ports, queryBatchApi, unavailable, (batch, context) => {
      const { topicName, topicId, shards } = batch
      return batches.run(batch, context, ([partitionId, name, key, input], caller) => {
        const request = { topicName, partitionId, topicId, shards, name, input, key }
        ports.authorize(queryApi, request, context)
        query(request, caller)
      })
    }),
    clientHandler(ports, collectApi, outcomeUnknown, (name, context) => batches.collect(name, context)),
    handle(dropApi, (request, context) => {
      batches.drop(request, request.indexes, context)
      return null
    }),
  ]
}

function responseOf(outcome: Uint8Array | ShardError): Response {
  if (outcome instanceof ShardError) throw outcome
  return { bytes: outcome }
}

/** @throws SHARD_DEFINITION_MISMATCH, SHARD_INPUT_INVALID, SHARD_INPUT_TOO_LARGE */
function checkRequest(request: QueryRequest, { topic }: ShardDefinition, { limits }: ClientPorts): void {
  const { topicName, partitionId, shards, key, input } = request
  if (topicName !== topic.name || shards !== topic.numPartitions) {
    const message = `the client's definition is ${topicName} with ${shards} shards, but the leader's is ${topic.name} with ${topic.numPartitions}`
    throw new ShardError('SHARD_DEFINITION_MISMATCH', message)
  }
  if (key === null ? partitionId >= shards : shardOf(key, shards) !== partitionId)
    throw new ShardError('SHARD_INPUT_INVALID', `the request does not belong to shard ${partitionId}`)
  if (input.length > limits.inputBytes) {
    const message = `the input has ${input.length} bytes, and the limit is ${limits.inputBytes}`
    throw new ShardError('SHARD_INPUT_TOO_LARGE', message)
  }
}

/** The calls that a client with a definition sends to one leader in one turn of the event loop. See decision 107. */
import { defineApi, type RequestOf } from '@quorate/transport'
import { z } from 'zod'
import { isCount } from '../format/position.ts'
import { shardAddress } from './client-apis.ts'
import { clientId, maxKeyBytes, maxNameLength } from './command-apis.ts'

export const maxBatchedCalls = 256
/** Of a batch's inputs. */
export const maxBatchBytes = 65_536

/** The first attempt of a call. A query has zeros for the last two. */
export type BatchedCall = readonly [
  partitionId: number,
  name: string,
  key: string | null,
  input: Uint8Array,
  sequence: number,
  deadlineMs: number,
]

/** What ExecuteShard or QueryShard would have responded, or the code and message of its refusal. */
export type BatchedResult =
  | readonly [index: number, response: Uint8Array]
  | readonly [index: number, code: string, message: string]

function isCall(given: unknown): given is BatchedCall {
  return (
    Array.isArray(given) &&
    given.length === 6 &&
    isCount(given[0]) &&
    isText(given[1], maxNameLength) &&
    (given[2] === null || isText(given[2], maxKeyBytes)) &&
    given[3] instanceof Uint8Array &&
    isCount(given[4]) &&
    isCount(given[5])
  )
}

function areCalls(given: unknown): boolean {
  if (!Array.isArray(given) || given.length > maxBatchedCalls) return false
  let room = maxBatchBytes
  return given.every((call) => call === null || (isCall(call) && (room -= call[3].length) >= 0))
}

function isResult(given: unknown): boolean {
  if (!Array.isArray(given) || !isCount(given[0])) return false
  return given[1] instanceof Uint8Array || (typeof given[1] === 'string' && typeof given[2] === 'string')
}

function isText(given: unknown, maxLength: number): boolean {
  return typeof given === 'string' && given.length <= maxLength
}

/** `batch` counts the batches of the client. */
const name = { clientId, batch: z.int().min(0) }
export type BatchName = z.infer<z.ZodObject<typeof name>>

/**
 * `results` has the calls that have ended since the last response, and is empty only if the server has none of the batch left. `servedMs`
 * is the time for which the request has been at the server.
 */
export type BatchResponse = readonly [results: readonly BatchedResult[], servedMs: number]

const response = z.custom<BatchResponse>(
  (given) =>
    Array.isArray(given) && Array.isArray(given[0]) && given[0].every(isResult) && Number.isFinite(given[1]),
  'must be results of calls, and a time',
)

const request = z.object({
  ...name,
  topicName: shardAddress.topicName,
  topicId: shardAddress.topicId,
  shards: z.int().min(1),
  /** A call that was aborted before the request was sent is null. */
  calls: z.custom<readonly (BatchedCall | null)[]>(
    areCalls,
    `must be up to ${maxBatchedCalls} calls, with inputs of up to ${maxBatchBytes} bytes`,
  ),
})

/** It responds as soon as one command has ended, so that a slow shard delays no other. */
export const executeBatchApi = defineApi({
  key: 1_108,
  name: 'ExecuteShards',
  versions: [{ request, response }],
})
export type BatchRequest = RequestOf<typeof executeBatchApi>

export const queryBatchApi = defineApi({ key: 1_109, name: 'QueryShards', versions: [{ request, response }] })

/** Waits for further results of a batch. */
export const collectApi = defineApi({
  key: 1_117,
  name: 'CollectShardCalls',
  versions: [{ request: z.object(name), response }],
})

/** The client no longer waits for these calls of a batch. */
export const dropApi = defineApi({
  key: 1_118,
  name: 'DropShardCalls',
  versions: [
    {
      request: z.object({ ...name, indexes: z.array(z.int().min(0)).max(maxBatchedCalls) }),
      response: z.null(),
    },
  ],
})

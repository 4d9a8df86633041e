import { afterOthers, sleep } from '@quorate/base'
import type { Appended, PartitionFailure } from '@quorate/broker'
import { KafkaCode } from '@quorate/kafka-protocol'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { InitProducerId, Produce } from '@quorate/kafka-protocol/messages'
import { RpcError } from '@quorate/transport'
import { offsetsTopic } from '../cluster/topic-creator.ts'
import { codeOf, type Failure, failure, isFailure, statusOf } from '../failure.ts'
import { type Call, serve, type Services } from './handler.ts'
import { catchUpFor, topicIdFor } from './topic-lookup.ts'
import { isZstd } from './zstd.ts'

type Request = KafkaRequest<typeof Produce>
type Result = Appended | (Failure & Pick<PartitionFailure, 'recordErrors'>)

const firstVersionWithZstd = 7
const firstVersionWithStorageError = 4
/** Validating a batch decompresses it, so a small request can take long. */
const turnMs = 10
const noTransactions = failure('UNSUPPORTED_VERSION', 'transactions are not supported')

export const produce = serve(Produce, async (request, call, services) => {
  const { topicData, acks } = request
  const { quotas, clock, traffic } = services
  const overQuotaMs = quotas.charge('producer_byte_rate', call, 0)
  if (overQuotaMs > 0) await sleep(clock, overQuotaMs, call.signal)
  await catchUpFor(
    topicData.map(({ name }) => name),
    services,
  )
  const appends = await startAppends(request, call, services)
  const bytes = sizeOf(request)
  traffic.bytesIn += bytes
  const throttleTimeMs = quotas.charge('producer_byte_rate', call, bytes)
  // Every batch has its offsets now, so the producer's next request can share the disk write and the replication round.
  call.release()
  const results = await Promise.all(appends.map((ofTopic) => Promise.all(ofTopic)))
  for (const ofTopic of results)
    for (const result of ofTopic)
      if (!isFailure(result)) traffic.messagesIn += result.endOffset - result.baseOffset
  if (acks === 0) return closeOnFailure(results.flat())
  return {
    throttleTimeMs,
    responses: topicData.map(({ name, partitionData }, topic) => ({
      name,
      partitionResponses: partitionData.map(({ index }, at) => responseOf(index, results[topic]![at]!, call)),
    })),
  }
})

/** Hands the batches to their partitions in order, pausing while the disk is behind or other connections need a turn. */
async function startAppends(request: Request, call: Call, services: Services): Promise<Promise<Result>[][]> {
  const { replicas, clock } = services
  const appends: Promise<Result>[][] = []
  let turnEndsMs = clock.now() + turnMs
  for (const { name, partitionData } of request.topicData) {
    const topicId = topicIdFor('write', name, call, services)
    const ofTopic: Promise<Result>[] = []
    for (const { index: partitionId, records } of partitionData) {
      await replicas.drained()
      ofTopic.push(append({ name, topicId, partitionId, records }, request, call, services))
      if (clock.now() < turnEndsMs) continue
      await afterOthers()
      turnEndsMs = clock.now() + turnMs
    }
    appends.push(ofTopic)
  }
  return appends
}

interface Batch {
  readonly name: string
  readonly topicId: string | Failure
  readonly partitionId: number
  readonly records: Uint8Array | null
}

async function append(
  { name, topicId, partitionId, records }: Batch,
  { acks, timeoutMs, transactionalId }: Request,
  { version }: Call,
  { replicas }: Services,
): Promise<Result> {
  if (isFailure(topicId)) return topicId
  if (acks !== 0 && acks !== 1 && acks !== -1)
    return failure('INVALID_REQUIRED_ACKS', `acks must be 0, 1 or -1, not ${acks}`)
  if (transactionalId) return noTransactions
  if (name === offsetsTopic) return failure('INVALID_TOPIC_EXCEPTION', `clients cannot write to ${name}`)
  if (records === null) return failure('INVALID_RECORD', 'the request has no batch for this partition')
  if (version < firstVersionWithZstd && isZstd(records))
    return failure('UNSUPPORTED_COMPRESSION_TYPE', `zstd requires Produce version ${firstVersionWithZstd}`)
  return replicas.append({ topicId, partitionId, batch: records, acks, timeoutMs: Math.max(0, timeoutMs) })
}

function sizeOf({ topicData }: Request): number {
  let bytes = 0
  for (const { partitionData } of topicData)
    for (const { records } of partitionData) bytes += records?.length ?? 0
  return bytes
}

function responseOf(index: number, result: Result, { version }: Call) {
  if (!isFailure(result)) return { index, ...result }
  const recordErrors = result.recordErrors?.map(({ batchIndex, message }) => ({
    batchIndex,
    batchIndexErrorMessage: message,
  }))
  const status = statusOf(result)
  if (result.error === 'KAFKA_STORAGE_ERROR' && version < firstVersionWithStorageError)
    status.errorCode = KafkaCode.NOT_LEADER_OR_FOLLOWER
  return { index, ...status, baseOffset: -1, recordErrors }
}

/** With acks=0 there is no response. Closing the connection makes the client refresh its metadata, as with Kafka. */
function closeOnFailure(results: readonly Result[]): undefined {
  const failed = results.find(isFailure)
  if (failed === undefined) return undefined
  const { errorMessage } = statusOf(failed)
  throw new RpcError(
    'KAFKA_PRODUCE_FAILED',
    `a Produce request with acks=0 failed: ${failed.error}: ${errorMessage}`,
  )
}

export const initProducerId = serve(
  InitProducerId,
  async ({ transactionalId }, { access }, { producerIds }) => {
    if (transactionalId !== null) return { errorCode: codeOf(noTransactions), producerEpoch: -1 }
    const denied = access.allowsSomewhere('write', 'topic')
      ? undefined
      : access.denial('idempotentWrite', 'cluster')
    if (denied !== undefined) return { errorCode: codeOf(denied), producerEpoch: -1 }
    // The request's own id and epoch are ignored: a producer without a transactional id always gets a new id.
    const producerId = await producerIds.take()
    if (isFailure(producerId)) return { errorCode: KafkaCode.COORDINATOR_LOAD_IN_PROGRESS, producerEpoch: -1 }
    return { producerId, producerEpoch: 0 }
  },
)

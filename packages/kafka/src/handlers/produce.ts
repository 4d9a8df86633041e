import { sleep } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { Appended, AppendRequest, PartitionFailure } from '@quorate/broker'
import { KafkaCode } from '@quorate/kafka-protocol'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { Produce } from '@quorate/kafka-protocol/messages'
import { RpcError } from '@quorate/transport'
import { isInternal } from '../cluster/internal-topics.ts'
import { type Failure, failure, isFailure, statusOf } from '../failure.ts'
import type { VerifiedProducer } from '../machine/machine.ts'
import { type Call, serve, type Services } from './handler.ts'
import { groupRepeats } from './repeats.ts'
import { catchUpFor, topicIdFor } from './topic-lookup.ts'
import { type Verified, verifiedAgain, verifyProduce } from './verify-produce.ts'
import { isZstd } from './zstd.ts'

type Request = KafkaRequest<typeof Produce>
type Result = Appended | (Failure & Pick<PartitionFailure, 'recordErrors'>)

const firstVersionWithZstd = 7
const firstVersionWithStorageError = 4
const firstVersionWithAbortable = 11
/** A request can have 100,000 batches. */
const turnMs = 10
/** The rejected records that one response names. */
const maxRecordErrors = 1_000

export const produce = serve(Produce, async (request, call, services) => {
  const { topicData, acks } = request
  await hold(call, services)
  await catchUpFor(
    topicData.map(({ name }) => name),
    services,
  )
  const { transactionalId } = request
  const verified = transactionalId ? await verifyProduce(transactionalId, request, call, services) : undefined
  const started = await startAppends(request, verified, call, services)
  const bytes = sizeOf(request)
  services.traffic.bytesIn += bytes
  const throttleTimeMs = services.producerThrottle.charge(call, bytes)
  // Every batch has its offsets now, so the producer's next request can share the disk write and the replication round.
  call.release()
  const results = await Promise.all(
    started.map(({ partitions }) => Promise.all(partitions.map(({ result }) => result))),
  )
  if (acks === 0) return closeOnFailure(results.flat())
  return {
    throttleTimeMs,
    responses: started.map(({ name, partitions }, topic) => ({
      name,
      partitionResponses: partitions.map(({ index }, at) => responseOf(index, results[topic]![at]!, call)),
    })),
  }
})

/** Delays a producer above its quota. The delay ends early if other clients need the request's memory. */
async function hold(call: Call, { producerThrottle, clock }: Services): Promise<void> {
  const holdMs = producerThrottle.holdMs(call)
  if (holdMs > 0) await sleep(clock, holdMs, call.memory.waitSignal(call.signal)).catch(() => undefined)
}

interface StartedTopic {
  readonly name: string
  readonly partitions: { readonly index: number; readonly result: Promise<Result> }[]
}

/**
 * Hands the batches to their partitions one at a time, pausing while the disk is behind or other connections need a turn. The
 * batches of a repeated partition are appended in order until one is rejected, and share one result.
 */
async function startAppends(
  request: Request,
  verified: Failure | Verified | undefined,
  call: Call,
  services: Services,
): Promise<StartedTopic[]> {
  const { replicas, clock, traffic } = services
  const started: StartedTopic[] = []
  let recordErrorsLeft = maxRecordErrors
  const account = (result: Result): Result => {
    if (!isFailure(result)) traffic.messagesIn += result.endOffset - result.baseOffset
    if (!isFailure(result) || result.recordErrors === undefined) return result
    const recordErrors = result.recordErrors.slice(0, recordErrorsLeft)
    recordErrorsLeft -= recordErrors.length
    return { ...result, recordErrors }
  }
  let turnEndsMs = clock.now() + turnMs
  const topics = groupRepeats(
    request.topicData,
    ({ name }) => name,
    ({ partitionData }) => partitionData,
    ({ index }) => index,
  )
  for (const {
    topic: { name },
    partitions,
  } of topics) {
    const topicId = topicIdFor('write', name, call, services)
    const topic: StartedTopic = { name, partitions: [] }
    for (const batches of partitions) {
      const results: Promise<Result>[] = []
      for (const { index: partitionId, records } of batches) {
        if (clock.now() >= turnEndsMs) {
          await afterOthers()
          turnEndsMs = clock.now() + turnMs
        }
        // Other producers wake up too, and may fill the buffer again.
        for (let drained = replicas.drained(); drained !== undefined; drained = replicas.drained())
          await drained
        const producer = isFailure(verified) ? verified : verified?.get(records!)
        const { queued, result } = append(
          { name, topicId, partitionId, records, producer },
          request,
          call,
          services,
        )
        results.push(result.then(account))
        if (!(await queued)) break
      }
      topic.partitions.push({
        index: batches[0]!.index,
        result: results.length === 1 ? results[0]! : combined(results),
      })
    }
    started.push(topic)
  }
  return started
}

async function combined(results: readonly Promise<Result>[]): Promise<Result> {
  const all = await Promise.all(results)
  return all.find(isFailure) ?? all[0]!
}

interface Batch {
  readonly name: string
  readonly topicId: string | Failure
  readonly partitionId: number
  readonly records: Uint8Array | null
  /** Set for a batch of a transaction. */
  readonly producer: Failure | VerifiedProducer | undefined
}

/** `queued` resolves with whether the batch was accepted, before it is written. */
function append(
  batch: Batch,
  request: Request,
  call: Call,
  { replicas }: Services,
): { readonly queued: Promise<boolean>; readonly result: Promise<Result> } {
  const checked = appendRequestOf(batch, request, call)
  if (isFailure(checked)) return { queued: Promise.resolve(false), result: Promise.resolve(checked) }
  const { promise: queued, resolve } = Promise.withResolvers<boolean>()
  const result = replicas.append({ ...checked, onQueued: (rejection) => resolve(rejection === undefined) })
  return { queued, result: checked.transaction === undefined ? result : result.then(verifiedAgain) }
}

function appendRequestOf(
  { name, topicId, partitionId, records, producer }: Batch,
  { acks, timeoutMs }: Request,
  { version }: Call,
): AppendRequest | Failure {
  if (isFailure(topicId)) return topicId
  if (acks !== 0 && acks !== 1 && acks !== -1)
    return failure('INVALID_REQUIRED_ACKS', `acks must be 0, 1 or -1, not ${acks}`)
  if (isFailure(producer)) return producer
  if (isInternal(name)) return failure('INVALID_TOPIC_EXCEPTION', `clients cannot write to ${name}`)
  if (records === null) return failure('INVALID_RECORD', 'the request has no batch for this partition')
  if (version < firstVersionWithZstd && isZstd(records))
    return failure('UNSUPPORTED_COMPRESSION_TYPE', `zstd requires Produce version ${firstVersionWithZstd}`)
  return {
    topicId,
    partitionId,
    batch: records,
    acks,
    timeoutMs: Math.max(0, timeoutMs),
    ...(producer && { transaction: producer }),
  }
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
  if (result.error === 'INVALID_TXN_STATE' && version >= firstVersionWithAbortable)
    status.errorCode = KafkaCode.TRANSACTION_ABORTABLE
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

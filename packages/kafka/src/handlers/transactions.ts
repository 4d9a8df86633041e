import { KafkaCode } from '@quorate/kafka-protocol'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { AddOffsetsToTxn, AddPartitionsToTxn, EndTxn, InitProducerId } from '@quorate/kafka-protocol/messages'
import { isInternal, offsetsTopic } from '../cluster/internal-topics.ts'
import { partitionOfKey } from '../coordinator/shards.ts'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import type { Producer } from '../machine/machine.ts'
import { concurrent } from '../transactions/requests.ts'
import { type Call, serve, type Services } from './handler.ts'
import { groupRepeats } from './repeats.ts'
import { catchUpFor, ensureInternalTopic, topicIdFor, withPartition } from './topic-lookup.ts'

const firstEndTxnOfKip890 = 5
const notAttempted = failure('OPERATION_NOT_ATTEMPTED', 'another partition was rejected')

/** Versions before `firstVersion` do not know PRODUCER_FENCED. */
function errorCodeOf(result: unknown, { version }: Call, firstVersion: number): number {
  const code = codeOf(result)
  return code === KafkaCode.PRODUCER_FENCED && version < firstVersion
    ? KafkaCode.INVALID_PRODUCER_EPOCH
    : code
}

export const initProducerId = serve(InitProducerId, async (request, call, services) => {
  const { transactionalId } = request
  const result = await (transactionalId === null
    ? idempotentProducer(call, services)
    : transactionalProducer({ ...request, transactionalId }, call, services))
  return isFailure(result) ? { errorCode: errorCodeOf(result, call, 4), producerEpoch: -1 } : result
})

/** The request's own id and epoch are ignored: a producer without a transactional id always gets a new id. */
async function idempotentProducer({ access }: Call, { producerIds }: Services): Promise<Failure | Producer> {
  const denied = access.allowsSomewhere('write', 'topic')
    ? undefined
    : access.denial('idempotentWrite', 'cluster')
  if (denied !== undefined) return denied
  const producerId = await producerIds.take()
  if (isFailure(producerId)) return failure('COORDINATOR_LOAD_IN_PROGRESS', producerId.message)
  return { producerId, producerEpoch: 0 }
}

async function transactionalProducer(
  {
    transactionTimeoutMs: timeoutMs,
    ...request
  }: KafkaRequest<typeof InitProducerId> & { readonly transactionalId: string },
  { access, signal }: Call,
  { features, settings, transactions }: Services,
): Promise<Failure | Producer> {
  const refusal =
    access.denial('write', 'transactionalId', request.transactionalId) ?? (await features.transactions())
  if (refusal !== undefined) return refusal
  if ((request.producerId === -1) !== (request.producerEpoch === -1))
    return failure('INVALID_REQUEST', 'the producer id and the epoch must be given together')
  if (timeoutMs <= 0 || timeoutMs > settings.transactionMaxTimeoutMs)
    return failure('INVALID_TRANSACTION_TIMEOUT', `the limit is ${settings.transactionMaxTimeoutMs} ms`)
  return transactions.submit('init', { ...request, timeoutMs, signal })
}

/** Adds all partitions or none. */
export const addPartitionsToTxn = serve(AddPartitionsToTxn, async (request, call, services) => {
  const { v3AndBelowTransactionalId: transactionalId, v3AndBelowTopics: wanted } = request
  const denied = call.access.denial('write', 'transactionalId', transactionalId)
  await catchUpFor(
    wanted.map(({ name }) => name),
    services,
  )
  const topics = groupRepeats(
    wanted,
    ({ name }) => name,
    ({ partitions }) => partitions,
    (partition) => partition,
  ).map(({ topic: { name: topic }, partitions }) => {
    const topicId =
      denied ??
      (isInternal(topic)
        ? failure('TOPIC_AUTHORIZATION_FAILED', 'the topic is internal')
        : topicIdFor('write', topic, call, services))
    return {
      topic,
      partitions: partitions.map(([partition]) => ({
        topic,
        partition: partition!,
        topicId: withPartition(topicId, partition!, services),
      })),
    }
  })
  const partitions = topics.flatMap((topic) => topic.partitions)
  const producer = {
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
  }
  const result =
    denied ??
    (partitions.some(({ topicId }) => isFailure(topicId))
      ? notAttempted
      : await call.memory.unlessWanted(
          services.transactions.submit('add', {
            transactionalId,
            ...producer,
            partitions,
            signal: call.signal,
          }),
          concurrent,
          services.clock,
        ))
  return {
    resultsByTopicV3AndBelow: topics.map((topic) => ({
      name: topic.topic,
      resultsByPartition: topic.partitions.map(({ partition: partitionIndex, topicId }) => ({
        partitionIndex,
        partitionErrorCode: errorCodeOf(isFailure(topicId) ? topicId : result, call, 2),
      })),
    })),
  }
})

/** Clients send it before they look for the group's coordinator, so the offsets topic may not exist yet. */
export const addOffsetsToTxn = serve(AddOffsetsToTxn, async ({ groupId, ...producer }, call, services) => {
  const refusal =
    call.access.denial('write', 'transactionalId', producer.transactionalId) ??
    call.access.denial('read', 'group', groupId) ??
    (await ensureInternalTopic(offsetsTopic, call, services))
  if (refusal !== undefined) return { errorCode: codeOf(refusal) }
  const partition = partitionOfKey(services.store.image, offsetsTopic, groupId)?.partitionId
  if (partition === undefined) return { errorCode: KafkaCode.COORDINATOR_NOT_AVAILABLE }
  const result = await services.transactions.submit('add', {
    ...producer,
    partitions: [{ topic: offsetsTopic, partition }],
    signal: call.signal,
  })
  return { errorCode: errorCodeOf(result, call, 2) }
})

/** Responds once the decision is durable. The markers follow. */
export const endTxn = serve(EndTxn, async ({ committed: isCommit, ...producer }, call, { transactions }) => {
  const version = call.version >= firstEndTxnOfKip890 ? 2 : 1
  const result =
    call.access.denial('write', 'transactionalId', producer.transactionalId) ??
    (await transactions.submit('end', { ...producer, isCommit, version }))
  return isFailure(result) ? { errorCode: errorCodeOf(result, call, 2) } : result
})

import { afterOthers } from '@quorate/base/internal'
import type { PartitionId } from '@quorate/broker'
import { replicaProducers } from '@quorate/broker/internal'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import {
  DescribeProducers,
  DescribeTransactions,
  ListTransactions,
  WriteTxnMarkers,
} from '@quorate/kafka-protocol/messages'
import { codeOf, type Failure, failure, isFailure, statusOf } from '../failure.ts'
import { compilePattern } from '../pattern.ts'
import { states } from '../transactions/records.ts'
import { topicIdIn } from '../cluster/topic-ids.ts'
import { serve, type Services } from './handler.ts'
import { mapInTurns } from './in-turns.ts'
import { groupRepeats } from './repeats.ts'
import { topicIdFor } from './topic-lookup.ts'

/** Kafka has two more states, which are never stored. */
const knownStates: ReadonlySet<string> = new Set([...states, 'Dead', 'PrepareEpochFence'])
const turnMs = 10
/** The producers of one response. A partition has up to 10,000. */
const maxListedProducers = 20_000

/** Admin clients request these partitions again. */
const responseFull = failure('NOT_LEADER_OR_FOLLOWER', 'the response is full; request this partition again')

export const listTransactions = serve(
  ListTransactions,
  async (request, { access, signal }, { transactions, clock }) => {
    const { stateFilters, durationFilter, transactionalIdPattern: pattern } = request
    const matches = pattern ? await compilePattern(pattern) : () => true
    if (isFailure(matches)) return { errorCode: codeOf(matches) }
    const all = await transactions.list()
    if (isFailure(all)) return { errorCode: codeOf(all) }
    const [wantedStates, producerIds] = [new Set(stateFilters), new Set(request.producerIdFilters)]
    const startedBeforeMs = durationFilter < 0 ? Infinity : clock.wallTime() - durationFilter
    const transactionStates = []
    let turnEndsMs = clock.now() + turnMs
    for (const { transactionalId, producerId, state, startMs } of all) {
      if (clock.now() >= turnEndsMs) {
        await afterOthers()
        signal.throwIfAborted()
        turnEndsMs = clock.now() + turnMs
      }
      const isWanted =
        (wantedStates.size === 0 || wantedStates.has(state)) &&
        (producerIds.size === 0 || producerIds.has(producerId)) &&
        startMs < startedBeforeMs
      if (
        isWanted &&
        access.allows('describe', 'transactionalId', transactionalId) &&
        matches(transactionalId)
      )
        transactionStates.push({ transactionalId, producerId, transactionState: state })
    }
    return { unknownStateFilters: stateFilters.filter((state) => !knownStates.has(state)), transactionStates }
  },
)

export const describeTransactions = serve(
  DescribeTransactions,
  async (request, { access }, { transactions }) => {
    const describe = async (transactionalId: string) => {
      const found =
        access.denial('describe', 'transactionalId', transactionalId) ??
        (await transactions.submit('describe', { transactionalId }))
      if (isFailure(found)) return { transactionalId, errorCode: codeOf(found) }
      return {
        transactionalId,
        transactionState: states[found.state],
        transactionTimeoutMs: found.timeoutMs,
        transactionStartTimeMs: found.startMs,
        producerId: found.producerId,
        producerEpoch: found.producerEpoch,
        topics: found.topics?.filter(({ topic }) => access.allows('describe', 'topic', topic)),
      }
    }
    return { transactionStates: await mapInTurns(new Set(request.transactionalIds), describe) }
  },
)

export const describeProducers = serve(DescribeProducers, async (request, call, services) => {
  let room = maxListedProducers
  const describe = async (topicId: string | Failure, partitionId: number) => {
    const found = isFailure(topicId)
      ? topicId
      : room <= 0
        ? responseFull
        : await replicaProducers(services.replicas, { topicId, partitionId })
    if (!('producers' in found)) return { partitionIndex: partitionId, ...statusOf(found) }
    room -= found.producers.length
    const activeProducers = Array.from(found.producers, (each) => ({
      ...each,
      currentTxnStartOffset: each.transactionStartOffset,
    }))
    return { partitionIndex: partitionId, activeProducers }
  }
  const topics = []
  for (const { name, partitionIds } of distinct(request.topics)) {
    const topicId = topicIdFor('read', name, call, services)
    const partitions = []
    for (const partitionId of partitionIds) partitions.push(await describe(topicId, partitionId))
    if (topics.push({ name, partitions }) % 1_000 === 0) await afterOthers()
  }
  return { topics }
})

type WantedMarker = KafkaRequest<typeof WriteTxnMarkers>['markers'][number]

/** Lets an administrator abort a hanging transaction. Coordinators do not use this API, so it can do nothing else. */
export const writeTxnMarkers = serve(WriteTxnMarkers, async (request, { access }, services) => {
  const denied = access.denial(
    access.allows('clusterAction', 'cluster') ? 'clusterAction' : 'alter',
    'cluster',
  )
  const markers = []
  for (const marker of request.markers) {
    const topics = []
    for (const { name, partitionIds } of distinct(marker.topics)) {
      const topicId = topicIdIn(services.store.image, name) ?? ''
      const partitions = []
      for (const partitionId of partitionIds) {
        const result = denied ?? (await abort({ topicId, partitionId }, marker, services))
        partitions.push({ partitionIndex: partitionId, errorCode: codeOf(result) })
      }
      topics.push({ name, partitions })
    }
    markers.push({ producerId: marker.producerId, topics })
  }
  return { markers }
})

/** The marker has the partition's own epochs. Higher ones would fence the producer or its coordinator for good. */
async function abort(
  partition: PartitionId,
  marker: WantedMarker,
  { replicas, transactions }: Services,
): Promise<Failure | undefined> {
  if (marker.transactionResult)
    return failure('INVALID_REQUEST', 'only a coordinator can commit a transaction')
  const found = await replicas.producers(partition)
  if (found.error !== undefined) return found
  const known = found.producers.find(({ producerId }) => producerId === marker.producerId)
  if (known === undefined) return undefined
  const { producerId, producerEpoch, coordinatorEpoch, transactionStartOffset } = known
  if (marker.producerEpoch !== producerEpoch)
    return failure('INVALID_PRODUCER_EPOCH', `the epoch is ${producerEpoch}`)
  if (marker.coordinatorEpoch < coordinatorEpoch)
    return failure('TRANSACTION_COORDINATOR_FENCED', `the coordinator epoch is ${coordinatorEpoch}`)
  if (transactionStartOffset === -1) return undefined
  return transactions.markers.write(partition, {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    isCommit: false,
    version: 1,
  })
}

function distinct(
  topics: readonly { readonly name: string; readonly partitionIndexes: readonly number[] }[],
): { readonly name: string; readonly partitionIds: readonly number[] }[] {
  return groupRepeats(
    topics,
    ({ name }) => name,
    ({ partitionIndexes }) => partitionIndexes,
    (partition) => partition,
  ).map(({ topic: { name }, partitions }) => ({ name, partitionIds: partitions.map(([first]) => first!) }))
}

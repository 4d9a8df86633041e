import { getHeapStatistics } from 'node:v8'
import type { PartitionId, Replicas } from '@quorate/broker'
import { KafkaCode } from '@quorate/kafka-protocol'
import type { ControllerLink } from '../cluster/controller-link.ts'
import { transactionsTopic } from '../cluster/internal-topics.ts'
import type { ProducerIds } from '../cluster/producer-ids.ts'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import type { MachineKind } from '../machine/machine.ts'
import {
  type IdEvent,
  type ListedTransaction,
  needsProducerId,
  type RequestOf,
  type ResponseOf,
  type TopicPartition,
  type TransactionEvent,
} from '../transactions/events.ts'
import { transactionCodec, type TransactionRecord } from '../transactions/records.ts'
import { TransactionMachine } from '../transactions/transaction-machine.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import { MarkerSender, type MarkerSenderOptions } from './marker-sender.ts'
import { MarkerWriter } from './marker-writer.ts'
import type { PeerRequest, PeerResponse } from './peer-messages.ts'
import { Peers } from './peers.ts'
import { type CoordinatorOptions, Shards } from './shards.ts'
import { Verifier } from './verifier.ts'

type Options = CoordinatorOptions &
  MarkerSenderOptions & {
    readonly replicas: Replicas
    readonly controller: ControllerLink
    readonly producerIds: ProducerIds
    readonly groups: GroupCoordinator
  }

const maxIdLength = 4_096
/** An id takes about a tenth of this, and V8 slows down sharply once half of the heap is in use. */
const heapBytesPerId = 4_096

const transactionKind: Omit<MachineKind<TransactionEvent, TransactionRecord>, 'create'> = {
  name: 'transaction',
  topic: transactionsTopic,
  barrier: { type: 'transaction', key: { transactionalId: '' }, value: null },
  usesReserve: true,
  ...transactionCodec,
  bypassesLog: () => false,
}

/** The failure for a transactional id that cannot exist. */
function invalidId({ length }: string): Failure | undefined {
  if (length > 0 && length <= maxIdLength) return undefined
  return failure('INVALID_REQUEST', `a transactional id must have 1 to ${maxIdLength} characters`)
}

/** Coordinates the transactions in the partitions of `__transaction_state` that this broker leads. */
export class TransactionCoordinator {
  /** These two are this broker's side of the transactions that write to its partitions. */
  readonly markers: MarkerWriter
  readonly verifier: Verifier
  readonly #options: Options
  readonly #peers: Peers
  readonly #shards: Shards<TransactionEvent, TransactionRecord>

  constructor(options: Options) {
    const { brokerId, replicas, groups, settings, logger } = options
    this.#options = options
    this.markers = new MarkerWriter(options, groups)
    this.#peers = new Peers(
      brokerId,
      replicas.coordinators,
      { markers: (request) => this.markers.serve(request), verify: (request) => this.#verify(request) },
      logger,
    )
    this.verifier = new Verifier(options, this.#peers)
    const sender = new MarkerSender(options, this.#peers)
    const expiry = { retentionMs: settings.transactionalIdExpirationMs, event: { type: 'expire' } } as const
    const onForgotten = (transactionalId: string): void =>
      logger.warn(
        { transactionalId, limit: Math.min(settings.maxTransactionalIdsPerPartition, Math.ceil(maxIds())) },
        'an idle transactional id is forgotten to make room for a new one; see maxTransactionalIdsPerPartition',
      )
    const idsInHeap = getHeapStatistics().heap_size_limit / heapBytesPerId
    const maxIds = (): number => idsInHeap / this.#shards.size
    const kind = { ...transactionKind, create: () => new TransactionMachine(settings, onForgotten, maxIds) }
    this.#shards = new Shards(kind, options, expiry, (active) => sender.run(active))
  }

  get idCount(): number {
    return this.#shards.machines.reduce((sum, machine) => sum + (machine as TransactionMachine).idCount, 0)
  }

  async submit<Type extends IdEvent['type']>(
    type: Type,
    request: RequestOf<Type>,
  ): Promise<ResponseOf<Type>> {
    const active = invalidId(request.transactionalId) ?? (await this.#shards.ofKey(request.transactionalId))
    if (isFailure(active)) return active
    const response = (await active.submit(type, request)) as ResponseOf<Type>
    if (response !== needsProducerId) return response
    const spareProducerId = await this.#options.producerIds.take()
    if (isFailure(spareProducerId)) return needsProducerId
    return (await active.submit(type, { ...request, spareProducerId })) as ResponseOf<Type>
  }

  /** The transactional ids that this broker coordinates. Fails rather than return a part of them. */
  list(): Promise<ListedTransaction[] | Failure> {
    return this.#shards.list('list', {})
  }

  close(): void {
    this.#peers.close()
    this.#shards.close()
  }

  async #verify({
    shouldAdd,
    partitions: ids,
    ...producer
  }: PeerRequest<'verify'>): Promise<PeerResponse<'verify'>> {
    const all = (code: number, coordinatorEpoch = -1): PeerResponse<'verify'> => ({
      coordinatorEpoch,
      results: ids.map(() => code),
    })
    // Markers find their partitions by name, so this broker must know the same topics as the leader.
    const partitions =
      this.#named(ids) ?? (await this.#options.controller.currentImage().then(() => this.#named(ids)))
    if (partitions === undefined) return all(KafkaCode.COORDINATOR_NOT_AVAILABLE)
    const active = await this.#shards.ofKey(producer.transactionalId)
    if (isFailure(active)) return all(codeOf(active))
    const response = (await active.submit(shouldAdd ? 'add' : 'verify', {
      ...producer,
      partitions,
    })) as ResponseOf<'add' | 'verify'>
    if (!Array.isArray(response)) return all(codeOf(response), active.epoch)
    const results = response.map((isIncluded) => (isIncluded ? KafkaCode.NONE : KafkaCode.INVALID_TXN_STATE))
    return { coordinatorEpoch: active.epoch, results }
  }

  #named(ids: readonly PartitionId[]): TopicPartition[] | undefined {
    const { partitions, topics } = this.#options.store.image
    if (ids.some(({ topicId, partitionId }) => partitions.get([topicId, partitionId]) === undefined))
      return undefined
    return ids.map(({ topicId, partitionId }) => ({
      topic: topics.get(topicId)!.name,
      partition: partitionId,
    }))
  }
}

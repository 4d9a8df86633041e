import type { PartitionId, Replicas } from '@quorate/broker'
import { KafkaCode } from '@quorate/kafka-protocol'
import { transactionsTopic } from '../cluster/internal-topics.ts'
import { type Failure, failure } from '../failure.ts'
import type { Producer, TransactionVersion, VerifiedProducer } from '../machine/machine.ts'
import type { Peers } from './peers.ts'
import { type CoordinatorOptions, partitionOfKey } from './shards.ts'

/** A producer that is about to write in a transaction. */
export interface TransactionalProducer extends Producer {
  readonly transactionalId: string
  readonly version: TransactionVersion
}

interface Options extends Pick<CoordinatorOptions, 'store'> {
  readonly replicas: Pick<Replicas, 'verificationFor'>
}

/** The only retriable result, apart from those of the partition itself. */
export const unverified = failure('COORDINATOR_NOT_AVAILABLE', 'the transaction coordinator is not available')

/** The coordinator's definite refusals. */
const refusals: ReadonlyMap<number | undefined, Failure> = new Map(
  (
    [
      [
        KafkaCode.PRODUCER_FENCED,
        'INVALID_PRODUCER_EPOCH',
        'the producer is fenced, or its transaction has timed out',
      ],
      [
        KafkaCode.INVALID_TXN_STATE,
        'INVALID_TXN_STATE',
        'the partition is not in an open transaction of the producer',
      ],
      [
        KafkaCode.INVALID_PRODUCER_ID_MAPPING,
        'INVALID_PRODUCER_ID_MAPPING',
        'the transactional id does not have this producer id',
      ],
      [
        KafkaCode.POLICY_VIOLATION,
        'POLICY_VIOLATION',
        'the transaction has reached maxPartitionsPerTransaction',
      ],
    ] as const
  ).map(([code, error, message]) => [code, failure(error, message)]),
)

/** Makes sure that the coordinator knows of a partition before a transaction writes to it. Otherwise no marker would follow. */
export class Verifier {
  readonly #options: Options
  readonly #peers: Peers

  constructor(options: Options, peers: Peers) {
    this.#options = options
    this.#peers = peers
  }

  /** Asks the coordinator about the partitions on which the transaction is not open yet. There is one result for each partition. */
  async verify(
    { transactionalId, version, ...producer }: TransactionalProducer,
    partitions: readonly PartitionId[],
  ): Promise<(Failure | VerifiedProducer)[]> {
    const { replicas, store } = this.#options
    const checks = partitions.map((partition) => replicas.verificationFor({ ...partition, ...producer }))
    const asked = partitions.filter(
      (_, index) => 'token' in checks[index]! && checks[index].token !== undefined,
    )
    const coordinator =
      asked.length === 0
        ? -1
        : (partitionOfKey(store.image, transactionsTopic, transactionalId)?.leader ?? -1)
    const request = {
      transactionalId,
      ...producer,
      shouldAdd: version === 2,
      partitions: asked.slice(0, this.#peers.maxPartitions),
    }
    const response = coordinator < 0 ? undefined : await this.#peers.request(coordinator, 'verify', request)
    let next = 0
    return Array.from(checks, (check) => {
      if (check.error !== undefined) return check
      const verified = { ...producer, version, token: check.token }
      if (check.token === undefined) return verified
      const code = response?.results[next++]
      // A deposed coordinator does not know that its successor has ended the transaction.
      if (response === undefined || response.coordinatorEpoch < check.coordinatorEpoch) return unverified
      return code === KafkaCode.NONE ? verified : (refusals.get(code) ?? unverified)
    })
  }
}

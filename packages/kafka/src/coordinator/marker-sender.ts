import { backoffMs, type Clock, type Logger, type Random, sleep } from '@quorate/base'
import type { Broker } from '@quorate/broker'
import { type Controller, type Partition } from '@quorate/controller'
import { KafkaCode, kafkaCodeName } from '@quorate/kafka-protocol'
import type { Store } from '@quorate/store'
import { topicIdIn } from '../cluster/topic-ids.ts'
import { isFailure } from '../failure.ts'
import type { Marker } from '../machine/machine.ts'
import type { Decision, ResponseOf, TopicPartition, TransactionEvent } from '../transactions/events.ts'
import type { TransactionRecord } from '../transactions/records.ts'
import type { ActiveMachine } from './active-machine.ts'
import type { Peers } from './peers.ts'

export interface MarkerSenderOptions {
  readonly broker: Pick<Broker, 'brokerEpoch' | 'id'>
  readonly store: Pick<Store<Controller>, 'barrier' | 'image'>
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

type Active = ActiveMachine<TransactionEvent, TransactionRecord>

const retryLimits = { minMs: 10, maxMs: 500 }
const warnAfterMs = 30_000

/** Sends the markers of decided transactions to the leaders of their partitions, until all have them. */
export class MarkerSender {
  readonly #options: MarkerSenderOptions
  readonly #peers: Peers
  #sequence = 0

  constructor(options: MarkerSenderOptions, peers: Peers) {
    this.#options = options
    this.#peers = peers
  }

  /** Completes the decisions of a machine until it stops. An unexpected error stops the machine, whose shard reports it. */
  run(active: Active): void {
    const stopping = new AbortController()
    void active.stopped.then(() => stopping.abort())
    this.#run(active, stopping.signal).catch((error: unknown) => active.stop(error))
  }

  async #run(active: Active, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const decisions = (await active.submit('decisions', {})) as ResponseOf<'decisions'>
      if (isFailure(decisions)) await sleep(this.#options.clock, retryLimits.minMs, signal)
      else
        for (const decision of decisions)
          this.#deliver(decision, active.epoch, signal).then(
            () => active.feed({ type: 'completed', transactionalId: decision.transactionalId }),
            (error: unknown) => active.stop(error),
          )
    }
  }

  /** Each leader has a loop of its own, so a broker that does not respond delays only the markers of its partitions. */
  async #deliver(decision: Decision, coordinatorEpoch: number, signal: AbortSignal): Promise<unknown> {
    const { clock, random, logger } = this.#options
    const { transactionalId, partitions, ...outcome } = decision
    const marker = { ...outcome, coordinatorEpoch }
    const beganMs = clock.now()
    for (let wanted = partitions, attempt = 0; ; attempt++) {
      const byLeader = Map.groupBy(wanted, (each) => this.#find(each)?.leader)
      if (byLeader.size !== 1)
        return Promise.all(
          Array.from(byLeader.values(), (ofLeader) =>
            this.#deliver({ ...decision, partitions: ofLeader }, coordinatorEpoch, signal),
          ),
        )
      const [leader] = byLeader.keys()
      const codes = await (leader === undefined
        ? this.#confirmDeleted(wanted, signal)
        : this.#send(leader, wanted, marker))
      wanted = wanted.filter((_, index) => !isDone(codes[index]))
      if (wanted.length === 0) return undefined
      if (clock.now() - beganMs > warnAfterMs) {
        const error = kafkaCodeName(codes.find((code) => !isDone(code)) ?? KafkaCode.BROKER_NOT_AVAILABLE)
        logger.warn(
          { transactionalId, ...wanted[0], error },
          'a transaction cannot end, because a partition does not accept its marker',
        )
      }
      await sleep(clock, backoffMs(attempt, random, retryLimits), signal)
    }
  }

  async #send(leader: number, wanted: readonly TopicPartition[], marker: Marker): Promise<readonly number[]> {
    const { id: brokerId, brokerEpoch = -1 } = this.#options.broker
    if (leader < 0) return wanted.map(() => KafkaCode.LEADER_NOT_AVAILABLE)
    const partitions = wanted.slice(0, this.#peers.maxPartitions).map((each) => {
      const { topicId, partitionId, leaderEpoch: currentLeaderEpoch } = this.#find(each)!
      return { topicId, partitionId, currentLeaderEpoch }
    })
    const request = { brokerId, brokerEpoch, sequence: this.#sequence++, ...marker, partitions }
    return (await this.#peers.request(leader, 'markers', request))?.results ?? []
  }

  /** Only a current image proves that a partition is deleted. Skipping one that exists would leave its transaction open. */
  async #confirmDeleted(wanted: readonly TopicPartition[], signal: AbortSignal): Promise<readonly number[]> {
    const isCurrent = await this.#options.store.barrier({ signal }).then(
      () => true,
      () => false,
    )
    return wanted.map((each) =>
      isCurrent && !this.#find(each) ? KafkaCode.NONE : KafkaCode.UNKNOWN_TOPIC_OR_PARTITION,
    )
  }

  #find({ topic, partition }: TopicPartition): Partition | undefined {
    const { image } = this.#options.store
    return image.partitions.get([topicIdIn(image, topic) ?? '', partition])
  }
}

/** A partition with a higher producer epoch has ended the transaction already. */
function isDone(code: number | undefined): boolean {
  return code === KafkaCode.NONE || code === KafkaCode.INVALID_PRODUCER_EPOCH
}

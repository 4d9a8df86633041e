import type { Logger } from '@quorate/base'
import { limitRepeats } from '@quorate/base/internal'
import type { Controller, ControllerImage } from '@quorate/controller'
import type { Change, ChangeReader } from '@quorate/store'
import type { DataHost } from '../broker-data.ts'
import { inTurns } from '../delta-applier/in-turns.ts'
import {
  directoryOf,
  isOffline,
  type Partition,
  partitionKey,
  type PartitionName,
} from '../delta-applier/local-partitions.ts'
import type { DeltaPublisher, LocalChanges } from '../delta-applier/publisher.ts'
import type { BrokerErrorCode } from '../errors.ts'
import type { IsrProposer } from '../isr/in-sync-sets.ts'
import { CatchUpCheck, type CatchUpPorts } from './is-caught-up.ts'
import { isActive, type IsrProposal } from '../isr/isr-proposal.ts'

/** Options of {@link ConfirmedIsrs}. */
export interface ConfirmedIsrsOptions extends CatchUpPorts, Pick<DataHost, 'brokerId' | 'isDisplaced'> {
  /** A partition has an ISR change to send. */
  readonly onProposal: (partition: PartitionName) => void
}

/** One partition epoch of a led partition whose ISR lacks a replica, or that is recovering. */
interface Round {
  readonly partition: Partition
  /** By the follower's id. */
  readonly checks: Map<number, CatchUpCheck>
  /** The leader must end this epoch with a proposal. */
  isDue: boolean
}

/**
 * Proposes the replicas that the application confirms with `isCaughtUp`.
 *
 * After a "yes", the application waits for the replica until the partition epoch rises. So every "yes" leads to a proposal, and one
 * that no longer holds leads to a proposal of the unchanged ISR, for which the controller raises the epoch. That also fences an
 * earlier proposal whose outcome is unknown. After a rejection, the image that explains it cancels the follower's check.
 */
export class ConfirmedIsrs implements ChangeReader<Controller>, DeltaPublisher, IsrProposer {
  readonly name = 'ISR candidates of the broker'
  readonly #options: ConfirmedIsrsOptions
  readonly #rounds = new Map<string, Round>()
  readonly #logger: Logger
  #image: ControllerImage | undefined
  #published: ControllerImage | undefined

  constructor(options: ConfirmedIsrsOptions) {
    this.#options = options
    this.#logger = limitRepeats(options.logger, options.clock)
  }

  /** As the last publisher, it learns that the application has seen an unclean election. Only then may the leader report its recovery. */
  publish({ image, leaders, isrChanges }: LocalChanges): void {
    this.#published = image
    for (const partition of [...leaders, ...isrChanges])
      if (partition.leaderRecoveryState !== 0) this.#options.onProposal(partition)
  }

  async read(
    { image, rows, reset }: Change<Controller>,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<void> {
    const { brokerId, clock } = this.#options
    const turns = { clock, signal }
    this.#image = image
    if (reset || Array.from(rows.brokers).length > 0)
      await inTurns([...this.#rounds.values()], ({ partition }) => this.#review(image, partition), turns)
    await inTurns(
      rows.partitions,
      ({ before, after }) => {
        const led = [after, before].find((partition) => partition?.leader === brokerId)
        if (led !== undefined) this.#review(image, led)
      },
      turns,
    )
  }

  proposal({ topicId, partitionId }: PartitionName): IsrProposal | undefined {
    const round = this.#rounds.get(partitionKey(topicId, partitionId))
    if (round?.isDue !== true) return undefined
    const { replicas, isr, leaderEpoch, partitionEpoch, leaderRecoveryState } = round.partition
    const isUnpublished = this.#published?.partitions.get([topicId, partitionId])?.leaderEpoch !== leaderEpoch
    if (leaderRecoveryState !== 0 && isUnpublished) return undefined
    const newIsr = replicas.flatMap((brokerId) => {
      const check = round.checks.get(brokerId)
      const confirmed = check?.isConfirmed === true ? check.candidate : undefined
      const member = isr.includes(brokerId) ? this.#image?.brokers.get(brokerId) : confirmed
      return member === undefined ? [] : [{ brokerId, brokerEpoch: member.brokerEpoch }]
    })
    return { topicId, partitionId, leaderEpoch, partitionEpoch, newIsr }
  }

  ignored({ topicId, partitionId }: IsrProposal): boolean {
    const code: BrokerErrorCode = 'BROKER_CATCH_UP_FAILED'
    this.#logger.warn(
      { code, topicId, partitionId },
      'the controller did not raise a partition epoch, so the application keeps waiting for a replica outside the ISR; a ControllerChannel must raise the epoch for a proposal that leaves the ISR unchanged',
    )
    return true
  }

  /** Aborts the pending calls, and does not wait for them. */
  close(): void {
    for (const key of this.#rounds.keys()) this.#end(key)
  }

  #review(image: ControllerImage, { topicId, partitionId }: PartitionName): void {
    const { brokerId, isDisplaced, onProposal } = this.#options
    const key = partitionKey(topicId, partitionId)
    const partition = image.partitions.get([topicId, partitionId])
    if (partition?.leader !== brokerId || isDisplaced(image)) return this.#end(key)
    if (this.#rounds.get(key)?.partition.partitionEpoch !== partition.partitionEpoch) this.#end(key)
    const outside = partition.replicas.filter((id) => !partition.isr.includes(id))
    const isRecovering = partition.leaderRecoveryState !== 0
    if (outside.length === 0 && !isRecovering) return this.#end(key)
    const round = this.#rounds.getOrInsertComputed(key, () => ({
      partition,
      checks: new Map(),
      isDue: isRecovering,
    }))
    // The report of the recovery ends this epoch, and would void every answer.
    if (isRecovering) onProposal(partition)
    else for (const followerId of outside) this.#check(image, round, followerId)
  }

  /** Keeps one check for the current registration of an active follower. */
  #check(image: ControllerImage, round: Round, brokerId: number): void {
    const { checks, partition } = round
    const isOnline = isActive(image, brokerId) && !isOffline(directoryOf(partition, brokerId))
    const brokerEpoch = isOnline ? image.brokers.get(brokerId)?.brokerEpoch : undefined
    if (checks.get(brokerId)?.candidate.brokerEpoch === brokerEpoch) return
    checks.get(brokerId)?.cancel()
    checks.delete(brokerId)
    if (brokerEpoch === undefined) return
    const { topicId, partitionId, leaderEpoch, partitionEpoch } = partition
    const topicName = image.topics.get(topicId)!.name
    const candidate = { topicId, topicName, partitionId, leaderEpoch, partitionEpoch, brokerId, brokerEpoch }
    const onYes = (): void => {
      round.isDue = true
      this.#options.onProposal(partition)
    }
    checks.set(brokerId, new CatchUpCheck(candidate, this.#options, onYes))
  }

  #end(key: string): void {
    for (const check of this.#rounds.get(key)?.checks.values() ?? []) check.cancel()
    this.#rounds.delete(key)
  }
}

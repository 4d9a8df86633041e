import { backoffMs, errorCode, raceSignal, sleep } from '@quorate/base'
import type { BackoffLimits, Clock, Logger, Random } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import { type Change, type ChangeReader, type Image, Refusal } from '@quorate/store'
import type { ControllerChannel } from '../controller-channel.ts'
import { isActive, type IsrProposal, isrProposal } from './isr-proposal.ts'
import { partitionKey, type PartitionName } from '../delta-applier/local-partitions.ts'
import type { PartitionTable } from './partition-table.ts'

/** Decides the ISR changes of partitions that hold records. */
export interface IsrProposer {
  /** The change that is still to be made, if any. */
  proposal(partition: PartitionName): IsrProposal | undefined
  /** The controller rejected it and changed nothing. */
  rejected(proposal: IsrProposal): void
  /** The controller accepted it, and did not raise the partition epoch. @returns whether to retry */
  ignored?(proposal: IsrProposal): boolean
}

/** Options of {@link InSyncSets}. */
export interface InSyncSetsOptions {
  readonly brokerId: number
  /** The epoch of the registration now; `undefined` while there is none. */
  readonly brokerEpoch: () => number | undefined
  /** Receives each change first. */
  readonly partitions: Pick<PartitionTable, 'incomplete' | 'takeChanged'>
  /** @default every active replica is proposed, which is right only for partitions without records */
  readonly proposer?: IsrProposer | undefined
  readonly store: Pick<ControllerChannel, 'attempt'>
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly retryBackoff: BackoffLimits
}

/** The limit for one request. */
const maxPartitionsInRequest = 1_000

/**
 * Errors after which the leader waits for newer metadata (Kafka's `Partition.handleAlterPartitionError`). INELIGIBLE_REPLICA is
 * not among them: the partition stays unchanged, and the other proposed replicas would stay out of the ISR.
 */
const settledByMetadata: ReadonlySet<string> = new Set([
  'FENCED_LEADER_EPOCH',
  'INVALID_REQUEST',
  'INVALID_UPDATE_VERSION',
  'NEW_LEADER_ELECTED',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
])

/**
 * Sends the ISR changes of the partitions that this broker leads to the controller (Kafka's `AlterPartitionManager`).
 *
 * One batched request is in flight at a time. The partition epoch makes the controller reject a change based on old metadata.
 */
export class InSyncSets implements ChangeReader<Controller> {
  readonly name = 'in-sync sets of the broker'
  readonly #options: InSyncSetsOptions
  /** Partitions that may have an ISR change. */
  readonly #candidates = new Map<string, PartitionName>()
  readonly #closing = new AbortController()
  #image: Image<Controller> | undefined
  #wake = Promise.withResolvers<void>()
  #proposing: Promise<void> = Promise.resolve()
  #lastFailure: unknown

  constructor(options: InSyncSetsOptions) {
    this.#options = options
  }

  /** Starts the sending loop. */
  start(): void {
    this.#proposing = this.#run()
  }

  read({ image, rows, reset }: Change<Controller>): void {
    const { partitions } = this.#options
    this.#image = image
    const hasReturned = Array.from(rows.brokers).some(({ key }) => isActive(image, key))
    const changed = partitions.takeChanged()
    for (const partition of reset || hasReturned ? partitions.incomplete : changed) this.#add(partition)
    if (this.#candidates.size > 0) this.#wake.resolve()
  }

  /** Sends what the proposer has for a partition. */
  submit(partition: PartitionName): void {
    this.#add(partition)
    this.#wake.resolve()
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error('the broker stops'))
    this.#wake.resolve()
    await this.#proposing
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing
    let failures = 0
    let requeued = 0
    while (!signal.aborted) {
      const proposals = this.#takeProposals()
      if (proposals.length === 0) {
        requeued = 0
        await this.#wake.promise
        this.#wake = Promise.withResolvers()
        continue
      }
      const rejected = await this.#propose(proposals)
      const retry = rejected ?? proposals
      for (const candidate of retry) this.#add(candidate)
      requeued += retry.length
      if (requeued === 0) failures = 0
      // The producers of a partition wait for each proposed member. A backoff for each request would add up to minutes.
      const hasUnsent = proposals.length === maxPartitionsInRequest && requeued < this.#candidates.size
      if (rejected !== undefined && hasUnsent) continue
      requeued = 0
      failures = retry.length === 0 ? 0 : failures + 1
      if (failures > 0) await this.#backOff(failures)
    }
  }

  /** Drops the candidates that have no change any more. */
  #takeProposals(): IsrProposal[] {
    const proposals: IsrProposal[] = []
    for (const [key, name] of this.#candidates) {
      if (proposals.length === maxPartitionsInRequest) break
      this.#candidates.delete(key)
      const proposal = this.#proposalFor(name)
      if (proposal !== undefined) proposals.push(proposal)
    }
    return proposals
  }

  #proposalFor(name: PartitionName): IsrProposal | undefined {
    const { brokerId, proposer } = this.#options
    if (proposer !== undefined) return proposer.proposal(name)
    const partition = this.#image?.partitions.get([name.topicId, name.partitionId])
    return this.#image && partition && isrProposal(this.#image, brokerId, partition)
  }

  /** Sends one request. @returns the proposals that must be sent again, or `undefined` if the request failed */
  async #propose(proposals: readonly IsrProposal[]): Promise<readonly IsrProposal[] | undefined> {
    const { brokerId, store } = this.#options
    const brokerEpoch = this.#options.brokerEpoch()
    if (brokerEpoch === undefined) return undefined
    try {
      const request = { brokerId, brokerEpoch, topics: byTopic(proposals) }
      const answer = await raceSignal(store.attempt.alterPartition(request), this.#closing.signal)
      if (answer instanceof Refusal) throw answer
      this.#lastFailure = undefined
      const results = resultsIn(answer.topics)
      return proposals.filter((proposal) => this.#mustRetry(proposal, results))
    } catch (error) {
      this.#failed(error, proposals.length)
      return undefined
    }
  }

  #mustRetry(proposal: IsrProposal, results: ReadonlyMap<string, PartitionAnswer>): boolean {
    const { topicId, partitionId, newIsr } = proposal
    const { error: refusal, partitionEpoch } = results.get(partitionKey(topicId, partitionId)) ?? {}
    if (refusal === undefined)
      return (
        partitionEpoch === proposal.partitionEpoch && this.#options.proposer?.ignored?.(proposal) === true
      )
    if (refusal === 'INELIGIBLE_REPLICA') this.#options.proposer?.rejected(proposal)
    const retry = !settledByMetadata.has(refusal)
    this.#options.logger.debug(
      { topicId, partitionId, newIsr, refusal, retry },
      'the controller rejected an ISR change',
    )
    return retry
  }

  #failed(error: unknown, partitions: number): void {
    const code = errorCode(error)
    // Once for each kind of failure, not once for each retry.
    if (!this.#closing.signal.aborted && code !== errorCode(this.#lastFailure)) {
      this.#options.logger.warn({ partitions, code, err: error }, 'cannot send ISR changes, retrying')
    }
    this.#lastFailure = error
  }

  async #backOff(failures: number): Promise<void> {
    const { clock, random, retryBackoff } = this.#options
    try {
      await sleep(clock, backoffMs(failures - 1, random, retryBackoff), this.#closing.signal)
    } catch {
      // Closed while waiting; the loop sees it.
    }
  }

  #add({ topicId, partitionId }: PartitionName): void {
    this.#candidates.set(partitionKey(topicId, partitionId), { topicId, partitionId })
  }
}

interface PartitionAnswer {
  readonly partitionIndex: number
  readonly partitionEpoch?: number
  readonly error?: string
}

/** The results of a response, by partition key. */
function resultsIn(
  topics: readonly { readonly topicId: string; readonly partitions: readonly PartitionAnswer[] }[],
): ReadonlyMap<string, PartitionAnswer> {
  return new Map(
    topics.flatMap(({ topicId, partitions }) =>
      partitions.map((result) => [partitionKey(topicId, result.partitionIndex), result] as const),
    ),
  )
}

function byTopic(proposals: readonly IsrProposal[]) {
  return Array.from(
    Map.groupBy(proposals, ({ topicId }) => topicId),
    ([topicId, proposals]) => ({
      topicId,
      partitions: proposals.map(({ partitionId, leaderEpoch, partitionEpoch, newIsr }) => ({
        partitionIndex: partitionId,
        leaderEpoch,
        partitionEpoch,
        newIsrWithEpochs: newIsr,
      })),
    }),
  )
}

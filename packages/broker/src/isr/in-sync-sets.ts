import { backoffMs, errorCode, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import type { BackoffLimits, Clock, Logger, Random } from '@quorate/base'
import { Refusal } from '@quorate/store'
import type { ControllerChannel } from '../controller-channel.ts'
import type { IsrProposal } from './isr-proposal.ts'
import { partitionKey, type PartitionName } from '../delta-applier/local-partitions.ts'
import { maxPartitionsInRequest } from '../requests.ts'

/** Decides the ISR changes of a broker's partitions. */
export interface IsrProposer {
  /** The change that is still to be made, if any. */
  proposal(partition: PartitionName): IsrProposal | undefined
  /** The controller rejected it and changed nothing. */
  rejected?(proposal: IsrProposal): void
  /** The controller accepted it, and did not raise the partition epoch. @returns whether to retry */
  ignored?(proposal: IsrProposal): boolean
  /** The controller accepted it, and a producer waits for it. */
  urgentAccepted?(proposal: IsrProposal): void
}

/** Options of {@link InSyncSets}. */
export interface InSyncSetsOptions {
  readonly brokerId: number
  /** The epoch of the registration now; `undefined` while there is none. */
  readonly brokerEpoch: () => number | undefined
  /** It is first called after a `submit`. */
  readonly proposer: () => IsrProposer
  readonly store: Pick<ControllerChannel, 'attempt'>
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly retryBackoff: BackoffLimits
}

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

/** A queue of partitions that may have an ISR change, for one loop of requests. */
class Lane {
  readonly candidates = new Map<string, PartitionName>()
  isPaused = false
  wake = Promise.withResolvers<void>()
}

/**
 * Sends the ISR changes of the partitions that this broker leads to the controller (Kafka's `AlterPartitionManager`).
 *
 * The changes that producers wait for have a lane of their own, so neither they nor the others queue behind each other. Each lane
 * has one batched request in flight. The partition epoch makes the controller reject a change based on old metadata.
 */
export class InSyncSets {
  readonly #options: InSyncSetsOptions
  readonly #urgent = new Lane()
  readonly #ordinary = new Lane()
  /**
   * The partitions of both requests, each with the lane for its retry. None is in both: its leader would take the rejection of one
   * copy as final, although the controller may accept the other.
   */
  readonly #inFlight = new Map<string, Lane>()
  readonly #closing = new AbortController()
  #proposing: Promise<unknown> = Promise.resolve()
  #lastFailure: unknown

  constructor(options: InSyncSetsOptions) {
    this.#options = options
  }

  /** Starts the sending loops. */
  start(): void {
    this.#proposing = Promise.all([this.#run(this.#urgent), this.#run(this.#ordinary)])
  }

  /** Sends what the proposer has for a partition. */
  submit(partition: PartitionName): void {
    this.#add(partition)
    this.#ordinary.wake.resolve()
  }

  /** Lets a submitted change go first, because a producer waits for it. */
  expedite(partition: PartitionName): void {
    const key = keyOf(partition)
    if (this.#inFlight.has(key)) this.#inFlight.set(key, this.#urgent)
    if (!this.#ordinary.candidates.has(key)) return
    this.#add(partition, this.#urgent)
    this.#urgent.wake.resolve()
  }

  /** Holds back the changes that no producer waits for, or sends them again. */
  pauseOrdinary(isPaused: boolean): void {
    this.#ordinary.isPaused = isPaused
    this.#ordinary.wake.resolve()
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error('the broker stops'))
    this.#wake()
    await this.#proposing
  }

  #wake(): void {
    this.#urgent.wake.resolve()
    this.#ordinary.wake.resolve()
  }

  async #run(lane: Lane): Promise<void> {
    const { signal } = this.#closing
    let failures = 0
    let requeued = 0
    while (!signal.aborted) {
      const proposals = lane.isPaused ? [] : this.#takeProposals(lane)
      if (proposals.length === 0) {
        requeued = 0
        await lane.wake.promise
        lane.wake = Promise.withResolvers()
        continue
      }
      const rejected = await this.#propose(proposals)
      const retry = rejected ?? proposals
      for (const candidate of retry) this.#add(candidate)
      for (const proposal of proposals) this.#inFlight.delete(keyOf(proposal))
      this.#wake()
      requeued += retry.length
      if (requeued === 0) failures = 0
      // The producers of a partition wait for each proposed member. A backoff for each request would add up to minutes.
      const hasUnsent = proposals.length === maxPartitionsInRequest && requeued < lane.candidates.size
      if (rejected !== undefined && hasUnsent) continue
      requeued = 0
      failures = retry.length === 0 ? 0 : failures + 1
      if (failures > 0) await this.#backOff(failures)
    }
  }

  /** Drops the candidates that have no change any more. */
  #takeProposals(lane: Lane): IsrProposal[] {
    const proposals: IsrProposal[] = []
    for (const [key, name] of lane.candidates) {
      if (proposals.length === maxPartitionsInRequest) break
      if (this.#inFlight.has(key)) continue
      lane.candidates.delete(key)
      const proposal = this.#options.proposer().proposal(name)
      if (proposal === undefined) continue
      proposals.push(proposal)
      this.#inFlight.set(key, lane)
    }
    return proposals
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
    const key = keyOf(proposal)
    const { error: refusal, partitionEpoch } = results.get(key) ?? {}
    const proposer = this.#options.proposer()
    const isUrgent = this.#inFlight.get(key) === this.#urgent
    if (refusal === undefined && isUrgent) proposer.urgentAccepted?.(proposal)
    if (refusal === undefined)
      return partitionEpoch === proposal.partitionEpoch && proposer.ignored?.(proposal) === true
    if (refusal === 'INELIGIBLE_REPLICA') proposer.rejected?.(proposal)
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

  #add({ topicId, partitionId }: PartitionName, wanted?: Lane): void {
    const key = partitionKey(topicId, partitionId)
    if (this.#urgent.candidates.has(key)) return
    const lane = wanted ?? this.#inFlight.get(key) ?? this.#ordinary
    if (lane === this.#urgent) this.#ordinary.candidates.delete(key)
    lane.candidates.set(key, { topicId, partitionId })
  }
}

function keyOf({ topicId, partitionId }: PartitionName): string {
  return partitionKey(topicId, partitionId)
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

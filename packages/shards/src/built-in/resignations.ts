import { errorMessage } from '@quorate/base/internal'
import { Lookups, type PartitionName } from '@quorate/broker/internal-shards'
import type { Partition } from '@quorate/controller'
import { Refusal } from '@quorate/store'
import { ShardError } from '../errors.ts'
import type { Host } from '../server/extension.ts'
import { errorReporter } from '../server/signals.ts'

/** Why a leader resigns. `message` follows "because". */
type Reason = Pick<ShardError, 'code' | 'message'>

/** The request was based on an older state of the partition. */
const staleErrors: ReadonlySet<string | undefined> = new Set([
  'FENCED_LEADER_EPOCH',
  'INVALID_UPDATE_VERSION',
])

/** Takes a leader whose disk is full or hangs out of the ISR, and has another member elected. The controller checks the partition's epoch. */
export class Resignations {
  readonly #host: Host
  /** The server's own reporter has just logged the disk's fault under the same code, and would suppress these for a minute. */
  readonly #reportFailure: Host['report']

  constructor(host: Host) {
    this.#host = host
    this.#reportFailure = errorReporter(host.logger, host.clock)
  }

  /**
   * Asks the controller once, and logs the outcome. It never rejects.
   *
   * @param successors - the new ISR, which must consist of other members of the present one
   * @returns whether the controller has changed the partition, for this reason or another
   */
  async resign(
    partition: Partition,
    successors: readonly number[],
    { code, message }: Reason,
  ): Promise<boolean> {
    const { store, logger } = this.#host
    const { topicId, partitionId } = partition
    const topicName = store.image.topics.get(topicId)?.name ?? topicId
    const leader = `the leader of ${topicName}-${partitionId}`
    try {
      const error = await this.#ask(partition, successors)
      if (staleErrors.has(error)) return true
      if (error !== 'NEW_LEADER_ELECTED') throw new Error(error)
      logger.info({ code, topicName, partitionId }, `${leader} has resigned, because ${message}`)
      return true
    } catch (cause) {
      const failure = `${leader} cannot resign, although ${message}: ${errorMessage(cause)}`
      this.#reportFailure(new ShardError(code, failure, { cause }))
      return false
    }
  }

  /** See `Commands.handOver`. */
  async handOver(name: PartitionName, storedBy: readonly number[], hang: string): Promise<boolean> {
    const { id, report } = this.#host
    const partition = partitionOf(this.#host, name)
    if (partition?.leader !== id) return false
    // A member that lacks the group has been waited for as long, and its disk may hang too.
    const successors = partition.isr.filter((member) => storedBy.includes(member))
    if (successors.length < minimumOf(this.#host, partition)) return false
    const code = 'SHARD_STORAGE_FAILED'
    const message = `${hang}, while its followers [${successors.join(', ')}] have stored the same group`
    report(new ShardError(code, `the disk hangs, and a leader hands over its shard: ${message}`))
    await this.resign(partition, successors, { code, message })
    return true
  }

  /** @returns the partition's error, which a resignation has even if it succeeds */
  async #ask(partition: Partition, successors: readonly number[]): Promise<string | undefined> {
    const { id, store, brokerEpoch } = this.#host
    const { topicId, partitionId, leaderEpoch, partitionEpoch } = partition
    const newIsrWithEpochs = successors.map((brokerId) => ({ brokerId }))
    const wanted = { partitionIndex: partitionId, leaderEpoch, partitionEpoch, newIsrWithEpochs }
    const answer = await store.attempt.alterPartition({
      brokerId: id,
      brokerEpoch: brokerEpoch() ?? -1,
      topics: [{ topicId, partitions: [{ ...wanted, resigns: true }] }],
    })
    if (answer instanceof Refusal) throw answer
    return (answer.topics[0]!.partitions[0] as { readonly error?: string }).error
  }
}

export function partitionOf({ store }: Host, name: PartitionName): Partition | undefined {
  return Lookups.of(store.image).partition(name)
}

/** The topic's `min.insync.replicas`. */
export function minimumOf({ store }: Host, { topicId }: Partition): number {
  return Lookups.of(store.image).topic(topicId)!.minimum
}

import type { Logger } from '@quorate/base'
import type { Broker, DeltaPublisher, LocalChanges, LocalPartition } from '@quorate/broker'
import { OfflineDirectory } from '@quorate/controller'
import { emptyOf } from '@quorate/controller/internal'
import type { ShardErrorCode } from '../errors.ts'
import { keyOf } from '../format/keys.ts'
import { sequenceOf } from '../format/position.ts'
import type { LocalShards } from './local-shards.ts'

/** The lost replicas in one request to the controller. */
const lossesInBatch = 1_000
const deposed = new Error('the server no longer leads the shard')

/** Gives a server the replicas that the metadata assigns to it, and tells the controller which of them have no data. */
export class Assignments implements DeltaPublisher {
  readonly name = 'replicas of the shards'
  readonly #shards: LocalShards
  readonly #broker: () => Broker
  readonly #leads: (partition: LocalPartition) => boolean
  readonly #logger: Logger
  #hasStarted = false
  /** See `#yieldIfUnwritten`. */
  readonly #yielded = new Set<string>()

  constructor(
    shards: LocalShards,
    broker: () => Broker,
    leads: (partition: LocalPartition) => boolean,
    logger: Logger,
  ) {
    this.#shards = shards
    this.#broker = broker
    this.#leads = leads
    this.#logger = logger
  }

  /** It rejects only when the broker stops. */
  async publish(changes: LocalChanges, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { reset, deletes, leaders, followers, isrChanges, image } = changes
    const assigned = [...leaders, ...followers, ...isrChanges]
    const kept = new Set(reset ? assigned.map(keyOf) : [])
    const leaving = [
      ...(reset ? this.#shards.keys.filter((key) => !kept.has(key)) : []),
      ...deletes.map(keyOf),
    ]
    for (const key of leaving) this.#yielded.delete(key)
    this.#shards.remove(leaving)
    const isLost = (one: LocalPartition): boolean =>
      !this.#shards.get(one) && !this.#countsAsEmpty(one, image)
    if (!this.#hasStarted) {
      await Promise.all(assigned.map((one) => this.#disownIfGivenUp(one)))
      await this.#replaceLost(assigned.filter(isLost), signal)
    }
    this.#hasStarted = true
    await this.#shards.open(assigned, signal)
    for (const partition of assigned) {
      if (partition.role === 'leader') this.#shards.get(partition)?.leadershipChanged()
      // This change may be older than a new leadership.
      else if (!this.#leads(partition)) this.#shards.get(partition)?.abandon(deposed)
      this.#yieldIfUnwritten(partition, image)
    }
  }

  /** The last process has suspended it with `hasLostData`, and may have died before it had erased everything. */
  async #disownIfGivenUp(partition: LocalPartition): Promise<void> {
    if (partition.directories[partition.replicas.indexOf(this.#broker().id)] === OfflineDirectory.damaged)
      await this.#shards.get(partition)?.replica.disown()
  }

  /** Once `open` has created a replica, nothing on this disk shows that it was lost. So the controller must know first. */
  async #replaceLost(lost: readonly LocalPartition[], signal: AbortSignal): Promise<void> {
    if (lost.length === 0) return
    const broker = this.#broker()
    const code: ShardErrorCode = 'SHARD_REPLICAS_MISSING'
    this.#logger.warn(
      { code, count: lost.length },
      `list() lacks ${lost.length} of this server's replicas, such as ${keyOf(lost[0]!)}, so they count as lost; a written shard that every server lacks waits for an unclean election`,
    )
    for (let from = 0; from < lost.length; from += lossesInBatch) {
      const batch = lost.slice(from, from + lossesInBatch)
      await Promise.all(batch.map((partition) => broker.suspend(partition, { hasLostData: true, signal })))
      await this.#shards.open(batch, signal, true)
    }
  }

  /**
   * A crash of all servers can leave a new shard with eligible replicas that were never created, and so count as lost. The controller
   * then waits for an operator, because the replica that was created might have data. One that has none says so.
   */
  #yieldIfUnwritten(partition: LocalPartition, image: LocalChanges['image']): void {
    const { leader, isr, eligibleLeaderReplicas } = partition
    const key = keyOf(partition)
    if (leader !== -1 || isr.length + eligibleLeaderReplicas.length > 0) return void this.#yielded.delete(key)
    const stored = this.#shards.get(partition)?.replica.stored
    if (stored === undefined || sequenceOf(stored.head.position) > 0 || stored.isInDoubt) return
    // A report takes the shard from a leader that was elected meanwhile, which must not cause the next report.
    if (this.#yielded.has(key) || this.#countsAsEmpty(partition, image)) return
    this.#yielded.add(key)
    void this.#broker().suspend(partition, { hasLostData: true })
    this.#broker().resume(partition)
  }

  #countsAsEmpty(partition: LocalPartition, image: LocalChanges['image']): boolean {
    return emptyOf(image, partition).some(({ brokerId }) => brokerId === this.#broker().id)
  }
}

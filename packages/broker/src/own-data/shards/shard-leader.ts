import type { Logger } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import type { ControllerImage } from '@quorate/controller'
import { isBelowMinimum } from '@quorate/controller/internal'
import type { ControllerChannel } from '../../controller-channel.ts'
import { directoryOf, isOffline, type LocalPartition } from '../../delta-applier/local-partitions.ts'
import { BrokerError, type BrokerErrorCode } from '../../errors.ts'
import { RepeatedRequest } from '../../repeated-request.ts'
import type { IsrCandidate } from '../../options.ts'
import { isActive } from '../../isr/isr-proposal.ts'
import { Serial } from '../../serial.ts'
import type { CallbackWatch } from './callback-watch.ts'
import type { FirstWrites } from './first-writes.ts'
import { FollowerLink, type LinkPorts } from './follower-link.ts'
import { Lookups } from './lookups.ts'
import type { Receiver, ShardFollower } from './receiver.ts'
import { tokenPrefix } from './token.ts'

/** The two halves of a write. */
export interface ShardWrite<Result> {
  /** Makes the change durable on the leader. If it throws, it must have changed nothing. */
  readonly apply: () => Result | Promise<Result>
  /** Resolves once the follower has made the same change durable, inside its `accept`. It is called at most once for each follower. */
  readonly send: (follower: ShardFollower, result: Result) => Promise<unknown>
  /** Ends the caller's wait. A write that has begun continues. */
  readonly signal?: AbortSignal | undefined
}

/** A write of the package `shards`. */
export interface HostedWrite<Result> extends Omit<ShardWrite<Result>, 'send'> {
  readonly send: (follower: Receiver, result: Result) => Promise<unknown>
}

/** What all leaders of a server share. */
export interface LeaderPorts extends LinkPorts {
  readonly store: Pick<ControllerChannel, 'attempt' | 'image'>
  readonly isServing: () => boolean
  readonly callbacks: CallbackWatch
  readonly firstWrites: FirstWrites
  /** Called after each callback that may have changed a replica. */
  readonly onChange: () => void
  /** Limits repeats across all shards, whose requests to the controller fail together. */
  readonly requestLogger: Logger
  /** Lets another replica lead. */
  readonly resign: (partition: LocalPartition) => void
}

const maxWaitingRequests = 10_000

/**
 * Leads one shard for one leader epoch.
 *
 * A request returns only while every replica that the controller could elect is equal to the leader: the ISR, and the followers
 * that `isCaughtUp` has confirmed at this partition epoch. Eligible leader replicas exist only below the minimum, where none returns.
 */
export class ShardLeader {
  readonly #ports: LeaderPorts
  readonly #lock: Serial
  readonly #brokerEpoch: number
  /** Keeps the order of the requests, which must not hold the lock while they wait for a copy. */
  readonly #requests = new Serial()
  readonly #links = new Map<number, FollowerLink>()
  readonly #confirmed = new Set<number>()
  readonly #removal: RepeatedRequest
  #partition: LocalPartition
  /** Set while a request waits for followers. */
  #wake: (() => void) | undefined
  #waiting = 0
  #sequence = 0
  #isClosed = false
  #hasWritten = false

  constructor(ports: LeaderPorts, partition: LocalPartition, lock: Serial, image: ControllerImage) {
    this.#ports = ports
    this.#partition = partition
    this.#lock = lock
    this.#brokerEpoch = image.brokers.get(partition.leader)?.brokerEpoch ?? 0
    this.#removal = new RepeatedRequest(() => this.#removeLaggards(), {
      clock: ports.clock,
      logger: ports.requestLogger,
    })
  }

  get leaderEpoch(): number {
    return this.#partition.leaderEpoch
  }

  /** Call it when the partition or a broker has changed. */
  update(partition: LocalPartition, image: ControllerImage): void {
    if (this.#isClosed) return
    if (partition.partitionEpoch > this.#partition.partitionEpoch) this.#confirmed.clear()
    this.#partition = partition
    const isOnline = (id: number): boolean => isActive(image, id) && !isOffline(directoryOf(partition, id))
    const followers = partition.replicas.filter(
      (id) => id !== partition.leader && (this.#isElectable(id) || isOnline(id)),
    )
    for (const [id, link] of this.#links) {
      if (followers.includes(id) && link.brokerEpoch === image.brokers.get(id)?.brokerEpoch) continue
      link.close()
      this.#links.delete(id)
    }
    for (const id of followers) if (!this.#links.has(id)) this.#links.set(id, this.#linkTo(id, image))
    for (const link of this.#links.values()) link.review()
    this.#changed()
  }

  isCaughtUp({ brokerId, brokerEpoch, partitionEpoch }: IsrCandidate): boolean {
    const link = this.#links.get(brokerId)
    if (partitionEpoch !== this.#partition.partitionEpoch || link?.brokerEpoch !== brokerEpoch) return false
    if (!link.isEqual) return false
    this.#confirmed.add(brokerId)
    return true
  }

  write<Result>({ apply, send, signal }: HostedWrite<Result>): Promise<Result> {
    return this.#serve(apply, send, signal)
  }

  read<Result>(read: () => Result | Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
    return this.#serve(read, undefined, signal)
  }

  /** The broker has started or stopped serving. */
  wake(): void {
    this.#wake?.()
  }

  close(): void {
    this.#isClosed = true
    this.#removal.close()
    for (const link of this.#links.values()) link.close()
    this.wake()
  }

  /** It awaits only what must wait, because each promise is a noticeable share of a small write. @param send - undefined for a read */
  async #serve<Result>(
    callback: () => Result | Promise<Result>,
    send: HostedWrite<Result>['send'] | undefined,
    signal: AbortSignal | undefined,
  ): Promise<Result> {
    const { callbacks, onChange } = this.#ports
    if (this.#waiting === maxWaitingRequests)
      throw this.#error('BROKER_SHARD_BUSY', `has ${maxWaitingRequests} waiting requests`)
    this.#waiting += 1
    // This always yields, so that no callback runs inside the call that has passed it.
    await this.#requests.hold()
    try {
      if (send !== undefined && !this.#hasWritten) await this.#announceFirstWrite()
      if (!this.#isEqual()) await this.#untilEqual()
      const turn = this.#lock.hold()
      if (turn !== undefined) await turn
      let result: Result
      try {
        signal?.throwIfAborted()
        this.#assertAvailable()
        const running = callbacks.begin(this.#partition, send === undefined ? 'read' : 'write')
        try {
          result = await callback()
        } finally {
          callbacks.end(running)
        }
        if (send === undefined) return result
        onChange()
        this.#dispenseWith(await this.#sendToAll((follower) => send(follower, result)))
      } finally {
        this.#lock.release()
      }
      try {
        if (!this.#isEqual()) await this.#untilEqual()
      } catch (cause) {
        const message = `the write may or may not survive, because ${errorMessage(cause)}`
        throw new BrokerError('BROKER_OUTCOME_UNKNOWN', message, this.#details, { cause })
      }
      return result
    } finally {
      this.#waiting -= 1
      this.#requests.release()
    }
  }

  /** @returns the links whose `send` has failed */
  #sendToAll(send: (follower: Receiver) => unknown): Promise<FollowerLink[]> {
    return new Promise((resolve) => {
      const failed: FollowerLink[] = []
      let left = 1
      const end = (link?: FollowerLink): void => {
        if (link !== undefined) failed.push(link)
        if (--left === 0) resolve(failed)
      }
      for (const link of this.#links.values()) {
        left += 1
        link.send(send, end)
      }
      end()
    })
  }

  /** The ISR must have created its replicas first. Otherwise a crash could leave a shard that counts as written on no disk. */
  async #announceFirstWrite(): Promise<void> {
    const { firstWrites } = this.#ports
    if (firstWrites.isDue(this.#partition)) {
      await this.#untilEqual()
      await firstWrites.announce(this.#partition).catch((cause: unknown) => {
        throw this.#error(
          'BROKER_NOT_LEADER',
          `needs the controller for its first write: ${errorMessage(cause)}`,
        )
      })
    }
    this.#hasWritten = true
  }

  /** @throws as `#assertAvailable` does */
  #isEqual(): boolean {
    this.#assertAvailable()
    for (const [id, link] of this.#links) if (!link.isEqual && this.#isElectable(id)) return false
    return true
  }

  async #untilEqual(): Promise<void> {
    while (!this.#isEqual()) {
      const woken = new Promise<void>((resolve) => void (this.#wake = resolve))
      for (const link of this.#links.values()) link.review()
      await woken
      this.#wake = undefined
    }
  }

  #assertAvailable(): void {
    const { store, isServing } = this.#ports
    const { leaderEpoch, isr } = this.#partition
    // A read's barrier has advanced this image, and perhaps not yet the partition.
    const isDeposed = Lookups.of(store.image).partition(this.#partition)?.leaderEpoch !== leaderEpoch
    if (this.#isClosed || isDeposed) throw this.#error('BROKER_NOT_LEADER', 'has a new leader epoch')
    if (!isServing()) throw this.#error('BROKER_NOT_LEADER', 'is on a broker that is not serving')
    if (!this.#isBelowMinimum) return
    for (const link of this.#links.values()) link.hurry()
    throw this.#error('BROKER_NOT_ENOUGH_REPLICAS', `has only the ISR [${isr.join(', ')}]`)
  }

  get #isBelowMinimum(): boolean {
    return isBelowMinimum(this.#partition, this.#minimum)
  }

  get #minimum(): number {
    // No request is served once the topic has left the image.
    return Lookups.of(this.#ports.store.image).topic(this.#partition.topicId)?.minimum ?? 1
  }

  #isElectable(brokerId: number): boolean {
    return this.#partition.isr.includes(brokerId) || this.#confirmed.has(brokerId)
  }

  #linkTo(brokerId: number, { brokers, clusterId }: ControllerImage): FollowerLink {
    const { topicId, topicName, partitionId, leaderEpoch } = this.#partition
    const brokerEpoch = brokers.get(brokerId)?.brokerEpoch
    const epochs = { brokerEpoch: brokerEpoch ?? 0, leaderEpoch, leaderBrokerEpoch: this.#brokerEpoch }
    const prefix = tokenPrefix({ clusterId, topicId, partitionId, ...epochs })
    return new FollowerLink(this.#ports, {
      address: { topicId, topicName, partitionId, brokerId, brokerEpoch, tokenPrefix: prefix },
      nextSequence: () => ++this.#sequence,
      lock: this.#lock,
      isAwaited: () => this.#wake !== undefined && this.#isElectable(brokerId),
      isNeeded: () => this.#isElectable(brokerId) || this.#isBelowMinimum,
      onChange: () => this.#changed(),
      onFailure: (previousMs) => this.#resignIfIsolated(previousMs),
    })
  }

  #changed(): void {
    if (this.#laggards.length > 0) this.#removal.wake()
    this.wake()
  }

  /**
   * Lets the followers whose `send` has failed leave the ISR at once, if enough members have the write. It decides once for each write,
   * under the lock, where no copy can end. Otherwise, after two failed sends, the follower that is repaired first would evict the other.
   */
  #dispenseWith(failed: readonly FollowerLink[]): void {
    if (failed.length === 0 || !this.#hasEnoughEqual) return
    for (const link of failed) link.isDispensable = true
    this.#changed()
  }

  /** Whether the leader and its equal followers in the ISR reach the minimum, and keep each write on two disks. */
  get #hasEnoughEqual(): boolean {
    const followers = this.#partition.isr.filter((id) => this.#links.get(id)?.isEqual === true)
    return 1 + followers.length >= Math.max(2, this.#minimum)
  }

  /** The members that must leave the ISR. A dispensable one stays if another has left or failed since. */
  get #laggards(): number[] {
    return this.#partition.isr.filter((id) => {
      const link = this.#links.get(id)
      return link !== undefined && (link.isLagging || (link.isDispensable && this.#hasEnoughEqual))
    })
  }

  /** Requests keep waiting for a laggard until the image shows its removal. @returns whether to check again */
  async #removeLaggards(): Promise<boolean> {
    const { topicId, partitionId, leader, leaderEpoch, partitionEpoch, isr } = this.#partition
    const laggards = this.#laggards
    if (laggards.length === 0) return false
    for (const brokerId of laggards) this.#reportRemoval(brokerId, laggards)
    const newIsrWithEpochs = isr.filter((id) => !laggards.includes(id)).map((brokerId) => ({ brokerId }))
    const partitions = [{ partitionIndex: partitionId, leaderEpoch, partitionEpoch, newIsrWithEpochs }]
    await this.#ports.store.attempt.alterPartition({
      brokerId: leader,
      brokerEpoch: this.#brokerEpoch,
      topics: [{ topicId, partitions }],
    })
    return true
  }

  #reportRemoval(brokerId: number, laggards: readonly number[]): void {
    const { topicName, partitionId } = this.#partition
    const { logger, warnings, maxLagMs } = this.#ports
    const code: BrokerErrorCode = 'BROKER_CATCH_UP_FAILED'
    const fields = { code, ...this.#details, brokerId, laggards, maxLagMs }
    const consequence = `in ${topicName}-${partitionId}, and leaves its ISR`
    if (this.#links.get(brokerId)!.isLagging)
      warnings.warn(`the lag of broker ${brokerId}`, fields, `broker ${brokerId} lags ${consequence}`)
    // One lost request is harmless. If the fault lasts, the copies warn.
    else logger.info(fields, `broker ${brokerId} has missed a write ${consequence}`)
  }

  /**
   * A leader cannot tell its own isolation from the death of its followers. It resigns only if the controller still hears an eligible
   * one, and enough of them to take writes without it. A copy that is merely slow has not failed since `sinceMs`.
   */
  #resignIfIsolated(sinceMs: number): void {
    const { isr, eligibleLeaderReplicas, topicName, partitionId } = this.#partition
    const links = [...this.#links.values()]
    if (isr.length > 1 || !eligibleLeaderReplicas.some((id) => this.#links.has(id))) return
    if (
      sinceMs === -Infinity ||
      links.length < this.#minimum ||
      links.some(({ failedMs }) => failedMs < sinceMs)
    )
      return
    const code: BrokerErrorCode = 'BROKER_CATCH_UP_FAILED'
    this.#ports.warnings.warn(
      'leaders that resign',
      { code, ...this.#details },
      `the leader of ${topicName}-${partitionId} reaches no follower, and resigns`,
    )
    this.#ports.resign(this.#partition)
  }

  get #details(): Record<string, unknown> {
    const { topicId, partitionId } = this.#partition
    return { topicId, partitionId }
  }

  #error(code: BrokerErrorCode, reason: string): BrokerError {
    const { topicName, partitionId } = this.#partition
    return new BrokerError(code, `partition ${topicName}-${partitionId} ${reason}`, this.#details)
  }
}

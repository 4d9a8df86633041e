import type { Cancel, Clock, Logger } from '@quorate/base'
import { partitionKey } from '../delta-applier/local-partitions.ts'
import { divergence, type EpochEnding } from '../partition/divergence.ts'
import type { LeaderState } from '../partition/leader-state.ts'
import { endOfTurn } from '../replicas/replica-log.ts'
import type { Replica } from '../replicas/replica.ts'
import { payloadBytes } from '../storage/batch-list.ts'
import {
  AnswerKind,
  maxPartitionsPerMessage,
  type NewAnswer,
  type Position,
  type ReplicaFetchRequest,
} from './replica-fetch-api.ts'
import type { Throttle } from './throttle.ts'

/** What a leader's fetch sessions work with. */
export interface SessionContext {
  readonly clock: Clock
  readonly logger: Logger
  readonly throttle: Throttle
  readonly find: (key: string) => Replica | undefined
}

/** A position that the leader has accepted and not answered yet. */
interface Subscription {
  readonly position: Position
  readonly replica: Replica
  readonly leader: LeaderState
  readonly diverging: EpochEnding | 'reset' | undefined
  readonly watcher: () => void
}

/** Bytes of a response, which its last answer may exceed by one batch. With the largest batch it fits a frame of 16 MiB. */
const responseBytes = 4 * 1024 * 1024
const longestWaitMs = 30_000

/**
 * A leader's session with one follower. The follower sends a partition's position once and the leader answers it once, in any later
 * response, so idle partitions cost nothing in either direction.
 */
export class FetchSession {
  readonly id: number
  readonly brokerEpoch: number
  /** The sequence number of the next request. After a lost or repeated request the follower starts a new session. */
  nextSequence = 0
  readonly #brokerId: number
  readonly #context: SessionContext
  readonly #subscriptions = new Map<string, Subscription>()
  /** Positions in a leader epoch that this broker has not reached yet. */
  readonly #early = new Map<string, Position>()
  /** Subscriptions to answer now, oldest first. */
  readonly #ready = new Set<Subscription>()
  /** Subscriptions whose only news is the high watermark or an offset for cleanup. They are answered once per wait time. */
  readonly #stale = new Set<Subscription>()
  #refreshedMs: number
  /** Ends the wait of the one request that is held. */
  #release: Cancel | undefined

  constructor({ brokerId, brokerEpoch, sessionId }: ReplicaFetchRequest, context: SessionContext) {
    this.id = sessionId
    this.brokerEpoch = brokerEpoch
    this.#brokerId = brokerId
    this.#context = context
    this.#refreshedMs = context.clock.now()
  }

  get earlyPositions(): number {
    return this.#early.size
  }

  async fetch({ positions, maxWaitMs }: ReplicaFetchRequest): Promise<NewAnswer[]> {
    const sequence = ++this.nextSequence
    this.#release?.()
    for (const position of positions) this.#accept(position)
    if (this.#ready.size === 0) await this.#hold(Math.min(maxWaitMs, longestWaitMs))
    await endOfTurn()
    if (sequence !== this.nextSequence) return []
    const nowMs = this.#context.clock.now()
    if (this.#ready.size === 0 || nowMs - this.#refreshedMs >= maxWaitMs) {
      this.#refreshedMs = nowMs
      for (const subscription of this.#stale) this.#ready.add(subscription)
    }
    return this.#respond()
  }

  /** Accepts a position that arrived before the metadata which it belongs to. */
  replicaChanged({ key }: Replica): void {
    const position = this.#early.get(key)
    if (position !== undefined) this.#accept(position)
  }

  close(): void {
    for (const subscription of this.#subscriptions.values()) this.#remove(subscription)
    this.#early.clear()
    this.#release?.()
  }

  #accept(position: Position): void {
    const key = partitionKey(position.topicId, position.partitionId)
    const previous = this.#subscriptions.get(key)
    if (previous !== undefined) this.#remove(previous)
    this.#early.delete(key)
    const replica = this.#context.find(key)
    // The follower sends another position when it learns of the new epoch.
    if (replica !== undefined && position.leaderEpoch < replica.partition.leaderEpoch) return
    const leader = replica?.leader
    if (
      replica === undefined ||
      leader?.leaderEpoch !== position.leaderEpoch ||
      !leader.hasFollower(this.#brokerId)
    )
      return void this.#early.set(key, position)
    const diverging = divergence(replica.log, leader.epochStartOffset, position)
    const subscription = { position, replica, leader, diverging, watcher: () => this.#classify(subscription) }
    this.#subscriptions.set(key, subscription)
    replica.watch(subscription.watcher)
    if (diverging === undefined) {
      const { fetchOffset, logStartOffset, cleanOffset } = position
      const fetch = {
        brokerId: this.#brokerId,
        brokerEpoch: this.brokerEpoch,
        fetchOffset,
        logStartOffset,
        cleanOffset,
      }
      leader.fetched(fetch, this.#context.clock.now())
    }
    replica.review()
  }

  #classify(subscription: Subscription): void {
    const { position, replica, leader, diverging } = subscription
    const { log } = replica
    if (replica.leader !== leader) return this.#remove(subscription)
    const hasRecords = position.fetchOffset < log.endOffset
    if (hasRecords && diverging === undefined && this.#isThrottled(replica)) this.#throttle(subscription)
    else if (hasRecords || diverging !== undefined || position.logStartOffset < log.startOffset)
      this.#makeReady(subscription)
    else if (
      position.highWatermark < log.highWatermark ||
      (position.replicatedOffset >= 0 && position.replicatedOffset !== log.replicatedOffset) ||
      (position.compactedOffset >= 0 && position.compactedOffset < log.compactedOffset)
    )
      this.#stale.add(subscription)
  }

  #makeReady(subscription: Subscription): void {
    this.#ready.add(subscription)
    this.#release?.()
  }

  #isThrottled(replica: Replica): boolean {
    return replica.isThrottled('leader', this.#brokerId) && this.#context.throttle.isActive
  }

  #throttle(subscription: Subscription): void {
    this.#stale.delete(subscription)
    if (this.#ready.has(subscription)) return
    this.#context.throttle.wait(subscription, {
      isThrottled: () => this.#isThrottled(subscription.replica),
      resume: () => this.#makeReady(subscription),
    })
  }

  #remove(subscription: Subscription): void {
    this.#context.throttle.remove(subscription)
    subscription.replica.unwatch(subscription.watcher)
    this.#subscriptions.delete(subscription.replica.key)
    this.#ready.delete(subscription)
    this.#stale.delete(subscription)
  }

  #hold(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const release = (): void => {
        cancelTimer()
        this.#release = undefined
        resolve()
      }
      const cancelTimer = this.#context.clock.setTimer(timeoutMs, release)
      this.#release = release
    })
  }

  async #respond(): Promise<NewAnswer[]> {
    const answers: NewAnswer[] = []
    let room = responseBytes
    for (const subscription of this.#ready) {
      if (room <= 0 || answers.length === maxPartitionsPerMessage) break
      this.#remove(subscription)
      const throttle = this.#isThrottled(subscription.replica) ? this.#context.throttle : undefined
      const { answer, bytes } = await this.#answer(
        subscription,
        Math.min(room, throttle?.bytesPerTurn ?? room),
      )
      throttle?.record(bytes)
      // What was read after the leadership ended may belong to another leader's log.
      if (subscription.replica.leader === subscription.leader) answers.push(answer)
      room -= bytes
    }
    return answers
  }

  async #answer(
    { position, replica, diverging }: Subscription,
    room: number,
  ): Promise<{ readonly answer: NewAnswer; readonly bytes: number }> {
    const { log } = replica
    const { topicId, partitionId, leaderEpoch, fetchOffset } = position
    const { highWatermark, startOffset: logStartOffset, replicatedOffset, compactedOffset } = log
    const common = {
      topicId,
      partitionId,
      leaderEpoch,
      fetchOffset,
      highWatermark,
      logStartOffset,
      replicatedOffset,
      compactedOffset,
    }
    if (diverging === 'reset' || fetchOffset < logStartOffset) {
      const { producers, transactions } = log.producers.before(logStartOffset)
      const bytes = producers.length * 400 + transactions.length * 40
      return { answer: { ...common, kind: AnswerKind.reset, producers, transactions }, bytes }
    }
    if (diverging !== undefined) {
      const ending = { divergingEpoch: diverging.epoch, divergingEndOffset: diverging.endOffset }
      return { answer: { ...common, kind: AnswerKind.truncate, ...ending }, bytes: 0 }
    }
    try {
      const batches = await log.read(fetchOffset, room)
      const records = batches.map(({ payload }) => payload)
      // Retention may have passed the position during the read.
      const kind = fetchOffset < log.startOffset ? AnswerKind.retry : AnswerKind.records
      return { answer: { ...common, kind, records }, bytes: payloadBytes(batches) }
    } catch (err) {
      if (replica.leader !== undefined && fetchOffset >= log.startOffset)
        this.#context.logger.error({ err, partition: replica.name }, 'cannot read the log of a partition')
      return { answer: { ...common, kind: AnswerKind.retry }, bytes: 0 }
    }
  }
}

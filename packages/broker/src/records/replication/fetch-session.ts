import { type Cancel, type Clock, type Logger } from '@quorate/base'
import { partitionKey } from '../../delta-applier/local-partitions.ts'
import { divergence, type EpochEnding } from '../partition/divergence.ts'
import type { LeaderState } from '../partition/leader-state.ts'
import { endOfTurn } from '../replicas/replica-log.ts'
import type { Replica } from '../replicas/replica.ts'
import { visitAll } from '../../serial.ts'
import { payloadBytes, sliceBatches } from '../storage/batch-list.ts'
import { AnswerQueue, type OpenResponse, type SizedAnswer } from './answer-queue.ts'
import {
  AnswerKind,
  encodeAnswer,
  type NewResponse,
  type Position,
  type ReplicaFetchRequest,
} from './replica-fetch-api.ts'
import type { Throttle } from './throttle.ts'

/** What a leader's fetch sessions work with. */
export interface SessionContext {
  readonly clock: Clock
  readonly logger: Logger
  readonly throttle: Throttle
  readonly maxFrameBytes: number | undefined
  readonly find: (key: string) => Replica | undefined
}

/** A position that the leader has accepted and not answered yet. */
interface Subscription {
  readonly position: Position
  readonly replica: Replica
  readonly leader: LeaderState
  readonly diverging: EpochEnding | 'reset' | undefined
  readonly onChange: (subscription: Subscription) => void
}

const longestWaitMs = 30_000
/** A position that is still not accepted after this time gets an answer, so that the follower can tell its partition from an idle one. */
const longestEarlyMs = 5_000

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
  /** Positions in an epoch in which this broker does not lead, oldest first. Usually its metadata is about to arrive. */
  readonly #early = new Map<string, { readonly position: Position; readonly sinceMs: number }>()
  readonly #queue: AnswerQueue
  /** Subscriptions to answer now, oldest first. */
  readonly #ready = new Set<Subscription>()
  /** Subscriptions whose only news is the high watermark or an offset for cleanup. They are answered once per wait time. */
  readonly #stale = new Set<Subscription>()
  #refreshedMs: number
  #isClosed = false
  /** Ends the wait of the one request that is held. */
  #release: Cancel | undefined

  constructor({ brokerId, brokerEpoch, sessionId }: ReplicaFetchRequest, context: SessionContext) {
    this.id = sessionId
    this.brokerEpoch = brokerEpoch
    this.#brokerId = brokerId
    this.#context = context
    this.#queue = new AnswerQueue(context.maxFrameBytes)
    this.#refreshedMs = context.clock.now()
  }

  get earlyPositions(): number {
    return this.#early.size
  }

  async fetch({ positions, maxWaitMs, maxBytes }: ReplicaFetchRequest): Promise<NewResponse> {
    const { clock } = this.#context
    const arrivedMs = clock.now()
    const heldMs = (): number => Math.floor(clock.now() - arrivedMs)
    const sequence = ++this.nextSequence
    this.#release?.()
    for (const position of positions) this.#accept(position)
    if (this.#ready.size === 0 && this.#queue.isEmpty) await this.#hold(Math.min(maxWaitMs, longestWaitMs))
    await endOfTurn()
    if (sequence !== this.nextSequence) return { answers: [], pieces: [], heldMs: heldMs() }
    const nowMs = clock.now()
    if (this.#ready.size === 0 || nowMs - this.#refreshedMs >= maxWaitMs) {
      this.#refreshedMs = nowMs
      for (const subscription of this.#stale) this.#ready.add(subscription)
    }
    const { answers, pieces } = await this.#respond(maxBytes)
    return { answers, pieces, heldMs: heldMs() }
  }

  /** Accepts a position that arrived before the metadata which it belongs to. */
  replicaChanged({ key }: Replica): void {
    const early = this.#early.get(key)
    if (early !== undefined) this.#accept(early.position)
  }

  close(): void {
    this.#isClosed = true
    this.#ready.clear()
    this.#stale.clear()
    void visitAll(this.#subscriptions.values(), (subscription) => this.#remove(subscription))
    this.#early.clear()
    this.#release?.()
  }

  #accept(position: Position): void {
    const key = partitionKey(position.topicId, position.partitionId)
    const previous = this.#subscriptions.get(key)
    if (previous !== undefined) this.#remove(previous)
    this.#early.delete(key)
    const replica = this.#context.find(key)
    const leader = replica?.leader
    if (
      replica === undefined ||
      leader?.leaderEpoch !== position.leaderEpoch ||
      !leader.hasFollower(this.#brokerId)
    )
      return this.#postpone(key, position)
    const diverging = divergence(replica.log, leader.epochStartOffset, position)
    const subscription = {
      position: keptPosition(position, replica),
      replica,
      leader,
      diverging,
      onChange: this.#classify,
    }
    this.#subscriptions.set(replica.key, subscription)
    replica.watch(subscription)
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

  #postpone(key: string, position: Position): void {
    this.#early.set(key, { position, sinceMs: this.#context.clock.now() })
  }

  readonly #classify = (subscription: Subscription): void => {
    if (this.#isClosed) return this.#remove(subscription)
    const { position, replica, leader, diverging } = subscription
    const { log } = replica
    if (replica.leader !== leader) {
      this.#remove(subscription)
      return this.#postpone(replica.key, position)
    }
    const hasRecords = position.fetchOffset < log.endOffset
    if (hasRecords && diverging === undefined && this.#isThrottled(replica)) this.#throttle(subscription)
    else if (hasRecords || diverging !== undefined || position.logStartOffset < log.startOffset)
      this.#makeReady(subscription)
    else if (
      position.highWatermark < log.highWatermark ||
      position.replicatedOffset !== log.replicatedOffset ||
      position.compactedOffset < log.compactedOffset
    )
      this.#stale.add(subscription)
  }

  #makeReady(subscription: Subscription): void {
    this.#ready.add(subscription)
    this.#release?.()
  }

  #isThrottled(replica: Replica): boolean {
    return replica.isThrottled('leader', this.#brokerId)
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
    subscription.replica.unwatch(subscription)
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

  async #respond(maxBytes: number): Promise<OpenResponse> {
    const response = this.#queue.begin(maxBytes)
    const overdueMs = this.#context.clock.now() - longestEarlyMs
    for (const [key, { position, sinceMs }] of this.#early) {
      if (sinceMs > overdueMs || response.room() <= 0) break
      this.#early.delete(key)
      const { topicId, partitionId, leaderEpoch, fetchOffset } = position
      response.add({
        answer: { topicId, partitionId, leaderEpoch, fetchOffset, kind: AnswerKind.retry },
        bytes: 0,
      })
    }
    for (const subscription of this.#ready) {
      const room = response.room()
      if (room <= 0) break
      this.#remove(subscription)
      const throttle = this.#isThrottled(subscription.replica) ? this.#context.throttle : undefined
      const sized = await this.#answer(subscription, Math.min(room, throttle?.bytesPerTurn ?? room))
      throttle?.record(sized.bytes)
      // What was read after the leadership ended may belong to another leader's log.
      if (subscription.replica.leader === subscription.leader) response.add(sized)
    }
    // A request that arrived during a read is being held, and can take what did not fit.
    if (!this.#queue.isEmpty) this.#release?.()
    return response
  }

  async #answer({ position, replica, diverging }: Subscription, room: number): Promise<SizedAnswer> {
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
    const oversized = (oversizedBytes: number): SizedAnswer => {
      const { logger, maxFrameBytes } = this.#context
      logger.error(
        { partition: replica.name, offset: fetchOffset, bytes: oversizedBytes, maxFrameBytes },
        "cannot replicate a partition, because its next batch exceeds the transport's frame limit",
      )
      return { answer: { ...common, kind: AnswerKind.oversized, oversizedBytes }, bytes: 0 }
    }
    if (diverging === 'reset' || fetchOffset < logStartOffset) {
      const { producers, transactions } = log.producers.before(logStartOffset)
      const answer = { ...common, kind: AnswerKind.reset, producers, transactions }
      return { answer, bytes: encodeAnswer(answer).length }
    }
    if (diverging !== undefined) {
      const ending = { divergingEpoch: diverging.epoch, divergingEndOffset: diverging.endOffset }
      return { answer: { ...common, kind: AnswerKind.truncate, ...ending }, bytes: 0 }
    }
    try {
      const batches = sliceBatches(await log.read(fetchOffset, room), fetchOffset, room)
      const bytes = payloadBytes(batches)
      if (!this.#queue.fitsFrame(bytes)) return oversized(bytes)
      const records = batches.map(({ payload }) => payload)
      // Retention may have passed the position during the read.
      const kind = fetchOffset < log.startOffset ? AnswerKind.retry : AnswerKind.records
      // A follower below the response's high watermark may wait for its own throttle or for room, which producers must not do.
      if (batches.length > 0 && fetchOffset < highWatermark && replica.awaits(this.#brokerId))
        common.highWatermark = fetchOffset
      return { answer: Object.assign(common, { kind, records }), bytes }
    } catch (err) {
      if (replica.leader !== undefined && fetchOffset >= log.startOffset)
        this.#context.logger.error({ err, partition: replica.name }, 'cannot read the log of a partition')
      return { answer: { ...common, kind: AnswerKind.retry }, bytes: 0 }
    }
  }
}

/** A decoded position has its own copy of the topic id, and spare fields. An idle partition would keep those. */
function keptPosition(position: Position, { partition }: Replica): Position {
  return {
    topicId: partition.topicId,
    partitionId: position.partitionId,
    leaderEpoch: position.leaderEpoch,
    fetchOffset: position.fetchOffset,
    lastFetchedEpoch: position.lastFetchedEpoch,
    logStartOffset: position.logStartOffset,
    highWatermark: position.highWatermark,
    replicatedOffset: position.replicatedOffset,
    compactedOffset: position.compactedOffset,
    cleanOffset: position.cleanOffset,
  }
}

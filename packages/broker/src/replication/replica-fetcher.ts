import { type BackoffLimits, backoffMs, type Cancel, type Clock, errorCode, type Random } from '@quorate/base'
import { partitionKey } from '../delta-applier/local-partitions.ts'
import type { Replica } from '../replicas/replica.ts'
import { type AnswerContext, applyAnswer, positionOf } from './apply-answer.ts'
import type { PeerClient } from './peer-clients.ts'
import { type Answer, maxPartitionsPerMessage, type Position, replicaFetchApi } from './replica-fetch-api.ts'
import type { Throttle } from './throttle.ts'

/** What the fetchers of one broker share. */
export interface FetcherContext extends AnswerContext {
  readonly brokerId: number
  readonly brokerEpoch: () => number | undefined
  /** The connection to a leader at its current address. @throws if the leader has no end point for replication */
  readonly clientOf: (leaderId: number) => PeerClient
  readonly throttle: Throttle
  readonly maxWaitMs: number
  readonly requestTimeoutMs: number
  readonly retryBackoff: BackoffLimits
  readonly clock: Clock
  readonly random: Random
}

interface Session {
  readonly id: number
  readonly brokerEpoch: number
  sequence: number
  inFlight: number
}

/**
 * Replicates all partitions that this broker follows from one leader. One request is held by the leader at all times; a second
 * one, with new positions, releases it.
 */
export class ReplicaFetcher {
  readonly #leaderId: number
  readonly #context: FetcherContext
  readonly #replicas = new Map<string, Replica>()
  /** Replicas whose position the leader does not have. */
  readonly #unsent = new Set<Replica>()
  /** Replicas that are applying an answer. */
  readonly #applying = new Set<Replica>()
  /** Replicas that pause after an answer that could not be applied. */
  readonly #paused = new Set<Replica>()
  #session: Session | undefined
  #failures = 0
  /** While set, no request is sent. */
  #cancelDelay: Cancel | undefined
  #cancelPause: Cancel | undefined
  #isClosed = false

  constructor(leaderId: number, context: FetcherContext) {
    this.#leaderId = leaderId
    this.#context = context
  }

  get isEmpty(): boolean {
    return this.#replicas.size === 0
  }

  add(replica: Replica): void {
    if (this.#replicas.has(replica.key)) return
    this.#replicas.set(replica.key, replica)
    this.#enqueue(replica)
    if (this.#cancelDelay === undefined) this.#delay(0)
  }

  /** Sends a replica's position again, because it has changed without an answer from the leader. */
  resend(replica: Replica): void {
    if (this.#applying.has(replica) || this.#paused.has(replica) || this.#isThrottled(replica)) return
    this.#unsent.add(replica)
    this.#pump()
  }

  remove(replica: Replica): void {
    this.#replicas.delete(replica.key)
    this.#unsent.delete(replica)
    this.#paused.delete(replica)
    this.#context.throttle.remove(replica)
  }

  close(): void {
    this.#isClosed = true
    this.#session = undefined
    this.#cancelDelay?.()
    this.#cancelPause?.()
  }

  #isThrottled(replica: Replica): boolean {
    return replica.isThrottled('follower', this.#context.brokerId) && this.#context.throttle.isActive
  }

  /** Lets a replica send its position: at once, or in its turn if it is throttled. */
  #enqueue(replica: Replica): void {
    if (!this.#isThrottled(replica)) return void this.#unsent.add(replica)
    this.#context.throttle.wait(replica, {
      isThrottled: () => this.#isThrottled(replica),
      resume: () => {
        this.#unsent.add(replica)
        this.#pump()
      },
    })
  }

  #delay(delayMs: number): void {
    this.#cancelDelay?.()
    this.#cancelDelay = this.#context.clock.setTimer(delayMs, () => {
      this.#cancelDelay = undefined
      this.#pump()
    })
  }

  #pump(): void {
    if (this.#isClosed || this.#cancelDelay !== undefined || this.#applying.size > 0) return
    const { brokerEpoch: currentEpoch, random, retryBackoff } = this.#context
    const brokerEpoch = currentEpoch()
    if (brokerEpoch === undefined) return this.#delay(retryBackoff.minMs)
    if (this.#session?.brokerEpoch !== brokerEpoch) {
      this.#session = { id: Math.floor(random() * 2 ** 31), brokerEpoch, sequence: 0, inFlight: 0 }
      for (const replica of this.#replicas.values()) this.#enqueue(replica)
    }
    const session = this.#session
    if (session.inFlight === 0) void this.#fetch(session)
    if (session.inFlight === 1 && this.#unsent.size > 0 && this.#session === session)
      void this.#fetch(session)
  }

  async #fetch(session: Session): Promise<void> {
    const { brokerId, clientOf, maxWaitMs, requestTimeoutMs: timeoutMs } = this.#context
    const { id: sessionId, brokerEpoch } = session
    const positions = this.#takePositions()
    const request = { brokerId, brokerEpoch, sessionId, sequence: session.sequence++, maxWaitMs, positions }
    session.inFlight++
    try {
      const { answers } = await clientOf(this.#leaderId).request(replicaFetchApi, request, { timeoutMs })
      if (this.#session !== session) return
      session.inFlight--
      this.#failures = 0
      for (const answer of answers) void this.#apply(answer as Answer)
      this.#pump()
    } catch (error) {
      if (this.#session === session) this.#backOff(error)
    }
  }

  #takePositions(): Position[] {
    const positions: Position[] = []
    for (const replica of this.#unsent) {
      if (positions.length === maxPartitionsPerMessage) break
      this.#unsent.delete(replica)
      positions.push(positionOf(replica))
    }
    return positions
  }

  async #apply(answer: Answer): Promise<void> {
    const { clock, retryBackoff, throttle } = this.#context
    const replica = this.#replicas.get(partitionKey(answer.topicId, answer.partitionId))
    if (replica?.following?.leaderEpoch !== answer.leaderEpoch) return
    if (replica.log.nextOffset !== answer.fetchOffset || this.#applying.has(replica)) return
    if (this.#isThrottled(replica)) throttle.record(answer.records.length)
    this.#applying.add(replica)
    const isApplied = await applyAnswer(replica, answer, this.#context)
    this.#applying.delete(replica)
    if (this.#isClosed) return
    const isFetched = this.#replicas.get(replica.key) === replica
    if (isFetched && isApplied) this.#enqueue(replica)
    else if (isFetched) this.#paused.add(replica)
    if (!isApplied) this.#cancelPause ??= clock.setTimer(retryBackoff.maxMs, () => this.#resume())
    this.#pump()
  }

  #resume(): void {
    this.#cancelPause = undefined
    for (const replica of this.#paused) this.#enqueue(replica)
    this.#paused.clear()
    this.#pump()
  }

  /** The failed request may have carried answers, so the next session sends every position again. */
  #backOff(err: unknown): void {
    const { logger, random, retryBackoff } = this.#context
    // One failure is normal when a leader stops or restarts.
    const fields = { leader: this.#leaderId, code: errorCode(err), err }
    logger[this.#failures < 2 ? 'debug' : 'warn'](fields, 'cannot fetch from a leader, retrying')
    this.#session = undefined
    this.#delay(backoffMs(this.#failures++ - 1, random, retryBackoff))
  }
}

import { backoffMs, type Cancel, errorCode } from '@quorate/base'
import { errorMessage, maxPayloadBytes, TransferPace } from '@quorate/base/internal'
import type { DataHost } from '../../broker-data.ts'
import { partitionKey } from '../../delta-applier/local-partitions.ts'
import type { Replica } from '../replicas/replica.ts'
import { type AnswerContext, applyAnswer, positionOf } from './apply-answer.ts'
import type { BalancerCopies } from './balancer-copies.ts'
import { FetchProgress, type Stalls } from './fetch-progress.ts'
import { JoinedAnswers } from './joined-answers.ts'
import type { PeerClient } from './peer-clients.ts'
import {
  type Answer,
  AnswerKind,
  maxPartitionsPerMessage,
  partitionBytes,
  type Position,
  replicaFetchApi,
  type ReplicaFetchResponse,
  responseBytes,
} from './replica-fetch-api.ts'
import type { Throttle } from './throttle.ts'

/** What the fetchers of one broker share. */
export interface FetcherContext
  extends AnswerContext, Pick<DataHost, 'brokerEpoch' | 'brokerId' | 'clock' | 'random' | 'retryBackoff'> {
  /** The connection to a leader at its current address. @throws if the leader has no end point for replication */
  readonly clientOf: (leaderId: number) => PeerClient
  readonly throttle: Throttle
  readonly copies: BalancerCopies
  readonly maxWaitMs: number
  /** How long a request waits for its response on a healthy link, beyond `maxWaitMs`. */
  readonly transferTimeoutMs: number
  readonly maxFrameBytes: number | undefined
}

interface Session {
  readonly id: number
  readonly brokerEpoch: number
  readonly joined: JoinedAnswers
  sequence: number
  inFlight: number
}

/** A response then occupies a slow link for about a second, which the metadata quorum on the same link can tolerate. */
const longestPaceMs = 4_000
/** Each fetch of an oversized batch, or of one for which there is no room, makes the leader read it. */
const longPauseMs = 10_000
const noRoom = "the balancer's copies wait, because less than a tenth of this broker's disk space is free"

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
  /** Replicas that pause after an answer that could not be applied, each with the test for its next fetch. */
  readonly #paused = new Map<Replica, () => boolean>()
  /** Replicas that are below the high watermark of their last answer, or have had none. The leader may be waiting for any other. */
  readonly #lagging = new Set<Replica>()
  readonly #pace: TransferPace
  readonly #progress: FetchProgress
  #session: Session | undefined
  #failures = 0
  /** While set, no request is sent. */
  #cancelDelay: Cancel | undefined
  #cancelPause: Cancel | undefined
  #isClosed = false

  constructor(leaderId: number, context: FetcherContext) {
    this.#leaderId = leaderId
    this.#context = context
    this.#pace = new TransferPace({
      maxBytes: Math.min(responseBytes, maxPayloadBytes(context.maxFrameBytes)),
      timeoutMs: Math.min(context.transferTimeoutMs, longestPaceMs),
      // The third response then holds a batch of the default largest size.
      quickBytes: 1_048_576,
    })
    // Assume no latency until it is measured. A slow first response would pass for it, and the next would hold up the metadata.
    this.#pace.received(0, 0)
    this.#progress = new FetchProgress(leaderId, context.maxWaitMs, context.clock.now())
  }

  get isEmpty(): boolean {
    return this.#replicas.size === 0
  }

  get stalls(): Stalls {
    return this.#progress.stalls(this.#replicas, this.#context.clock.now())
  }

  stallReasonOf(replica: Replica): string | undefined {
    return this.#progress.reasonOf(replica, this.#context.clock.now())
  }

  add(replica: Replica): void {
    if (this.#replicas.has(replica.key)) return
    this.#replicas.set(replica.key, replica)
    this.#lagging.add(replica)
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
    this.#lagging.delete(replica)
    this.#progress.clear(replica)
    this.#context.throttle.remove(replica)
  }

  close(): void {
    this.#isClosed = true
    this.#session = undefined
    this.#cancelDelay?.()
    this.#cancelPause?.()
  }

  #isThrottled(replica: Replica): boolean {
    return replica.isThrottled('follower', this.#context.brokerId)
  }

  /** Lets a replica send its position: at once, or in its turn if it is throttled and lags. */
  #enqueue(replica: Replica): void {
    if (!this.#lagging.has(replica) || !this.#isThrottled(replica)) return void this.#unsent.add(replica)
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
      const id = Math.floor(random() * 2 ** 31)
      this.#session = { id, brokerEpoch, joined: new JoinedAnswers(), sequence: 0, inFlight: 0 }
      for (const replica of this.#replicas.values()) this.#enqueue(replica)
    }
    const session = this.#session
    if (session.inFlight === 0) void this.#fetch(session)
    if (session.inFlight === 1 && this.#unsent.size > 0 && this.#session === session)
      void this.#fetch(session)
  }

  async #fetch(session: Session): Promise<void> {
    const { brokerId, clientOf, clock, maxWaitMs, transferTimeoutMs } = this.#context
    const { id: sessionId, brokerEpoch } = session
    const { maxBytes } = this.#pace
    const timeoutMs = maxWaitMs + Math.max(transferTimeoutMs, this.#pace.timeoutMs)
    const positions = this.#takePositions(
      Math.min(Math.ceil(maxBytes / partitionBytes), maxPartitionsPerMessage),
    )
    const sequence = session.sequence++
    const request = { brokerId, brokerEpoch, sessionId, sequence, maxWaitMs, maxBytes, positions }
    const sentMs = clock.now()
    session.inFlight++
    try {
      const client = clientOf(this.#leaderId)
      const response = (await client.request(replicaFetchApi, request, { timeoutMs })) as ReplicaFetchResponse
      if (this.#session !== session) return
      session.inFlight--
      const joined = response.pieces.flatMap((piece) => session.joined.add(piece) ?? [])
      this.#failures = 0
      this.#measure(session, positions.length, response, sentMs)
      for (const answer of [...joined, ...response.answers]) void this.#apply(answer)
      this.#pump()
    } catch (error) {
      if (this.#session === session) this.#backOff(error)
    }
  }

  #measure(session: Session, positions: number, response: ReplicaFetchResponse, sentMs: number): void {
    const { clock } = this.#context
    const { answers, pieces, heldMs } = response
    const nowMs = clock.now()
    let dataBytes = 0
    for (const { records } of answers) dataBytes += records.length
    for (const { bytes } of pieces) dataBytes += bytes.length
    const transferMs = Math.max(0, nowMs - sentMs - heldMs)
    this.#pace.received(dataBytes + (positions + answers.length) * partitionBytes, transferMs)
    this.#progress.responded(dataBytes > 0 || positions + session.inFlight === 0, nowMs)
  }

  #takePositions(limit: number): Position[] {
    const positions: Position[] = []
    for (const replica of this.#unsent) {
      if (positions.length === limit) break
      this.#unsent.delete(replica)
      const position = positionOf(replica)
      // The leader answers an outdated high watermark even if it has no records. Only an answer ends a replica's trouble.
      positions.push(this.#progress.isTroubled(replica) ? { ...position, highWatermark: -1 } : position)
    }
    return positions
  }

  async #apply(answer: Answer): Promise<void> {
    const { clock, copies, retryBackoff, throttle } = this.#context
    const replica = this.#replicas.get(partitionKey(answer.topicId, answer.partitionId))
    if (replica?.following?.leaderEpoch !== answer.leaderEpoch) return
    if (replica.log.nextOffset !== answer.fetchOffset || this.#applying.has(replica)) return
    if (this.#isThrottled(replica)) throttle.record(answer.records.length)
    this.#applying.add(replica)
    const apply = (admitted: Answer): Promise<boolean> => applyAnswer(replica, admitted, this.#context)
    const outcome = await (replica.isBalancerCopy ? copies.admit(replica, answer, apply) : apply(answer))
    const isApplied = outcome === true
    this.#applying.delete(replica)
    if (this.#isClosed) return
    const isFetched = this.#replicas.get(replica.key) === replica
    if (isFetched) this.#track(replica, answer, outcome)
    if (isFetched && isApplied) this.#enqueue(replica)
    else if (isFetched) this.#pause(replica, answer, outcome === 'paused')
    if (!isApplied) this.#cancelPause ??= clock.setTimer(retryBackoff.maxMs, () => this.#resume())
    this.#pump()
  }

  #pause(replica: Replica, { kind }: Answer, lacksRoom: boolean): void {
    const { clock, copies } = this.#context
    const untilMs = lacksRoom || kind === AnswerKind.oversized ? clock.now() + longPauseMs : -Infinity
    this.#paused.set(replica, () => clock.now() >= untilMs || (lacksRoom && !copies.isPaused(replica)))
  }

  #track(replica: Replica, answer: Answer, isApplied: boolean | 'paused'): void {
    if (isApplied === 'paused')
      return this.#progress.troubled(replica, noRoom, true, this.#context.clock.now())
    const { kind, fetchOffset, highWatermark } = answer
    if (isApplied && replica.log.endOffset >= highWatermark) this.#lagging.delete(replica)
    else if (isApplied) this.#lagging.add(replica)
    const isWithheld =
      kind === AnswerKind.records && answer.records.length === 0 && highWatermark > fetchOffset
    if (isApplied && !isWithheld) return this.#progress.clear(replica)
    this.#progress.troubled(
      replica,
      causeOf(answer),
      kind === AnswerKind.oversized,
      this.#context.clock.now(),
    )
  }

  #resume(): void {
    this.#cancelPause = undefined
    const { clock, retryBackoff } = this.#context
    for (const [replica, isDue] of this.#paused) {
      if (!isDue()) continue
      this.#paused.delete(replica)
      this.#enqueue(replica)
    }
    if (this.#paused.size > 0) this.#cancelPause = clock.setTimer(retryBackoff.maxMs, () => this.#resume())
    this.#pump()
  }

  /** The failed request may have carried answers, so the next session sends every position again. */
  #backOff(err: unknown): void {
    const { logger, random, retryBackoff } = this.#context
    // One failure is normal when a leader stops or restarts.
    const fields = { leader: this.#leaderId, code: errorCode(err), err }
    logger[this.#failures < 2 ? 'debug' : 'warn'](fields, 'cannot fetch from a leader, retrying')
    if (fields.code === 'RPC_TIMEOUT') this.#pace.timedOut()
    this.#progress.failed(errorMessage(err))
    this.#session = undefined
    this.#delay(backoffMs(this.#failures++ - 1, random, retryBackoff))
  }
}

/** Why an answer has not advanced its replica. */
function causeOf({ kind, fetchOffset, oversizedBytes }: Answer): string {
  if (kind === AnswerKind.retry)
    return `the leader cannot serve offset ${fetchOffset} in this epoch; see its log`
  if (kind !== AnswerKind.oversized)
    return `the response for offset ${fetchOffset} was not applied; see this broker's log`
  return `the batch at offset ${fetchOffset} has ${oversizedBytes} bytes, which exceeds the transport's frame limit`
}

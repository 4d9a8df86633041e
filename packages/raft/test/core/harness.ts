import type { Batch, EpochStart, HardState, LogWrite, SnapshotId } from '@quorate/base'
import type { CoreConfig } from '../../src/core/config.ts'
import { Core } from '../../src/core/core.ts'
import type { Effect } from '../../src/core/effects.ts'
import type { BatchesSent, Event } from '../../src/core/events.ts'
import type { VoterHistoryStart } from '../../src/core/voters/voter-history.ts'
import type { FetchResponse, NamedVoter, RaftRequest, RaftResponse } from '../../src/messages.ts'
import type { DeliveryFailure } from '../../src/ports.ts'

/** A core at node 1 of voters 1, 2 and 3, unless told otherwise, with its effects at hand. Its time only moves with `at`. */
export class CoreHarness {
  readonly core: Core
  nowMs = 0
  #requestId = 0

  constructor(
    start: {
      readonly config?: Partial<CoreConfig>
      /** The voters that the log began with, on disks called d1, d2 and so on. */
      readonly voters?: readonly number[]
      /** What the log says of voters, if not that; of quorum 'q' unless told otherwise. */
      readonly history?: VoterHistoryStart
      readonly hardState?: HardState
      readonly endOffset?: number
      readonly epochs?: readonly EpochStart[]
      /** @default () => 0.5 */
      readonly random?: () => number
      /** @default 0 */
      readonly nowMs?: number
      /** The newest snapshot; the log is empty behind it. */
      readonly snapshot?: SnapshotId
      /** The offset of the checkpoint that the state machine has resumed. */
      readonly resumedAt?: number
      /** Whether the log can store an abstention. @default it cannot */
      readonly acceptsAbstention?: () => boolean
    } = {},
  ) {
    const config: CoreConfig = {
      id: 1,
      directoryId: 'd1',
      clusterId: 'c',
      isJoiner: false,
      bootstrapVoters: [],
      contacts: [1, 2, 3],
      electionTimeoutMs: 1_000,
      fetchTimeoutMs: 2_000,
      fetchMaxWaitMs: 500,
      requestTimeoutMs: 1_000,
      retryBackoffMs: 20,
      electionBackoffMaxMs: 1_000,
      electionJitterMs: 50,
      snapshotFetchMaxBytes: 100,
      diskStallTimeoutMs: 2_000,
      ...start.config,
    }
    const { random = () => 0.5, nowMs = 0 } = start
    this.nowMs = nowMs
    const { snapshot, endOffset = snapshot?.endOffset ?? 0, epochs = [] } = start
    const log = { startOffset: snapshot?.endOffset ?? 0, startEpoch: snapshot?.epoch ?? 0, endOffset, epochs }
    const { voters = [1, 2, 3] } = start
    const { history = { base: namedVoters(...voters), isRecorded: true, records: [] } } = start
    const quorum = history.isRecorded && history.quorumId === undefined ? { quorumId: 'q' } : {}
    const hardState = { epoch: 0, ...quorum, ...start.hardState }
    const { acceptsAbstention, resumedAt } = start
    this.core = new Core({ config, hardState, log, snapshot, random, acceptsAbstention }, this.#time())
    this.step({ type: 'begin', voters: { ...quorum, ...history }, resumedAt })
  }

  /** One event, and the effects it has. Writes stay pending until `write` is told to finish. */
  step(event: Event | BatchesSent): Effect[] {
    return this.core.step(event, this.#time())
  }

  /** Lets time pass up to `ms`. */
  at(ms: number): Effect[] {
    this.nowMs = ms
    return this.step({ type: 'tick' })
  }

  /** Reports every write among `effects` as durable, and those that this causes. @returns what else came of it */
  written(effects: readonly Effect[]): Effect[] {
    const ids = effects.flatMap((effect) => (effect.type === 'write' ? [effect.id] : []))
    const last = ids.at(-1)
    if (last === undefined) return []
    const caused = this.step({ type: 'written', id: last })
    return [...caused, ...this.written(caused)]
  }

  /** Delivers a request. @returns its effects */
  request(request: RaftRequest): Effect[] {
    this.#requestId += 1
    return this.step({ type: 'request', requestId: this.#requestId, request })
  }

  /** Delivers a request, and answers the node's check of it as a truthful sender would. @returns the effects of both */
  confirmed(request: RaftRequest): Effect[] {
    const effects = this.request(request)
    const check = requests(effects).find((sent) => sent.request.type === 'read-index')
    if (check === undefined) return effects
    const { epoch } = request
    const error = epoch > check.request.epoch ? 'FENCED_LEADER_EPOCH' : 'NOT_LEADER'
    const leader = request.type === 'begin-quorum-epoch' ? { leaderId: request.leaderId } : {}
    return [
      ...effects,
      ...this.answer(effects, check.to, { type: 'read-index', error, epoch, offset: 0, ...leader }),
    ]
  }

  /** Stands for election and wins it with the vote of node 2, and of node 3 if it needs that. @returns the effects of winning */
  lead(): Effect[] {
    const { isRecorded, voters: all } = this.core.voterHistory
    const needsAll = !isRecorded || all.some(({ id, directoryId }) => id === 2 && directoryId === undefined)
    const voters = needsAll ? [2, 3] : [2]
    const grant = (asked: readonly Effect[]): Effect[] =>
      voters.flatMap((id) => this.answer(asked, id, { type: 'vote', epoch: this.core.epoch, granted: true }))
    const stood = grant(this.at(this.core.deadlineMs))
    const won = grant([...stood, ...this.written(stood)])
    return [...won, ...this.written(won)]
  }

  /** Follows node 2 in `epoch`. @returns the effects, with the first fetch among them */
  follow(epoch: number): Effect[] {
    const effects = this.confirmed({
      type: 'begin-quorum-epoch',
      clusterId: 'c',
      epoch,
      leaderId: 2,
      voterId: 1,
    })
    return [...effects, ...this.written(effects)]
  }

  /** Answers the newest request to `from` among `effects`. */
  answer(effects: readonly Effect[], from: number, response: RaftResponse): Effect[] {
    return this.step({ type: 'response', correlationId: newestRequest(effects, from), response })
  }

  /** Fails the newest request to `to` among `effects`. */
  fail(effects: readonly Effect[], to: number, reason: DeliveryFailure): Effect[] {
    return this.step({ type: 'failure', correlationId: newestRequest(effects, to), reason })
  }

  /** A fetch of `replica`, acknowledging everything before `fetchOffset`. */
  fetchFrom(
    replica: number,
    fetchOffset: number,
    lastFetchedEpoch: number,
    readRound = 0,
    maxWaitMs = 500,
  ): Effect[] {
    return this.request({
      type: 'fetch',
      clusterId: 'c',
      epoch: this.core.epoch,
      replicaId: replica,
      replicaDirectoryId: `d${replica}`,
      fetchOffset,
      lastFetchedEpoch,
      highWatermark: this.core.highWatermark,
      maxWaitMs,
      readRound,
    })
  }

  #time(): { now: number; wallTime: number } {
    return { now: this.nowMs, wallTime: this.nowMs }
  }
}

/** The correlation id of the newest request to `to` among `effects`. */
function newestRequest(effects: readonly Effect[], to: number): number {
  const request = effects.findLast((effect) => effect.type === 'request' && effect.to === to)
  if (request?.type !== 'request') throw new Error(`nothing was asked of node ${to}`)
  return request.correlationId
}

/** Node 2 asks node 1 for its vote, on whichever disk that is, with an empty log. */
export const voteRequest = {
  type: 'vote',
  clusterId: 'c',
  quorumId: 'q',
  epoch: 1,
  candidateId: 2,
  candidateDirectoryId: 'd2',
  voterId: 1,
  lastEpoch: 0,
  endOffset: 0,
  preVote: false,
} as const

/** Voters on disks called d1, d2 and so on. */
export function namedVoters(...ids: readonly number[]): readonly NamedVoter[] {
  return ids.map((id) => ({ id, directoryId: `d${id}` }))
}

/** The replies among `effects`. */
export function replies(effects: readonly Effect[]): RaftResponse[] {
  return effects.flatMap((effect) =>
    effect.type === 'reply' || effect.type === 'reply-batches' ? [effect.response] : [],
  )
}

/** The requests among `effects`, with the node each goes to. */
export function requests(effects: readonly Effect[]): { to: number; request: RaftRequest }[] {
  return effects.flatMap((effect) =>
    effect.type === 'request' ? [{ to: effect.to, request: effect.request }] : [],
  )
}

/** What is written, in order. */
export function writes(effects: readonly Effect[]): LogWrite[] {
  return effects.flatMap((effect) => (effect.type === 'write' ? [effect.write] : []))
}

/** A batch of one record. */
export function batch(baseOffset: number, epoch: number): Batch {
  return { baseOffset, count: 1, epoch, timestampMs: 0, attributes: 0, payload: new Uint8Array([1]) }
}

/** A leader's answer to a fetch. */
export function fetched(epoch: number, batches: readonly Batch[], highWatermark = 0): FetchResponse {
  return { type: 'fetch', epoch, leaderId: 2, highWatermark, batches }
}

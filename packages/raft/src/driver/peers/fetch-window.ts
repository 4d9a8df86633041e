import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { maxFetchesInFlight } from '../../core/state/fetch-stream.ts'
import type { FetchRequest, FetchResponse, NodeId, RaftResponse } from '../../messages.ts'

/** A response counts as lost once this many have overtaken it. */
const maxOvertaking = 3

/** One fetch on the network. */
export interface SentFetch {
  readonly request: FetchRequest
  readonly sentMs: number
}

/** The result of one of the core's fetches. */
export type FetchOutcome = { readonly response: RaftResponse } | { readonly error: unknown }

/** A response, with what `PacedFetches` needs to measure a link on which responses overlap. */
export interface TimedResponse extends FetchResponse {
  /** Its time on the network. For a spare fetch, that began before the core asked. */
  readonly transitMs?: number
  readonly mayHaveQueued?: boolean
}

type WindowState = 'idle' | 'asked' | 'waiting' | 'ended'

interface Arrival {
  readonly request: FetchRequest
  readonly response: FetchResponse
  /** The time on the network, without the wait at the leader. */
  readonly transitMs: number
  /** Whether other batches arrived during that time, which may have delayed it. */
  readonly mayHaveQueued: boolean
}

/**
 * The voter's side of a stream: it keeps several fetches in flight, while the core sends one at a time. It is pure.
 *
 * Every fetch is a copy of the core's current one, and is sent together with it, so it claims nothing that the core has not. A
 * response in the stream shows that this log is a prefix of the leader's, and the core is given only batches that continue it.
 * Any doubt ends the stream, and the core's next fetch begins another at its durable end.
 *
 * | state   | the core                        | invariant                                           | becomes |
 * |---------|---------------------------------|-----------------------------------------------------|---------|
 * | idle    | stores what it was given        | it was given all that continued the log at the time | asked, by `fetch` |
 * | asked   | has a fetch, and `take` is due  | a fetch is in flight, or a result has arrived       | waiting, idle or ended, by `take` |
 * | waiting | has a fetch without an outcome  | a fetch is in flight, and no result is deliverable  | asked, by `received` or `failed` |
 * | ended   | was given the last outcome      | it was given all that continued the log at the time | nothing |
 *
 * In every state, the fetches in flight and the responses that are held number at most `maxFetchesInFlight`.
 */
export class FetchWindow {
  readonly #id: number
  readonly #to: NodeId
  readonly #epoch: number
  #state: WindowState = 'idle'
  /** The end of the batches that the core was given. */
  #offset: Offset
  #highWatermark: Offset = 0
  #readRound: number
  /** The number of fetches to keep in flight. It grows with news in the stream, so it stays 1 with a leader that serves none. */
  #size = 1
  #inFlight = 0
  /** When batches last arrived. */
  #batchesMs = -Infinity
  #latest: SentFetch | undefined
  /** Responses that the core has not been given, by `streamOffset`. */
  readonly #arrived: Arrival[] = []
  /** The first failure, refusal or response outside the stream. */
  #end: { readonly outcome: FetchOutcome } | Arrival | undefined

  constructor(id: number, to: NodeId, { epoch, fetchOffset, readRound }: FetchRequest) {
    this.#id = id
    this.#to = to
    this.#epoch = epoch
    this.#offset = fetchOffset
    this.#readRound = readRound
  }

  /** Whether the core has stored exactly what it was given, and fetches from the same leader. */
  isContinuedBy(to: NodeId, { epoch, fetchOffset }: FetchRequest): boolean {
    return this.#state === 'idle' && to === this.#to && epoch === this.#epoch && fetchOffset === this.#offset
  }

  /** Accepts the core's next fetch. @returns the fetches to send now */
  fetch(own: FetchRequest, nowMs: number): SentFetch[] {
    assertInvariant(this.isContinuedBy(this.#to, own), 'a stream continues at the durable end of the log')
    const request: FetchRequest = Object.assign({ stream: this.#id }, own)
    const fetches: SentFetch[] = []
    // The first one is needed in any case, as the acknowledgement.
    do {
      this.#latest = { request, sentMs: nowMs }
      fetches.push(this.#latest)
      this.#inFlight += 1
    } while (this.#end === undefined && this.#used < this.#size)
    this.#enter('asked')
    return fetches
  }

  received(sent: SentFetch, response: RaftResponse, nowMs: number): void {
    if (response.type !== 'fetch' || response.error !== undefined || response.epoch !== this.#epoch) {
      this.#end ??= { outcome: { response } }
      return this.#completed()
    }
    const { stream, streamOffset, divergingEpoch, snapshotId, batchPart, heldMs = 0 } = response
    const startMs = sent.sentMs + heldMs
    const mayHaveQueued = this.#batchesMs > startMs
    if (response.batches.length > 0) this.#batchesMs = nowMs
    const arrival = { request: sent.request, response, transitMs: nowMs - startMs, mayHaveQueued }
    const isOrdinary = (divergingEpoch ?? snapshotId ?? batchPart) === undefined
    if (stream === this.#id && streamOffset !== undefined && isOrdinary)
      this.#add(arrival, streamOffset, sent === this.#latest)
    else this.#end ??= arrival
    this.#completed()
  }

  failed(error: unknown): void {
    this.#end ??= { outcome: { error } }
    this.#completed()
  }

  /** The outcome of the core's fetch, once. Call it after each other method. */
  take(): FetchOutcome | undefined {
    if (this.#state !== 'asked') return undefined
    if (this.#hasNext) {
      const response = this.#join()
      this.#enter('idle')
      return { response }
    }
    const outcome = this.#lastOutcome()
    this.#enter(outcome === undefined ? 'waiting' : 'ended')
    return outcome
  }

  /** A fetch has left the network. */
  #completed(): void {
    this.#inFlight -= 1
    // `take` checks what follows from this, where a broken invariant stops the node.
    if (this.#state === 'waiting') this.#state = 'asked'
  }

  #enter(state: WindowState): void {
    assertInvariant(
      this.#state === (state === 'asked' ? 'idle' : 'asked'),
      'each fetch of the core gets one outcome',
    )
    assertInvariant(this.#inFlight >= 0, 'each fetch on the network completes once')
    assertInvariant(
      this.#used <= maxFetchesInFlight,
      'a stream has a limited number of fetches and responses',
    )
    if (state === 'asked' || state === 'waiting')
      assertInvariant(this.#inFlight > 0, 'the core waits only while a fetch is in flight')
    if (state !== 'asked') assertInvariant(!this.#hasNext, 'the core is given all that continues its log')
    if (state === 'waiting')
      assertInvariant(this.#end === undefined, 'the core does not wait on a broken stream')
    this.#state = state
  }

  get #used(): number {
    return this.#inFlight + this.#arrived.length
  }

  get #hasNext(): boolean {
    return (this.#arrived[0]?.response.streamOffset ?? Infinity) <= this.#offset
  }

  #add(arrival: Arrival, streamOffset: Offset, isLatest: boolean): void {
    const { batches, readRound = 0 } = arrival.response
    const highWatermark = committedBy(arrival)
    const hasRound = readRound > this.#readRound
    const isIdle = batches.length === 0 && !hasRound && highWatermark <= this.#highWatermark
    // With a lease, the heartbeat of an idle leader has a new round too.
    if (batches.length > 0 || (hasRound && !hasExpired(arrival)))
      this.#size = Math.min(maxFetchesInFlight, this.#size + 1)
    else if (isIdle || hasExpired(arrival)) this.#size = Math.max(1, this.#size - 1)
    this.#highWatermark = Math.max(this.#highWatermark, highWatermark)
    this.#readRound = Math.max(this.#readRound, readRound)
    // The core would replace an expired spare fetch, and take several of them for a leader that makes it spin.
    if (isIdle && !isLatest && streamOffset <= this.#offset) return
    const before = this.#arrived.findLastIndex(({ response }) => response.streamOffset! <= streamOffset)
    this.#arrived.splice(before + 1, 0, arrival)
  }

  /** Takes the responses that continue the log, as one. The core checks its batches like any others. */
  #join(): TimedResponse {
    const batches: Batch[] = []
    let last: Arrival
    let slowestMs = 0
    let mayHaveQueued = false
    let committed = 0
    let reported = 0
    do {
      last = this.#arrived.shift()!
      slowestMs = Math.max(slowestMs, last.transitMs)
      mayHaveQueued ||= last.mayHaveQueued
      // A leader that has lost track of the stream repeats batches.
      const repeatsUntil = last.response.streamOffset! < this.#offset ? this.#offset : 0
      for (const batch of last.response.batches) if (!(batch.baseOffset < repeatsUntil)) batches.push(batch)
      committed = Math.max(committed, committedBy(last))
      const endOffset = batches.length > 0 ? nextOffset(batches.at(-1)!) : this.#offset
      if (endOffset !== this.#offset) reported = last.response.highWatermark
      this.#offset = endOffset
    } while (this.#hasNext)
    // Only the response with the last batch may report commits beyond it, which tell the core of a backlog.
    const highWatermark = Math.max(committed, reported)
    return {
      ...last.response,
      batches,
      highWatermark,
      readRound: this.#readRound,
      transitMs: slowestMs,
      mayHaveQueued,
    }
  }

  /** The outcome that ends the stream, unless the response that continues the log may still come. */
  #lastOutcome(): FetchOutcome | undefined {
    const arrived = this.#arrived
    const isLost = arrived.length >= maxOvertaking || this.#inFlight === 0 || arrived.some(hasExpired)
    const end = this.#end ?? (isLost ? arrived[0] : undefined)
    if (end === undefined) return undefined
    if ('outcome' in end) return end.outcome
    const { request, response, transitMs } = end
    // A leader that sends a part also answers the spare fetches. Those responses share the link with the part, and may arrive first.
    const mayHaveQueued = end.mayHaveQueued || this.#inFlight > 0
    const { batchPart, snapshotId, divergingEpoch, ...rest } = response
    const timing = response.heldMs === undefined ? {} : { transitMs, mayHaveQueued }
    const hasContent = (batchPart ?? snapshotId ?? divergingEpoch ?? response.batches[0]) !== undefined
    if (hasContent && (response.streamOffset ?? request.fetchOffset) === this.#offset)
      return { response: { ...response, ...timing } }
    // What was meant for another offset shows only that the leader is alive.
    const highWatermark = Math.min(committedBy(end), this.#offset)
    return { response: { ...rest, ...timing, batches: [], highWatermark } }
  }
}

/** As in the core, a response commits nothing beyond its own end. A wrong high watermark would otherwise commit later batches. */
function committedBy({ request, response }: Arrival): Offset {
  const { batches, highWatermark, streamOffset = request.fetchOffset } = response
  return Math.min(highWatermark, batches.length > 0 ? nextOffset(batches.at(-1)!) : streamOffset)
}

/** Whether the leader held the fetch for as long as it may. The time is rounded on the wire. */
function hasExpired({ request, response }: Arrival): boolean {
  return Math.ceil(response.heldMs ?? 0) >= Math.floor(request.maxWaitMs)
}

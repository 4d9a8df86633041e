import { encodedBytes, nextOffset, type Offset } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { FetchRequest, FetchResponse } from '../../messages.ts'

/** The most fetches that a voter has in flight. */
export const maxFetchesInFlight = 8

/** Responses with batches or a read round in one round trip. Each costs the voter a sync. One fetch is left for commits. */
const responsesPerRoundTrip = 7

interface Unacknowledged {
  readonly endOffset: Offset
  readonly readRound: number
  readonly bytes: number
  readonly sentMs: number
  readonly reachedEnd: boolean
}

/**
 * The leader's side of a stream: what it has sent to a voter whose fetches overlap. `FetchWindow` is the voter's side.
 *
 * It decides only what to send, and when. Commits, reads and leases count what a fetch says, and nothing in here.
 */
export class FetchStream {
  readonly id: number
  readonly incarnation: number | undefined
  /** The fetches that wait for a response, the oldest first. */
  readonly held: { readonly requestId: number; deadlineMs: number }[] = []
  /** The fetch whose batches the driver reads. Until it has, the start of the next response is unknown. */
  reading: number | undefined
  /** An ended stream is remembered, because each of its late fetches would otherwise get the same batches again. */
  hasEnded = false
  /** The end of the batches that were sent. */
  offset: Offset
  /** The highest values that were sent. */
  highWatermark: Offset
  readRound: number
  readonly #unacknowledged: Unacknowledged[] = []
  #unacknowledgedBytes = 0
  #maxBytes = 0
  #gapMs = 0
  #respondedMs = -Infinity

  constructor(id: number, { incarnation, fetchOffset, readRound }: FetchRequest, highWatermark: Offset) {
    this.id = id
    this.incarnation = incarnation
    this.offset = fetchOffset
    this.highWatermark = highWatermark
    this.readRound = readRound
  }

  /** When batches or a read round may be sent. Without a gap, one burst would use up the fetches of a whole round trip. */
  get newsMs(): number {
    if (this.reading !== undefined || this.#isFull) return Infinity
    const last = this.#unacknowledged.at(-1)
    if (last === undefined) return -Infinity
    return this.#unacknowledgedBytes < this.#maxBytes ? last.sentMs + this.#gapMs : Infinity
  }

  /** When the high watermark may be sent alone. Under load it waits a little, because the next batches carry it for free. */
  get commitMs(): number {
    if (this.reading !== undefined) return Infinity
    if (this.#unacknowledged.length === 0) return -Infinity
    return this.held.length > 1 ? this.#respondedMs + 2 * this.#gapMs : Infinity
  }

  /** @returns the last time at which the leader had no more than the voter now acknowledges; `-Infinity` if none is known */
  acknowledge({ fetchOffset, readRound, maxBytes = Infinity }: FetchRequest, now: number): number {
    this.offset = Math.max(this.offset, fetchOffset)
    this.#maxBytes = maxBytes
    let caughtUpMs = -Infinity
    for (let sent = this.#unacknowledged[0]; sent !== undefined; sent = this.#unacknowledged[0]) {
      if (sent.endOffset > fetchOffset || sent.readRound > readRound) break
      this.#unacknowledged.shift()
      this.#unacknowledgedBytes -= sent.bytes
      this.#gapMs = (now - sent.sentMs) / responsesPerRoundTrip
      if (sent.reachedEnd) caughtUpMs = sent.sentMs
    }
    return caughtUpMs
  }

  /** Records a response that was sent at `newsMs` or later. The voter's next fetch acknowledges it. */
  sentNews(response: FetchResponse, logEnd: Offset, now: number): void {
    const { batches, streamOffset, readRound = 0 } = response
    assertInvariant(!this.#isFull, 'a stream has a limited number of unacknowledged responses')
    if (batches.length > 0) {
      assertInvariant(batches[0]!.baseOffset <= streamOffset!, 'a stream skips no batch')
      this.offset = Math.max(this.offset, nextOffset(batches.at(-1)!))
    }
    const endOffset = this.offset
    assertInvariant(endOffset <= logEnd, 'a stream ends within the log')
    const bytes = encodedBytes(batches)
    this.#unacknowledged.push({ endOffset, readRound, bytes, sentMs: now, reachedEnd: endOffset === logEnd })
    this.#unacknowledgedBytes += bytes
    this.sent(response, now)
  }

  /** Records a response for whose acknowledgement nothing waits. */
  sent({ highWatermark, readRound = 0 }: FetchResponse, now: number): void {
    this.highWatermark = Math.max(this.highWatermark, highWatermark)
    this.readRound = Math.max(this.readRound, readRound)
    this.#respondedMs = now
  }

  get #isFull(): boolean {
    return this.#unacknowledged.length >= maxFetchesInFlight
  }
}

import type { Cancel, Clock, Logger } from '@quorate/base'
import { isInstance, Turn } from '@quorate/base/internal'
import { BytesInFlight } from './bytes-in-flight.ts'
import { ConnectionGate } from './connection-gate.ts'
import { ResponseTurns } from './response-turns.ts'

/** Dependencies of a {@link ChannelGate}. */
export interface ChannelGateOptions {
  readonly queuedBytes: () => number
  /** All that the link has ever added to its queue. */
  readonly sentBytes: () => number
  readonly maxWriteQueueBytes: number
  readonly link: { readonly ended: boolean; fail(reason: Error): void }
  readonly clock: Pick<Clock, 'now' | 'setTimer'>
}

/** The share of the room grows by this factor in each step: a 32nd, an eighth and a half. */
const stepFactor = 4

/**
 * The gate of a message channel. A channel has no drain event, so its count is polled while it is too high.
 *
 * That count may be stale, or include other traffic, and then never falls. It cannot be told from the count of a peer that does not
 * read, so the gate gives way in steps, until only the link's hard limit remains.
 */
export class ChannelGate extends ConnectionGate {
  /** The logger of the RPC server that responds on this link. */
  logger: Logger | undefined
  readonly #options: ChannelGateOptions
  #step = 0
  #maxBytes: number
  /** Of the present burst, which ends when the queue is empty and no request waits. */
  #inFlight: BytesInFlight | undefined
  /** See {@link roomFor}. */
  #held: { readonly bytes: number; readonly release: () => void } | undefined
  #cancelPoll: Cancel | undefined
  #lastResultBytes = Infinity
  /** The results of this tick, which have not reached the queue yet. */
  #builtBytes = 0
  readonly #tick = new Turn(() => (this.#builtBytes = 0))

  constructor(options: ChannelGateOptions, turns: ResponseTurns = new ResponseTurns()) {
    super(turns)
    this.#options = options
    this.#maxBytes = options.maxWriteQueueBytes * this.limits.queueShare
  }

  /** A channel cannot stop reading. So the waiting requests count towards the server's limit when a connection with too many sends another. */
  override get waitingAtListener(): number {
    return this.waiting >= this.limits.maxChannelWaiting ? 0 : super.waitingAtListener
  }

  get isBlocked(): boolean {
    if (this.#cancelPoll === undefined) this.#watch(Infinity, 0)
    return this.#cancelPoll !== undefined
  }

  override count(bytes: number): void {
    this.#lastResultBytes = bytes
    this.#builtBytes += bytes
    this.#tick.touch()
    if (!this.#isExempt) super.count(bytes)
  }

  /** A response of over half of the limit may not fit a queue that was short enough to build it. It then precedes all others. */
  roomFor(bytes: number): Promise<void> | undefined {
    const { maxWriteQueueBytes, clock } = this.#options
    if (bytes <= maxWriteQueueBytes / 2 || this.#held !== undefined) return undefined
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#held = { bytes, release: resolve }
    // By then, the other results of this tick have reached the queue.
    this.#cancelPoll ??= clock.setTimer(1, () => this.#poll(Infinity, 0))
    return promise
  }

  protected override get hasRoom(): boolean {
    return this.#isExempt || super.hasRoom
  }

  /** Thousands of waiting requests take more CPU time than their small results do in the queue. The first large result ends the exemption. */
  get #isExempt(): boolean {
    return (
      this.#lastResultBytes < this.limits.smallResultBytes && !this.#isNearLimit(this.#options.queuedBytes())
    )
  }

  #isNearLimit(queuedBytes: number): boolean {
    return queuedBytes + this.#builtBytes >= this.#options.maxWriteQueueBytes * this.limits.smallResultShare
  }

  /** Counts polls instead of time, because a queue cannot shrink while this process is busy. */
  #watch(leastBytes: number, stillMs: number): void {
    const { queuedBytes, sentBytes, maxWriteQueueBytes, link, clock } = this.#options
    const { queueShare, patiencesMs, polls } = this.limits
    const patienceMs = patiencesMs[this.#step]
    if (patienceMs === undefined || link.ended) return
    const queued = queuedBytes()
    if (queued === 0 && this.waiting === 0) this.#inFlight = undefined
    this.#inFlight?.observe(clock.now(), sentBytes(), queued)
    // Near the limit, the rest of a turn may not fit.
    const bytes = this.#isNearLimit(queued) ? queued + this.#builtBytes : queued
    if (!(bytes > this.#limitBytes)) return
    this.#inFlight ??= new BytesInFlight(clock.now(), sentBytes(), queued)
    // A held response that fits beside the count takes no step, because the steps are all that protects later bursts. Each such
    // response therefore waits again, and only for the shortest patience.
    const fits = this.#held !== undefined && bytes + this.#held.bytes <= maxWriteQueueBytes
    const waitMs = fits ? patiencesMs[0]! : patienceMs
    if (bytes < leastBytes || stillMs < waitMs) {
      const pollMs = Math.ceil(waitMs / polls)
      const nextMs = pollMs + (bytes < leastBytes ? 0 : stillMs)
      this.#cancelPoll = clock.setTimer(pollMs, () => this.#poll(Math.min(bytes, leastBytes), nextMs))
      return
    }
    if (fits) return
    this.#maxBytes = bytes + (maxWriteQueueBytes - bytes) * queueShare * stepFactor ** ++this.#step
    if (this.#held !== undefined) this.#watch(Infinity, 0)
  }

  get #limitBytes(): number {
    const { maxWriteQueueBytes } = this.#options
    if (this.#held !== undefined) return Math.max(0, maxWriteQueueBytes - this.#held.bytes) / 2
    const ownBytes = maxWriteQueueBytes * this.limits.queueShare
    return Math.max(this.#maxBytes, Math.min(ownBytes + (this.#inFlight?.bytes ?? 0), maxWriteQueueBytes / 2))
  }

  #poll(leastBytes: number, stillMs: number): void {
    this.#cancelPoll = undefined
    try {
      this.#watch(leastBytes, stillMs)
      if (this.#cancelPoll !== undefined) return
      this.#release()
      this.sent()
    } catch (error) {
      this.#options.link.fail(isInstance(error, Error) ? error : new Error(String(error)))
      this.#held?.release()
    }
  }

  #release(): void {
    if (this.#held === undefined) return
    this.count(this.#held.bytes)
    this.#held.release()
    this.#held = undefined
  }
}

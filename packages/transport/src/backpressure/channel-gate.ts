import { type Cancel, type Clock, isInstance, type Logger, Turn } from '@quorate/base'
import { ConnectionGate } from './connection-gate.ts'
import { channelSmallResults, channelSteps, maxChannelWaiting } from './limits.ts'
import { ResponseTurns } from './response-turns.ts'

/** Dependencies of a {@link ChannelGate}. */
export interface ChannelGateOptions {
  readonly queuedBytes: () => number
  readonly maxWriteQueueBytes: number
  readonly link: { readonly ended: boolean; fail(reason: Error): void }
  readonly clock: Pick<Clock, 'setTimer'>
}

/**
 * The gate of a message channel. A channel has no drain event, so its count is polled while it is too high.
 *
 * That count may be stale, or include other traffic, and then never falls. It cannot be told from the count of a peer that does not
 * read, so the gate gives way in {@link channelSteps}, until only the link's hard limit remains.
 */
export class ChannelGate extends ConnectionGate {
  /** The logger of the RPC server that responds on this link. */
  logger: Logger | undefined
  readonly #options: ChannelGateOptions
  #step = 0
  #maxBytes: number
  #cancelPoll: Cancel | undefined
  #lastResultBytes = Infinity
  /** The results of this tick, which have not reached the queue yet. */
  #builtBytes = 0
  readonly #tick = new Turn(() => (this.#builtBytes = 0))

  constructor(options: ChannelGateOptions) {
    super(new ResponseTurns())
    this.#options = options
    this.#maxBytes = options.maxWriteQueueBytes * channelSteps[0].share
  }

  /** A channel cannot stop reading. So the waiting requests count towards the server's limit when a connection with too many sends another. */
  override get waitingAtListener(): number {
    return this.waiting >= maxChannelWaiting ? 0 : super.waitingAtListener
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

  protected override get hasRoom(): boolean {
    return this.#isExempt || super.hasRoom
  }

  /** Thousands of waiting requests take more CPU time than their small results do in the queue. The first large result ends the exemption. */
  get #isExempt(): boolean {
    return (
      this.#lastResultBytes < channelSmallResults.bytes && !this.#isNearLimit(this.#options.queuedBytes())
    )
  }

  #isNearLimit(queuedBytes: number): boolean {
    return queuedBytes + this.#builtBytes >= this.#options.maxWriteQueueBytes * channelSmallResults.share
  }

  /** Counts polls instead of time, because a queue cannot shrink while this process is busy. */
  #watch(leastBytes: number, stillMs: number): void {
    const { queuedBytes, maxWriteQueueBytes, link, clock } = this.#options
    const step = channelSteps[this.#step]
    if (step === undefined || link.ended) return
    const queued = queuedBytes()
    // Near the limit, the rest of a turn may not fit.
    const bytes = this.#isNearLimit(queued) ? queued + this.#builtBytes : queued
    if (!(bytes > this.#maxBytes)) return
    if (bytes < leastBytes || stillMs < step.patienceMs) {
      const nextMs = step.pollMs + (bytes < leastBytes ? 0 : stillMs)
      this.#cancelPoll = clock.setTimer(step.pollMs, () => this.#poll(Math.min(bytes, leastBytes), nextMs))
      return
    }
    const share = channelSteps[++this.#step]?.share ?? 1
    this.#maxBytes = bytes + (maxWriteQueueBytes - bytes) * share
  }

  #poll(leastBytes: number, stillMs: number): void {
    this.#cancelPoll = undefined
    try {
      this.#watch(leastBytes, stillMs)
      if (this.#cancelPoll === undefined) this.sent()
    } catch (error) {
      this.#options.link.fail(isInstance(error, Error) ? error : new Error(String(error)))
    }
  }
}

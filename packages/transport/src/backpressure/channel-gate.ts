import { type Cancel, type Clock, isInstance, type Logger, Turn } from '@quorate/base'
import { ConnectionGate } from './connection-gate.ts'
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
 * read, so the gate gives way after `patienceMs`, and only the link's hard limit remains.
 */
export class ChannelGate extends ConnectionGate {
  /** The logger of the RPC server that responds on this link. */
  logger: Logger | undefined
  readonly #options: ChannelGateOptions
  #hasGivenWay = false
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
    const { queuedBytes, maxWriteQueueBytes, clock } = this.#options
    if (bytes <= maxWriteQueueBytes * (1 - this.limits.channelShare) || this.#held !== undefined)
      return undefined
    if (queuedBytes() > maxWriteQueueBytes * this.limits.channelShare) return undefined
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#held = { bytes, release: resolve }
    // By then, the other results of this tick have reached the queue.
    this.#cancelPoll ??= clock.setTimer(this.limits.pollMs, () => this.#poll(Infinity, 0))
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
    const { queuedBytes, maxWriteQueueBytes, link, clock } = this.#options
    if (this.#hasGivenWay || link.ended) return
    const queued = queuedBytes()
    // Near the limit, the rest of a turn may not fit.
    const bytes = this.#isNearLimit(queued) ? queued + this.#builtBytes : queued
    if (!(bytes > Math.max(0, maxWriteQueueBytes - (this.#held?.bytes ?? 0)) * this.limits.channelShare))
      return
    this.#hasGivenWay = bytes >= leastBytes && stillMs >= this.limits.patienceMs
    if (this.#hasGivenWay) return
    const nextMs = this.limits.pollMs + (bytes < leastBytes ? 0 : stillMs)
    this.#cancelPoll = clock.setTimer(this.limits.pollMs, () =>
      this.#poll(Math.min(bytes, leastBytes), nextMs),
    )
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

import type { Clock, Random } from '@quorate/base'
import { defer } from '@quorate/base/internal'

/**
 * The delay of a frame. A number is exact. Otherwise it is exponential above `minMs` with mean `meanMs`, which reorders frames.
 */
export type Latency = number | { readonly minMs: number; readonly meanMs: number }

/** The effect of a lost frame: it is dropped silently, or its connection is reset on both sides. */
export type LossMode = 'silence' | 'reset'

/** Options of {@link Links}. */
export interface LinksOptions {
  readonly clock: Clock
  readonly random: Random
  readonly latencyMs: Latency
  readonly lossRate: number
  readonly lossMode: LossMode
  readonly repeatRate: number
  readonly reorderRate: number
  readonly reorderByMs: number
  readonly bytesPerSecond: number
}

/** One message in transit between two hosts. */
export interface Passage {
  readonly from: string
  readonly to: string
  /** Its size, for the bandwidth limit. */
  readonly bytes: number
  readonly deliver: () => void
  /** Creates the delivery of a duplicate. Without it, the message is never duplicated. */
  readonly repeat?: () => () => void
  /** Called instead of `deliver` when it is lost in mode `reset`. Without it, the loss is silent. */
  readonly reset?: () => void
  /** Called when it is lost, in either mode. */
  readonly lost?: () => void
}

/** Carries frames between hosts, with delay, duplication, reordering and loss. */
export class Links {
  readonly #options: LinksOptions
  /** `from` to the hosts it cannot reach. */
  readonly #blocked = new Map<string, Set<string>>()
  /** When each direction of a bandwidth-limited link is next free. */
  readonly #freeAtMs = new Map<string, number>()

  constructor(options: LinksOptions) {
    this.#options = options
  }

  /**
   * Delivers after the latency of the link: in a microtask if there is none, never synchronously. Blocks are checked at
   * departure and again at arrival.
   */
  carry(passage: Passage): void {
    const { from, to, bytes, deliver, repeat, reset, lost } = passage
    if (this.isBlocked(from, to)) return lost?.()
    const { lossRate, lossMode, repeatRate } = this.#options
    let arrive = deliver
    if (this.#happens(lossRate)) {
      lost?.()
      if (lossMode === 'silence' || reset === undefined) return
      arrive = reset
    }
    const queuedMs = this.#queuedMs(from, to, bytes)
    this.#arriveAfter(queuedMs + this.#delayMs(), passage, arrive)
    if (repeat !== undefined && this.#happens(repeatRate))
      this.#arriveAfter(queuedMs + this.#delayMs(), passage, repeat())
  }

  isBlocked(from: string, to: string): boolean {
    return this.#blocked.get(from)?.has(to) ?? false
  }

  block(from: string, to: string): void {
    this.#blocked.getOrInsertComputed(from, () => new Set()).add(to)
  }

  unblock(from: string, to: string): void {
    this.#blocked.get(from)?.delete(to)
  }

  unblockAll(): void {
    this.#blocked.clear()
  }

  #arriveAfter(delayMs: number, { from, to, lost }: Passage, arrive: () => void): void {
    if (delayMs === 0) return defer.microtask(arrive)
    this.#options.clock.setTimer(delayMs, () => {
      if (this.isBlocked(from, to)) lost?.()
      else arrive()
    })
  }

  /** Draws no random number for a certain outcome, so that the other faults of a seed stay the same. */
  #happens(rate: number): boolean {
    return rate > 0 && this.#options.random() < rate
  }

  #delayMs(): number {
    const { latencyMs, random, reorderRate, reorderByMs } = this.#options
    const heldBackMs = this.#happens(reorderRate) ? reorderByMs : 0
    if (typeof latencyMs === 'number') return latencyMs + heldBackMs
    return heldBackMs + latencyMs.minMs - Math.log(1 - random()) * (latencyMs.meanMs - latencyMs.minMs)
  }

  /** Milliseconds until the last byte is sent, after everything queued before it. */
  #queuedMs(from: string, to: string, bytes: number): number {
    const { bytesPerSecond, clock } = this.#options
    if (bytesPerSecond === Infinity) return 0
    const link = JSON.stringify([from, to])
    const nowMs = clock.now()
    const freeAtMs = Math.max(nowMs, this.#freeAtMs.get(link) ?? 0) + (bytes * 1_000) / bytesPerSecond
    this.#freeAtMs.set(link, freeAtMs)
    return freeAtMs - nowMs
  }
}

/** The limits of a {@link TransferPace}. */
interface TransferLimits {
  /** The most bytes that one request asks for. */
  readonly maxBytes: number
  /** Milliseconds that a request waits for its response on a healthy link, beyond the time for which the peer may hold it. */
  readonly timeoutMs: number
  /** The size of the first request. @default 16_384 */
  readonly firstBytes?: number
}

/** The first request must also fit a link that a whole fleet shares. */
const firstBytes = 16_384
const minBytes = 1_024
/** The factor by which one response raises the size, at most. A fleet that grows faster overshoots its link together. */
const maxGrowth = 4
/** The same for one of few transfers from a peer that is far away, where each step costs a round trip. */
const maxLeap = 16
/** The factor by which one response or timeout lowers the size, at most. */
const maxDecline = 8
/** The factor by which the timeout grows, at most. */
const maxStretch = 64
/** A queue that lasts for this many small responses is taken for distance. */
const roundTripSamples = 32

/**
 * Adapts a transfer that is pulled piece by piece to its link. It is pure: the caller measures the time.
 *
 * The size starts small, and follows the measured rate so that a piece takes a quarter of the timeout. That also bounds how long the
 * piece delays other messages on the link. An item that cannot be divided may exceed the size, so the timeout grows too: after
 * repeated timeouts, and while responses are slow.
 */
export class TransferPace {
  readonly #limits: TransferLimits
  #bytes: number
  #stretch = 1
  #hasTimedOut = false
  /** The time that a response takes however small it is. No size can reduce that part. */
  #latencyMs: number | undefined
  /** The times of the latest small responses, and of larger ones that were faster. */
  readonly #roundTripsMs: number[] = []

  constructor(limits: TransferLimits) {
    this.#limits = limits
    this.#bytes = limits.firstBytes ?? firstBytes
  }

  /** The bytes that the next request should ask for. */
  get maxBytes(): number {
    return Math.min(this.#bytes, this.#limits.maxBytes)
  }

  /** Milliseconds that the next request should wait for its response, beyond the time for which the peer may hold it. */
  get timeoutMs(): number {
    return this.#stretch * this.#limits.timeoutMs
  }

  /**
   * A response of `bytes` has arrived `elapsedMs` after its request. That time must not include a long poll's wait for data.
   *
   * @param isOneOfFew - no fleet grows together with this transfer, so it may grow faster
   */
  received(bytes: number, elapsedMs: number, isOneOfFew = false): void {
    const { timeoutMs } = this.#limits
    const asked = this.maxBytes
    this.#hasTimedOut = false
    this.#stretch = clamp(Math.max(this.#stretch / 2, (2 * elapsedMs) / timeoutMs), 1, maxStretch)
    // A latency that has risen would otherwise keep the size at its minimum for good.
    if (this.#bytes === minBytes && bytes <= 2 * minBytes) this.#latencyMs = elapsedMs
    else if (bytes < minBytes || this.#latencyMs !== undefined)
      this.#latencyMs = Math.min(this.#latencyMs ?? Infinity, elapsedMs)
    const leap = isOneOfFew ? this.#leapAfter(bytes, elapsedMs) : undefined
    const roundTripMs = this.#roundTripAfter(bytes, elapsedMs)
    // A queue looks like latency. Without the cap, the transfers that share it would fill it up to the timeout. The cap does not
    // apply to a peer from which no recent response was faster.
    const isDistant = roundTripMs > timeoutMs / 2 && roundTripMs < timeoutMs
    const latencyMs = isDistant ? roundTripMs : Math.min(this.#latencyMs ?? 0, timeoutMs / 2)
    const targetMs = (timeoutMs - latencyMs) / 4
    const byRate = (bytes * targetMs) / Math.max(elapsedMs - latencyMs, 1e-3)
    // For the same reason, the next piece must arrive in time even if none of this time was latency.
    const inTime = (bytes * (isDistant ? 0.97 : 0.7) * timeoutMs) / Math.max(elapsedMs, 1e-3)
    // A piece that is many times a small response, and takes no longer, has proved that it is latency.
    const affordable = leap ?? (isDistant && bytes >= firstBytes / 2 ? byRate : Math.min(byRate, inTime))
    const growth = leap === undefined ? maxGrowth : maxLeap
    // A response that is far below the size cannot show that the link affords more, and a tiny one says nothing about the rate.
    const isTooSlow = affordable < bytes && bytes >= minBytes
    if (isTooSlow || bytes >= asked / maxGrowth)
      this.#resize(clamp(affordable, Math.min(bytes, asked) / maxDecline, bytes * growth))
  }

  /** Lowers the size to `bytes`, for a transfer that continues after a pause. */
  restart(bytes: number): void {
    this.#resize(Math.min(this.#bytes, bytes))
  }

  /** A request got no response in time. */
  timedOut(): void {
    // One timeout is more often a lost message or a dead peer, which a longer timeout would only hide.
    if (this.#hasTimedOut) this.#stretch = Math.min(2 * this.#stretch, maxStretch)
    this.#hasTimedOut = true
    this.#resize(Math.min(this.maxBytes / maxDecline, firstBytes))
  }

  /** @returns the shortest recent round trip; 0 before the first small response */
  #roundTripAfter(bytes: number, elapsedMs: number): number {
    const times = this.#roundTripsMs
    if (bytes <= 2 * minBytes || (times.length > 0 && times.every((ms) => elapsedMs < ms)))
      times.push(elapsedMs)
    if (times.length > roundTripSamples) times.shift()
    return times.length === 0 ? 0 : Math.min(...times)
  }

  /** The size that a far peer can send in time; undefined for a near one. Only the last round trips count, because the peer may have changed. */
  #leapAfter(bytes: number, elapsedMs: number): number | undefined {
    const { timeoutMs } = this.#limits
    const roundTripMs = Math.min(...this.#roundTripsMs.slice(-3))
    if (roundTripMs < timeoutMs / 20 || roundTripMs >= timeoutMs || bytes <= 2 * minBytes) return undefined
    // A piece that is faster than a small response shows that a queue has changed, which is as uncertain as a slower one.
    return (bytes * (timeoutMs - roundTripMs)) / 4 / Math.max(Math.abs(elapsedMs - roundTripMs), 1e-3)
  }

  #resize(bytes: number): void {
    this.#bytes = Math.max(minBytes, Math.floor(bytes))
  }
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max)
}

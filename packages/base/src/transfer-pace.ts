/** The limits of a {@link TransferPace}. */
export interface TransferLimits {
  /** The most bytes that one request asks for. */
  readonly maxBytes: number
  /** Milliseconds that a request waits for its response on a healthy link, beyond the time for which the peer may hold it. */
  readonly timeoutMs: number
}

/** The first request must also fit a link that a whole fleet shares. */
const firstBytes = 32_768
const minBytes = 2_048
/** The factor by which one response or timeout changes the size, at most. */
const maxStep = 8
/** The factor by which the timeout grows, at most. */
const maxStretch = 64

/**
 * Adapts a transfer that is pulled piece by piece to its link. It is pure: the caller measures the time.
 *
 * The size starts small, and follows the measured rate so that a piece takes a quarter of the timeout. That also bounds how long the
 * piece delays other messages on the link. An item that cannot be divided may exceed the size, so the timeout grows too: after
 * repeated timeouts, and while responses are slow.
 */
export class TransferPace {
  readonly #limits: TransferLimits
  #bytes = firstBytes
  #stretch = 1
  #hasTimedOut = false
  /** The shortest time that a small response has taken. No size can reduce that part. */
  #latencyMs: number | undefined

  constructor(limits: TransferLimits) {
    this.#limits = limits
  }

  /** The bytes that the next request should ask for. */
  get maxBytes(): number {
    return Math.min(this.#bytes, this.#limits.maxBytes)
  }

  /** Milliseconds that the next request should wait for its response, beyond the time for which the peer may hold it. */
  get timeoutMs(): number {
    return this.#stretch * this.#limits.timeoutMs
  }

  /** A response of `bytes` has arrived `elapsedMs` after its request. That time must not include a long poll's wait for data. */
  received(bytes: number, elapsedMs: number): void {
    const { timeoutMs } = this.#limits
    const asked = this.maxBytes
    this.#hasTimedOut = false
    this.#stretch = clamp(Math.max(this.#stretch / 2, (2 * elapsedMs) / timeoutMs), 1, maxStretch)
    if (bytes < minBytes / 2) this.#latencyMs = Math.min(this.#latencyMs ?? Infinity, elapsedMs)
    const latencyMs = Math.min(this.#latencyMs ?? 0, timeoutMs / 2)
    const targetMs = (timeoutMs - latencyMs) / 4
    const affordable = (bytes * targetMs) / Math.max(elapsedMs - latencyMs, 1e-3)
    // A small response says nothing about the rate.
    if (bytes < asked / 4) return
    this.#resize(clamp(affordable, asked / maxStep, asked * maxStep))
  }

  /** A request got no response in time. */
  timedOut(): void {
    // One timeout is more often a lost message or a dead peer, which a longer timeout would only hide.
    if (this.#hasTimedOut) this.#stretch = Math.min(2 * this.#stretch, maxStretch)
    this.#hasTimedOut = true
    this.#resize(Math.min(this.maxBytes / maxStep, firstBytes))
  }

  #resize(bytes: number): void {
    this.#bytes = Math.max(minBytes, Math.floor(bytes))
  }
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max)
}

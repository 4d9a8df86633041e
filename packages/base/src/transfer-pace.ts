/** The limits of a {@link TransferPace}. */
interface TransferLimits {
  /** The most bytes that one request asks for. */
  readonly maxBytes: number
  /** Milliseconds that a request waits for its response on a healthy link, beyond the time for which the peer may hold it. */
  readonly timeoutMs: number
  /** The size of the first request. @default 16_384 */
  readonly firstBytes?: number
  /** Up to this size, one response may raise the size eightfold. @default 0 */
  readonly quickBytes?: number
  /** The slow small responses after which a fleet takes a queue for latency. More need a peer that divides every item. @default 3 */
  readonly fleetSamples?: number
}

/** The first request must also fit a link that a whole fleet shares. */
const firstBytes = 16_384
const minBytes = 1_024
/** A response up to this size measures the latency. */
const smallBytes = 2_048
/** A traffic shaper may let fewer bytes than this pass at once, which hides its rate. */
const burstBytes = 100_000
/** The latency rises after this many slow small responses. */
const latencySamples = 3
/** Shares of the timeout. */
const targetShare = 0.25
const safeShare = 0.7
const farShare = 0.05
/** Factors by which the size grows, the size falls, and the timeout grows. A fleet that grows fast overshoots its link together. */
const farGrowth = 3
const usualGrowth = 4
const quickGrowth = 8
const maxLeap = 16
const maxDecline = 8
const maxStretch = 64

/**
 * Adapts a transfer that is pulled piece by piece to its link. It is pure: the caller measures the time.
 *
 * The latency is the time of the fastest recent response, and the rest of a response's time gives the rate. The size is what that
 * rate carries in a quarter of the time between the latency and the timeout, which also bounds the delay of other messages.
 * A queue or a slow link can look like latency, so the first rule that applies limits the growth:
 *
 * 1. Until a small response has arrived, the next piece must fit 70% of the timeout even if none of the time was latency.
 * 2. After a response that is itself small, it must fit the whole timeout in that case.
 * 3. One of few transfers leaps if its peer is far or its piece was large, as far as the jitter of the latency allows.
 * 4. Any other follows rule 1, but may always triple, so that one more item fits at any distance. With a latency above half the
 *    timeout, a piece of 8 KiB or more may grow fourfold.
 *
 * An item that cannot be divided may exceed the size, so the timeout grows too: after repeated timeouts, and while responses are slow.
 */
export class TransferPace {
  readonly #limits: TransferLimits
  #bytes: number
  #largestBytes = 0
  #stretch = 1
  #hasTimedOut = false
  #hasSmallResponse = false
  /** The times of the latest small responses, and of larger ones that were faster. */
  #fastestMs: readonly number[] = []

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
   * @param isOneOfFew - no fleet grows together with this transfer
   * @param mayHaveQueued - another piece of this transfer was on the link, so the time cannot show that the latency has risen
   */
  received(bytes: number, elapsedMs: number, isOneOfFew = false, mayHaveQueued = false): void {
    const { timeoutMs, quickBytes = 0 } = this.#limits
    const asked = this.maxBytes
    this.#hasTimedOut = false
    this.#stretch = clamp(Math.max(this.#stretch / 2, (2 * elapsedMs) / timeoutMs), 1, maxStretch)
    // The first sample may have included connecting, so beating it says nothing about a queue. A leap stays cautious.
    const replacesFirst = this.#fastestMs.length === 1 && !isOneOfFew
    const latencyMs = Math.min(
      this.#latencyFor(bytes, elapsedMs, isOneOfFew, mayHaveQueued),
      replacesFirst ? elapsedMs : Infinity,
    )
    const targetMs = targetShare * (timeoutMs - latencyMs)
    // A piece that beats the latency shows that a queue has changed, which is as uncertain as a slower piece.
    const byRate = bytes * ratio(targetMs, Math.abs(elapsedMs - latencyMs))
    const isShort = bytes < asked / usualGrowth
    this.#largestBytes = Math.max(this.#largestBytes, bytes)
    // The link may be slower when the next transfer begins, so growth beyond the usual is not kept for it.
    if (isShort && !isOneOfFew) this.restart(Math.max(firstBytes, usualGrowth * this.#largestBytes))
    // A response that is far below the size cannot show that the link affords more, and a tiny one says nothing about the rate.
    if (isShort && (byRate >= bytes || bytes < minBytes)) return
    const inTime = ratio(timeoutMs, elapsedMs)
    // So few samples show only about half of the range.
    const jitterMs = 2 * (Math.max(...this.#fastestMs) - latencyMs)
    const leastGrowth = latencyMs > timeoutMs / 2 && bytes >= firstBytes / 2 ? usualGrowth : farGrowth
    let limit = clamp(quickBytes, bytes * usualGrowth, bytes * quickGrowth)
    if (!this.#hasSmallResponse) limit = Math.min(limit, bytes * safeShare * inTime)
    else if (bytes <= smallBytes) limit = Math.min(limit, asked * inTime)
    else if (isOneOfFew && (latencyMs >= farShare * timeoutMs || bytes > burstBytes))
      limit = bytes * clamp(ratio(targetMs, jitterMs), usualGrowth, maxLeap)
    else limit = Math.min(limit, Math.max(bytes, asked) * Math.max(safeShare * inTime, leastGrowth))
    this.#resize(clamp(byRate, Math.min(bytes, asked) / maxDecline, Math.max(limit, asked)))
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

  /** Records a response, and returns the latency to judge it by. */
  #latencyFor(bytes: number, elapsedMs: number, isOneOfFew: boolean, mayHaveQueued: boolean): number {
    const before = Math.min(...this.#fastestMs)
    // Small pieces form only a short queue. If their times did not count, a longer route would keep them small forever.
    const isSmall = bytes <= smallBytes && (!mayHaveQueued || this.#bytes <= smallBytes)
    this.#hasSmallResponse ||= isSmall
    // Pieces this slow could hardly grow by rule 1. They shrink instead, until a small one tells a long link from a slow one.
    if (!this.#hasSmallResponse && Math.min(before, elapsedMs) > this.#limits.timeoutMs / 3) return 0
    const { fleetSamples = latencySamples } = this.#limits
    // A latency that has risen holds the size at its minimum.
    const samples = isOneOfFew || this.#bytes === minBytes ? latencySamples : fleetSamples
    if (isSmall || elapsedMs < before) this.#fastestMs = [...this.#fastestMs, elapsedMs].slice(-samples)
    return isSmall || !this.#hasSmallResponse ? Math.min(...this.#fastestMs) : before
  }

  #resize(bytes: number): void {
    this.#bytes = Math.max(minBytes, Math.floor(bytes))
  }
}

function ratio(ms: number, otherMs: number): number {
  return ms / Math.max(otherMs, 1e-3)
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max)
}

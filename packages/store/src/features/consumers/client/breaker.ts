/** What a {@link Breaker} allows now. */
export interface Gate {
  /** Only one of the failed events is retried at its own times. */
  readonly holdsRetries: boolean
  /** One of the events that wait may be tried. */
  readonly mayProbe: boolean
}

/** Retries are held once this many events have failed without a success in between. */
const failingEvents = 5
const open: Gate = { holdsRetries: false, mayProbe: false }

/**
 * Notices that every call of a handler fails, as when the service that it calls is away. Without it, all pending events would use up their
 * retries at the same time. The first success ends the outage. It holds no first call, because only that call can tell a healthy event
 * from a run of bad ones.
 */
export class Breaker {
  readonly #backoffMs: (probes: number) => number
  readonly #failing = new Set<number>()
  #successes = 0
  #probes = 0
  #probeMs = 0

  constructor(backoffMs: (probes: number) => number) {
    this.#backoffMs = backoffMs
  }

  /** When the next probe may begin. */
  get probeMs(): number {
    return this.#probeMs
  }

  get successes(): number {
    return this.#successes
  }

  gate(nowMs: number): Gate {
    if (this.#failing.size < failingEvents) return open
    return { holdsRetries: true, mayProbe: nowMs >= this.#probeMs }
  }

  /**
   * @param successes - {@link successes} when the call began. A call from before the last success says nothing about the service now
   * @returns whether this failure has begun an outage
   */
  failed(offset: number, successes: number, nowMs: number): boolean {
    if (successes < this.#successes) return false
    if (this.#failing.size >= failingEvents || this.#failing.add(offset).size < failingEvents) return false
    this.probed(nowMs)
    return true
  }

  probed(nowMs: number): void {
    this.#probeMs = nowMs + this.#backoffMs(this.#probes++)
  }

  succeeded(): void {
    if (this.#failing.size > 0) this.#failing.clear()
    this.#successes += 1
    this.#probes = 0
  }
}

/** What a {@link Breaker} allows now. */
export interface Gate {
  /** Only one of the failed events is retried at its own times. */
  readonly holdsRetries: boolean
  /** Events that have not been tried wait too. */
  readonly holdsNew: boolean
  /** One of the events that wait may be tried. */
  readonly mayProbe: boolean
}

/** Retries are held once this many events have failed without a success in between. */
const failingEvents = 5
/** New events are held after this many first calls. It is more, so that a consumer of which only most calls fail keeps its speed. */
const failingFirstCalls = 20
const open: Gate = { holdsRetries: false, holdsNew: false, mayProbe: false }

/**
 * Notices that every call of a handler fails, as when the service that it calls is away. Without it, all pending events would use up their
 * retries at the same time. The first success ends the outage.
 */
export class Breaker {
  readonly #backoffMs: (probes: number) => number
  readonly #failing = new Set<number>()
  #firstCalls = 0
  #probes = 0
  #probeMs = 0

  constructor(backoffMs: (probes: number) => number) {
    this.#backoffMs = backoffMs
  }

  /** When the next probe may begin. */
  get probeMs(): number {
    return this.#probeMs
  }

  gate(nowMs: number): Gate {
    if (this.#failing.size < failingEvents) return open
    return {
      holdsRetries: true,
      holdsNew: this.#firstCalls >= failingFirstCalls,
      mayProbe: nowMs >= this.#probeMs,
    }
  }

  /** @returns whether this failure has begun an outage */
  failed(offset: number, isFirstCall: boolean, nowMs: number): boolean {
    if (isFirstCall) this.#firstCalls += 1
    if (this.#failing.size >= failingEvents || this.#failing.add(offset).size < failingEvents) return false
    this.probed(nowMs)
    return true
  }

  probed(nowMs: number): void {
    this.#probeMs = nowMs + this.#backoffMs(this.#probes++)
  }

  succeeded(): void {
    if (this.#failing.size > 0) this.#failing.clear()
    this.#firstCalls = 0
    this.#probes = 0
  }
}

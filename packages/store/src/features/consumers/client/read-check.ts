import { type ConsumerPorts, type ConsumerSpec, isOutage } from './consumer-spec.ts'

/**
 * Finds out whether a holder can still read new events. Its renewals do not show that: they reach the leader also from a node that has
 * stopped applying the log, whose index has failed, or that waits for a tag.
 */
export class ReadCheck {
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #signal: AbortSignal
  #position = 0
  /** The time for which the process has held the name since its last successful read. */
  #unreadMs = 0
  #isReading = false

  constructor(ports: ConsumerPorts, spec: ConsumerSpec, signal: AbortSignal) {
    this.#ports = ports
    this.#spec = spec
    this.#signal = signal
  }

  /**
   * Whether the process has held the name for a whole lease without a successful read. It must then release
   * the name, and not claim it until `read` succeeds.
   */
  get hasFailed(): boolean {
    return this.#unreadMs > this.#spec.leaseMs
  }

  /** The leader has confirmed that the process has held the name for another `ms`. */
  held(position: number, ms: number): void {
    this.#position = position
    this.#unreadMs += ms
    if (this.#isReading || this.#unreadMs < 0.4 * this.#spec.leaseMs) return
    this.#isReading = true
    // The error can be ignored here: if the outage lasts, the runner calls `read` and reports it.
    void this.read()
      .catch(() => undefined)
      .then(() => (this.#isReading = false))
  }

  /**
   * Tries one read. Errors other than outages are ignored, because the consumer's own reads meet them and
   * stop it.
   *
   * @throws an outage
   */
  async read(): Promise<void> {
    const request = { query: this.#spec.requested, after: this.#position, until: Infinity, limit: 1 }
    await this.#ports.reader
      .page({ ...request, waitMs: 0, isLinearizable: true }, this.#signal)
      .catch((error: unknown) => {
        if (isOutage(error)) throw error
      })
    this.#unreadMs = 0
  }
}

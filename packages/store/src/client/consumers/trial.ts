import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import type { ConsumerTerm } from './consumer-term.ts'

/** A holder's part in a trial: after a takeover from a silent holder, it finds out whether an event ends its process. See `TrialRow`. */
export class Trial {
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #term: ConsumerTerm
  readonly #deaths: Map<number, number>
  #until: number | undefined
  #trying = 0
  #tries = 0

  constructor(ports: ConsumerPorts, spec: ConsumerSpec, term: ConsumerTerm) {
    this.#ports = ports
    this.#spec = spec
    this.#term = term
    this.#until = term.first.trial?.until
    this.#deaths = new Map(term.first.trial?.deaths)
  }

  get isOn(): boolean {
    return this.#until !== undefined
  }

  /** The number of events that this term has tried. */
  get tries(): number {
    return this.#tries
  }

  /** Whether the event at `offset` was written before the takeover. */
  covers(offset: number): boolean {
    return offset <= (this.#until ?? -1)
  }

  /** Stores that the next call is for the event at `offset` alone. */
  async try(offset: number): Promise<void> {
    if (offset === this.#trying) return
    // The leader counts a death only for an event that is unhandled, and `skip` takes the first after the position.
    await Promise.all([this.#term.flush(), this.#term.reschedule([], [], offset)])
    this.#trying = offset
    this.#tries += 1
  }

  async end(): Promise<void> {
    if (!this.isOn) return
    await this.#term.reschedule([], [], 0)
    this.#until = undefined
  }

  /** How many holders have died at an event. It reports them to the first caller only, and warns. */
  takeDeaths(offset: number): number {
    const deaths = this.#deaths.get(offset)
    if (deaths === undefined) return 0
    this.#deaths.delete(offset)
    const { name: consumer } = this.#spec
    const message = `the event at offset ${offset} may end or block the process of the consumer ${JSON.stringify(consumer)}; deaths in a row: ${deaths}`
    this.#ports.logger.warn({ code: 'STORE_CONSUMER_DIED', consumer, offset, deaths }, message)
    return deaths
  }
}

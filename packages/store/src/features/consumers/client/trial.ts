import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import type { ConsumerTerm } from './consumer-term.ts'

/** A holder's part in a trial: after a takeover from a silent holder, it finds out whether an event ends its process. See `TrialRow`. */
export class Trial {
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #term: ConsumerTerm
  readonly #deaths: Map<number, number>
  #until: number | undefined
  /** The offsets of the suspects that are in calls, oldest first. A death counts for the first, which may have stalled. */
  #calling: number[] = []
  #stored: number | 'none' = 'none'
  #lastTried = 0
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

  /** Whether a holder has died at the event. */
  isBlamed(offset: number): boolean {
    return this.#term.first.trial?.deaths.some(([each]) => each === offset) === true
  }

  /** Stores that a call for the event at `offset` begins. */
  async try(offset: number): Promise<void> {
    if (offset !== this.#lastTried) this.#tries += 1
    this.#lastTried = offset
    this.#calling.push(offset)
    await this.store()
  }

  /** One of its calls has ended. `store` tells the leader. */
  called(offset: number): void {
    const at = this.#calling.lastIndexOf(offset)
    if (at >= 0) this.#calling.splice(at, 1)
  }

  /** The event is handled or parked. The leader counts no death for it once that is stored. */
  async settled(offset: number): Promise<void> {
    this.#calling = this.#calling.filter((each) => each !== offset)
    if (this.#stored === offset) this.#stored = 'none'
    await this.#term.flush()
  }

  /** Stores for which event a death would count now, if that has changed. */
  async store(): Promise<void> {
    const trying = this.#calling[0] ?? 'none'
    if (trying === this.#stored || !this.#term.isActive) return
    this.#stored = trying
    await this.#term.reschedule([], [], trying)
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

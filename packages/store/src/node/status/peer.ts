import type { Clock } from '@quorate/base'
import { decodeReadiness, encodeWatchQuestion } from '../../protocol/messages/status-message.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Readiness } from '../../protocol/status.ts'
import type { ClockSample } from './clock-watch.ts'
import { Lapses } from './lapses.ts'

const timeoutMs = 5_000
/** Checks after which a request without a response counts as a lapse. */
const lateChecks = 3

/** Another member, as this node's requests for its readiness show it. */
export class Peer {
  readonly id: number
  readonly link: Lapses = new Lapses()
  /** The directory with which it votes, if that is known. */
  directoryId: string | undefined
  /** Its last response, unless a later request has failed. */
  report: Readiness | undefined
  /** The last error, which may be old. */
  failure: Error | undefined
  /** The last sample, which may be old. */
  clock: ClockSample | undefined
  /** Its restarts since the link was last steady for long. */
  restarts = 0
  readonly #ordering: Pick<Ordering, 'ask'>
  readonly #ownClock: Clock
  /** It gets one request at a time, however often the status is read. */
  #asking: Promise<Readiness | undefined> | undefined
  #waitedChecks = 0
  #startedMs: number | undefined
  #hasRestarted = false

  constructor(id: number, ordering: Pick<Ordering, 'ask'>, ownClock: Clock) {
    this.id = id
    this.#ordering = ordering
    this.#ownClock = ownClock
  }

  get isResponding(): boolean {
    return this.report !== undefined && this.#waitedChecks < lateChecks
  }

  /** Call it every second. */
  check(): void {
    if (this.#asking !== undefined) this.#waitedChecks += 1
    // A restart is a lapse, even if it fits between two requests.
    this.link.sample(!this.isResponding || this.#hasRestarted)
    this.restarts = this.link.isCalm ? 0 : this.restarts + Number(this.#hasRestarted)
    this.#hasRestarted = false
  }

  /** @returns undefined without a response */
  ask(): Promise<Readiness | undefined> {
    return (this.#asking ??= this.#request()
      .catch((error: unknown) => {
        this.failure = error as Error
        return undefined
      })
      .then((report) => {
        this.#asking = undefined
        this.#waitedChecks = 0
        return (this.report = report)
      }))
  }

  async #request(): Promise<Readiness> {
    const askedMs = this.#ownClock.wallTime()
    const report = decodeReadiness(await this.#ordering.ask(this.id, encodeWatchQuestion(), { timeoutMs }))
    const answeredMs = this.#ownClock.wallTime()
    const { nodeId = this.id } = report.status ?? {}
    if (nodeId !== this.id) throw new Error(`node ${nodeId} responds at its address`)
    this.#hasRestarted ||= (this.#startedMs ?? report.startedMs) !== report.startedMs
    this.#startedMs = report.startedMs
    // After a pause of this process or a jump of its clock, the time of the response could be of any moment in between.
    if (report.timeMs === undefined || Math.abs(answeredMs - askedMs) > timeoutMs) return report
    const timeMs = report.timeMs + (answeredMs - askedMs) / 2
    this.clock = { offsetMs: timeMs - answeredMs, leadMs: timeMs - this.#ownClock.now() }
    return report
  }
}

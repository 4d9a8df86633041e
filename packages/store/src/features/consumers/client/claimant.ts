import { errorCode } from '@quorate/base'
import type { Claimed } from '../../../state-machine/system/consumers-command.ts'
import { askConsumer, askConsumers } from './consumer-requests.ts'
import type { ConsumerPorts, ConsumerSpec } from './consumer-spec.ts'
import { ReadCheck } from './read-check.ts'
import { canonical } from './recorded-queries.ts'

/** The leader's response to a claim. */
export interface Claim extends Claimed {
  /** When the request was sent and when the response came, on the monotonic clock. */
  readonly askedMs: number
  readonly answeredMs: number
}

/** Asks for one name on behalf of one process, and remembers what the next leader needs to know. */
export class Claimant {
  readonly holder: number
  readonly reads: ReadCheck
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  #last: Claim | undefined
  #coveredUntil: number | undefined
  #hasWarned = false
  /** A claim may have reached the leader without a response, and nothing has come from there since. */
  #isUnanswered = false

  constructor(ports: ConsumerPorts, spec: ConsumerSpec, signal: AbortSignal) {
    this.reads = new ReadCheck(ports, spec, signal)
    this.holder = 1 + Math.floor(ports.random() * 2 ** 52)
    this.#ports = ports
    this.#spec = spec
  }

  /** Whether this process holds the name, according to the last response. */
  get isHolder(): boolean {
    return this.#last?.holder === this.holder
  }

  /** Whether the start of a new name is fixed. With `after: 'now'`, that takes a response from the store. */
  get hasStart(): boolean {
    return this.#spec.after !== 'now' || this.#last !== undefined
  }

  /** @param isRenewal - whether only to keep the name, and never to take it */
  async claim(isRenewal: boolean): Promise<Claim> {
    // A process that can send but not receive would otherwise keep the name with its claims, and never handle an event.
    if (this.#isUnanswered && !isRenewal) await askConsumer(this.#ports, this.#spec.name, { kind: 'status' })
    this.#isUnanswered = false
    try {
      return await this.#claim(isRenewal)
    } catch (error) {
      this.#isUnanswered = errorCode(error) === 'STORE_OUTCOME_UNKNOWN'
      throw error
    }
  }

  async #claim(isRenewal: boolean): Promise<Claim> {
    const { clock, nodeId } = this.#ports
    const { name, leaseMs, after, requested, isScheduled, onFailure } = this.#spec
    const { holder } = this
    const askedMs = clock.now()
    const needsAllMembers = isScheduled || onFailure === 'pause'
    const { silence, answeredMs = 0, leaseMs: othersMs = 0 } = this.#last ?? {}
    // The time since the last response counts as silence for at most a third of the lease. A longer interval
    // is an outage, in which the holder could not renew either.
    const seen = silence && { ...silence, ms: silence.ms + Math.min(askedMs - answeredMs, othersMs / 3) }
    const known = { query: canonical(requested), nodeId, coveredUntil: this.#coveredUntil, seen }
    const request = { kind: 'claim', holder, isRenewal, leaseMs, after, needsAllMembers, ...known } as const
    const status = await askConsumers<Claimed>(this.#ports, name, request)
    const claim: Claim = { ...status, askedMs, answeredMs: clock.now() }
    if (claim.holder === holder && this.isHolder)
      this.reads.held(claim.position, Math.min(claim.answeredMs - answeredMs, leaseMs / 3))
    if (claim.recorded === 'same' || claim.holder === holder) this.#coveredUntil = claim.position
    if (claim.recorded === 'other' || claim.recorded === 'unknown') this.#warn(claim.recorded)
    return (this.#last = claim)
  }

  /** Lets another process take the name at once. */
  async release(): Promise<void> {
    await askConsumer(this.#ports, this.#spec.name, { kind: 'release', holder: this.holder })
    this.#last &&= { ...this.#last, holder: 0 }
  }

  /**
   * Whether this process has the name according to the nearest node; undefined if that is unknown. Errors are
   * ignored, because this is only a hint and the next claim reports an outage.
   */
  async isStillHolder(): Promise<boolean | undefined> {
    if (this.#last === undefined) return undefined
    return this.#ports.survey.holders([this.#spec.name]).then(
      ([found]) => found === this.holder,
      () => undefined,
    )
  }

  #warn(recorded: 'other' | 'unknown'): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    const { name: consumer } = this.#spec
    const what =
      recorded === 'other'
        ? 'has another query in the store. When this process gets the name, it first handles the events that only its own query matches'
        : 'was last held by a release that records no query. If that query was narrower, the events that it left out are not delivered'
    const fields = { code: 'STORE_CONSUMER_QUERY_CHANGED', consumer, recorded }
    this.#ports.logger.warn(fields, `the consumer ${JSON.stringify(consumer)} ${what}`)
  }
}

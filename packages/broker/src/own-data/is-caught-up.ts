import { backoffMs, type Cancel } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import type { DataHost } from '../broker-data.ts'
import type { BrokerErrorCode } from '../errors.ts'
import type { IsrCandidate } from '../options.ts'

/** The option `isCaughtUp`, and what calling it needs. */
export interface CatchUpPorts extends Pick<DataHost, 'clock' | 'logger' | 'random' | 'retryBackoff'> {
  readonly isCaughtUp: (candidate: IsrCandidate, options: { readonly signal: AbortSignal }) => unknown
}

const callTimeoutMs = 10_000

/** Calls `isCaughtUp` for one candidate, until a call returns true in time or the check is cancelled. */
export class CatchUpCheck {
  readonly candidate: IsrCandidate
  readonly #ports: CatchUpPorts
  readonly #onYes: () => void
  #isConfirmed = false
  #attempts = 0
  #failures = 0
  #call: AbortController | undefined
  /** Cancels the timeout of the current call, or the backoff after the last one. */
  #cancelTimer: Cancel | undefined

  /** @param onYes - called for every true, also one that is too late to confirm the replica */
  constructor(candidate: IsrCandidate, ports: CatchUpPorts, onYes: () => void) {
    this.candidate = candidate
    this.#ports = ports
    this.#onYes = onYes
    void this.#ask()
  }

  get isConfirmed(): boolean {
    return this.#isConfirmed
  }

  cancel(): void {
    this.#cancelTimer?.()
    this.#call?.abort(new Error('the broker no longer needs this answer of isCaughtUp'))
  }

  async #ask(): Promise<void> {
    const { clock, isCaughtUp } = this.#ports
    const call = (this.#call = new AbortController())
    const { signal } = call
    this.#cancelTimer = clock.setTimer(callTimeoutMs, () => {
      const error = new Error(`it did not answer within ${callTimeoutMs} ms; return false while a copy runs`)
      this.#failed(error)
      call.abort(error)
    })
    try {
      const answer = await isCaughtUp({ ...this.candidate }, { signal })
      if (typeof answer !== 'boolean') throw new TypeError(`it must return a boolean, got ${typeof answer}`)
      if (!signal.aborted) this.#ended(answer)
      if (answer) this.#onYes()
    } catch (error) {
      if (!signal.aborted) this.#failed(error)
    }
  }

  #failed(err: unknown): void {
    const code: BrokerErrorCode = 'BROKER_CATCH_UP_FAILED'
    const { brokerId, topicName, partitionId } = this.candidate
    const message = `isCaughtUp failed, so broker ${brokerId} stays out of the ISR of ${topicName}-${partitionId}: ${errorMessage(err)}`
    // Failures 1, 2, 4 and so on, because a lasting failure repeats every second for each replica.
    if (Number.isInteger(Math.log2(++this.#failures)))
      this.#ports.logger.warn({ code, ...this.candidate, failures: this.#failures, err }, message)
    this.#ended(false)
  }

  #ended(answer: boolean): void {
    const { clock, random, retryBackoff } = this.#ports
    this.#cancelTimer?.()
    this.#call = undefined
    this.#isConfirmed = answer
    if (answer) return
    const delayMs = backoffMs(this.#attempts++, random, retryBackoff)
    this.#cancelTimer = clock.setTimer(delayMs, () => void this.#ask())
  }
}

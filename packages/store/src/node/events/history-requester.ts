import { errorCode, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { historyCommand, historyRequests } from '../../protocol/history/pages.ts'
import { noLeaderError } from '../../client/calls/node-errors.ts'
import type { Caller } from '../../client/calls/caller.ts'
import { bounds } from '../../problems/problem.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../../problems/retry.ts'

/** Dependencies of a {@link HistoryRequester}. */
export interface HistoryRequesterOptions extends RetryPorts {
  readonly caller: Pick<Caller, 'call'>
  readonly isOn: () => boolean
  /** Otherwise this node only asks whether the history is on. */
  readonly isWanted: () => boolean
  readonly assertOpen: () => void
}

const requestIntervalMs = 2_000
const policy: RetryPolicy = {
  code: 'STORE_UPGRADE_PENDING',
  details: { task: 'history' },
  what: 'cannot switch the permanent history on',
  backoff: { minMs: requestIntervalMs, maxMs: requestIntervalMs },
  afterMs: bounds.longMs,
  isLoggedByLoop: true,
}
const pollMs = 10

/** Asks the leader for the permanent history. */
export class HistoryRequester {
  /** `keepAsking` runs, and nothing has kept the leader from switching the history on so far. */
  isExpected = false
  readonly #options: HistoryRequesterOptions
  #asking: Promise<void> | undefined

  constructor(options: HistoryRequesterOptions) {
    this.#options = options
  }

  /** Calls that wait for this share one request, so that they stay in order. The leader gives each of them the request's error. */
  askOnce(): Promise<void> {
    return (this.#asking ??= this.#ask()
      .catch(() => undefined)
      .finally(() => (this.#asking = undefined)))
  }

  /** @returns false if it is being switched on, or this node has yet to apply that */
  async becomesOn(signal: AbortSignal | undefined): Promise<boolean> {
    const { isOn, assertOpen, clock } = this.#options
    if (isOn()) return true
    try {
      await raceSignal(this.#ask(), signal)
    } catch (error) {
      assertOpen()
      if (errorCode(error) === 'STORE_OUTCOME_UNKNOWN') throw noLeaderError(error)
      if (errorCode(error) !== 'STORE_INDEX_PENDING') throw error
    }
    if (!isOn()) await sleep(clock, pollMs, signal)
    return isOn()
  }

  /** Returns when the history is on, the store has moved, or `signal` aborts. */
  async keepAsking(signal: AbortSignal): Promise<void> {
    const { isOn, clock, logger } = this.#options
    using retry = new Retry(this.#options, policy)
    using _ = { [Symbol.dispose]: () => (this.isExpected = false) }
    this.isExpected = true
    while (!isOn() && !signal.aborted) {
      try {
        await this.#ask()
      } catch (err) {
        if (errorCode(err) === 'STORE_MOVED') return
        if (!signal.aborted) logger.info({ err }, 'permanent history is not on yet; retrying')
        // The leader is importing the history, or the lack of a leader is a problem of its own.
        this.isExpected = ['STORE_INDEX_PENDING', 'STORE_NO_LEADER'].includes(errorCode(err) ?? '')
        if (this.isExpected) retry.succeeded()
        else if (!signal.aborted) retry.failed(err)
      }
      if (!isOn()) await sleep(clock, requestIntervalMs, signal).catch(() => undefined)
    }
  }

  #ask(): Promise<void> {
    const { caller, isWanted } = this.#options
    const input = Uint8Array.of(isWanted() ? historyRequests.switchOn : historyRequests.ask)
    return caller.call(historyCommand, input, () => undefined)
  }
}

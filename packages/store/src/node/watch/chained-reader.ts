import type { Cancel } from '@quorate/base'
import { NewestValue } from '@quorate/base/internal'
import type { State } from '../../state-machine/image/state.ts'
import type { Progress } from './change-feed.ts'
import type { Trouble } from '../../problems/problem.ts'
import { Retry, type RetryPorts } from '../../problems/retry.ts'

/** Dependencies of a reader in a chain. */
export interface ChainedReaderOptions extends RetryPorts {
  readonly name: string
  readonly start: Progress
  /** See `InternalReader`. */
  readonly startsSlowly: boolean
  /** Gives the reader the next change from `last` toward `newest`. @returns the state that the change leads to */
  readonly read: (last: Progress, newest: State) => Promise<State>
  /** Why the store has ended, if it has. */
  readonly ended: () => Error | undefined
  readonly onDealt: () => void
  readonly onFailure: (offset: number, error: unknown) => void
  /** Aborts when nothing more is to be read. */
  readonly signal: AbortSignal
}

const backoff = { minMs: 100, maxMs: 10_000 }
/** Milliseconds after which a reader that blocks others is logged. */
const slowMs = 10_000

/** A reader and its position. The next reader gets a state after this one has processed it or failed. */
export class ChainedReader {
  readonly #options: ChainedReaderOptions
  readonly #states = new NewestValue<State | undefined>(undefined)
  #dealt: Progress
  readonly #retry: Retry
  /** Why it blocks the readers after it. */
  #slow: Trouble | undefined
  /** It failed, and is left alone for a while: this ends it without waking it. */
  #cancelRest: Cancel | undefined

  constructor(options: ChainedReaderOptions) {
    this.#options = options
    this.#dealt = options.start
    const details = { reader: options.name }
    const what = `the subscriber ${options.name} keeps failing`
    this.#retry = new Retry(options, {
      code: 'STORE_READER_STALLED',
      details,
      what,
      backoff,
      isLoggedByLoop: true,
    })
  }

  /** Records it has dealt with; -1 before the first image. */
  get offset(): number {
    return typeof this.#dealt === 'object' ? this.#dealt.offset : -1
  }

  /** There is a newer state to read. */
  put(state: State): void {
    this.#states.set(state)
  }

  /** There will be none. */
  end(): void {
    this.#states.close()
  }

  /** Reads until the end, and hands on to `next`. */
  async run(next: ChainedReader | undefined): Promise<void> {
    const unwatch = this.#options.problems?.watch(() => [this.#slow])
    for await (const state of this.#states.read(this.#options.signal)) {
      if (state === undefined) continue
      while (state !== this.#dealt && this.#cancelRest === undefined && !this.#options.signal.aborted)
        await this.#read(state)
      if (state === this.#options.start) this.#options.onDealt()
      next?.put(state)
    }
    this.#cancelRest?.()
    this.#retry.succeeded()
    unwatch?.()
    next?.end()
  }

  async #read(state: State): Promise<void> {
    const { name, logger, signal, start, startsSlowly } = this.#options
    const { offset } = state
    const cancel = startsSlowly && this.#dealt === start ? undefined : this.#reportIfSlow(offset)
    try {
      this.#dealt = await this.#options.read(this.#dealt, state)
      this.#retry.succeeded()
      this.#options.onDealt()
    } catch (error) {
      if (signal.aborted) return
      if (error === this.#options.ended()) return this.#rest(backoff.maxMs)
      logger.error(
        { reader: name, offset, err: error },
        'a subscriber failed; the change will be delivered again',
      )
      this.#options.onFailure(offset, error)
      this.#rest(this.#retry.failed(error))
    } finally {
      cancel?.()
      this.#slow = undefined
    }
  }

  #reportIfSlow(offset: number): Cancel {
    const { name, clock, logger } = this.#options
    return clock.setTimer(slowMs, () => {
      const code = 'STORE_READER_STALLED'
      const message = 'a subscriber is slow and is blocking the subscribers after it'
      this.#slow = { code, message, details: { reader: name }, isLogged: true }
      logger.warn({ code, reader: name, offset }, message)
    })
  }

  #rest(delayMs: number): void {
    this.#cancelRest = this.#options.clock.setTimer(delayMs, () => {
      this.#cancelRest = undefined
      // The same state again, if there is no newer one.
      this.#states.set(this.#states.current)
    })
  }
}

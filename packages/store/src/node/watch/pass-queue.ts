import { errorCode } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { State } from '../../state-machine/image/state.ts'
import { LogPass, type LogPassOptions, type Stretch, type Wanted } from './log-pass.ts'

/** Dependencies of a {@link PassQueue}. */
export interface PassQueueOptions extends Pick<LogPassOptions, 'source' | 'states'> {
  /** The state with which a pass for `first` starts; undefined if there is none. @default the passes are for resets */
  readonly start?: (first: Wanted, signal: Pick<AbortSignal, 'aborted'>) => Promise<State | undefined>
  /** Why the store has ended, if it has. */
  readonly ended: () => Error | undefined
}

/** Runs one {@link LogPass} at a time, for all subscribers that wait. One that leaves does not end the work for the others. */
export class PassQueue {
  readonly #options: PassQueueOptions
  readonly #waiting = new Map<Wanted, PromiseWithResolvers<Stretch | undefined>>()
  #isRunning = false
  #delivered: Promise<void> = Promise.resolve()

  constructor(options: PassQueueOptions) {
    this.#options = options
  }

  /** @returns undefined if the state at `after` cannot be had this way, or if `given` aborts @throws what the log throws */
  async read(wanted: Wanted, given: AbortSignal | undefined): Promise<Stretch | undefined> {
    if (given?.aborted) return undefined
    const outcome = Promise.withResolvers<Stretch | undefined>()
    // Many subscribers may share a signal, and Node.js warns of its eleventh listener.
    const signal = given && AbortSignal.any([given])
    const leave = (): void => this.#take(wanted)?.resolve(undefined)
    signal?.addEventListener('abort', leave)
    this.#waiting.set(wanted, outcome)
    if (!this.#isRunning) void this.#run()
    try {
      return await outcome.promise
    } finally {
      signal?.removeEventListener('abort', leave)
    }
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    while (this.#waiting.size > 0) {
      await afterOthers()
      // In rounds, so that a subscriber that is far behind does not starve the others.
      for (const first of this.#from(0)) if (this.#waiting.has(first)) await this.#pass(first)
      await this.#delivered
    }
    this.#isRunning = false
  }

  async #pass(first: Wanted): Promise<void> {
    const { source, states, start, ended } = this.#options
    const isWaiting = (wanted: Wanted): boolean => this.#waiting.has(wanted)
    const isUnwanted = (): boolean => ![...this.#waiting.keys()].some(({ after }) => after >= first.after)
    let wasAborted = false
    let pass: LogPass | undefined
    try {
      if (ended() !== undefined) throw ended()
      const state = await start?.(first, {
        get aborted() {
          return (wasAborted ||= isUnwanted())
        },
      })
      if (wasAborted || isUnwanted()) return
      if (start !== undefined && state === undefined) {
        for (const other of this.#waiting.keys())
          if (other.after === first.after) this.#take(other)?.resolve(undefined)
        return
      }
      pass = new LogPass(
        { source, states, isWaiting, deliver: this.#deliver },
        state,
        this.#from(first.after),
      )
      await pass.run()
    } catch (error) {
      const cause = ended() ?? error
      const isGone = errorCode(cause) === 'STORE_HISTORY_GONE'
      // Those that the pass has not reached get their own, which may start after what is gone.
      for (const { wanted, before } of pass?.begun ?? [])
        if (isGone) this.#deliver(wanted, { before, state: wanted.newest })
        else this.#take(wanted)?.reject(cause)
      if (isGone) this.#take(first)?.resolve(undefined)
      else this.#take(first)?.reject(cause)
    }
  }

  /** Also serves those that have asked for the same since the pass began. Each gets its own turn, in which it compares the rows. */
  readonly #deliver = ({ after, from, newest }: Wanted, stretch: Stretch): void => {
    const { state } = stretch
    for (const other of this.#waiting.keys()) {
      if (other.after !== after || other.from !== from) continue
      if (state === newest ? other.newest !== newest : other.newest.offset <= state.offset) continue
      const { resolve } = this.#take(other)!
      this.#delivered = this.#delivered.then(() => resolve(stretch)).then(afterOthers)
    }
  }

  #from(offset: number): Wanted[] {
    return [...this.#waiting.keys()]
      .filter(({ after }) => after >= offset)
      .toSorted((a, b) => a.after - b.after)
  }

  #take(wanted: Wanted): PromiseWithResolvers<Stretch | undefined> | undefined {
    const outcome = this.#waiting.get(wanted)
    this.#waiting.delete(wanted)
    return outcome
  }
}

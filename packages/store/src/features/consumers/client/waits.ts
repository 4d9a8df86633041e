import type { Clock } from '@quorate/base'

type Kind = 'call' | 'watch'
type Result = 'ended' | 'timed out' | 'released'

/** The waits for calls of a handler. A call may never end, so each wait can be ended from outside. */
export class Waits {
  readonly #clock: Clock
  readonly #open = new Map<(result: Result) => void, Kind>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** @param kind - `watch` if an earlier attempt has started the call */
  for(ended: Promise<unknown>, ms: number, kind: Kind): Promise<Result> {
    return new Promise((resolve) => {
      const end = (result: Result): void => {
        cancel?.()
        this.#open.delete(end)
        resolve(result)
      }
      const cancel = ms === Infinity ? undefined : this.#clock.setTimer(ms, () => end('timed out'))
      this.#open.set(end, kind)
      void ended.then(() => end('ended'))
    })
  }

  /** Ends the present waits. @param kind - @default all */
  release(kind?: Kind): void {
    for (const [end, own] of this.#open) if ((kind ?? own) === own) end('released')
  }
}

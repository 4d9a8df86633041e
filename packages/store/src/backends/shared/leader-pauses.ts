import { type Cancel, type Clock, sleep } from '@quorate/base'

/** Length of a pause in milliseconds: long enough for another node to claim leadership. */
const pauseMs = 6
/** Milliseconds between pauses: normally, and after this node lost leadership. */
const turnMs = { usual: 1_000, contested: 25 } as const
/** Milliseconds for which leadership counts as contested. */
const contestedMs = 5_000
/** Milliseconds that the leader waits for another node's mark, and for which it then ignores such requests if none arrived. */
const holdMs = { max: 500, rest: 10_000 } as const

/**
 * Makes a busy leader pause periodically. Without a pause, the conditional append of a node that cannot reach the leader
 * would always lose to the leader's next entry.
 */
export class LeaderPauses {
  readonly #clock: Clock
  #pausedMs = 0
  #appendedMs = 0
  #displacedMs = -Infinity
  #hold: (PromiseWithResolvers<void> & { readonly cancel: Cancel }) | undefined
  #expiredHoldMs = -Infinity

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** This node became the leader. */
  begin(): void {
    this.#pausedMs = this.#clock.now()
  }

  /** This node lost leadership. */
  end(): void {
    this.#displacedMs = this.#clock.now()
    this.release()
  }

  appended(): void {
    this.#appendedMs = this.#clock.now()
  }

  /** Pauses until {@link release}. The periodic pause would make a node wait a second, and is too short for a distant one. */
  hold(): void {
    if (this.#hold !== undefined || this.#clock.now() - this.#expiredHoldMs < holdMs.rest) return
    const cancel = this.#clock.setTimer(holdMs.max, () => {
      this.#expiredHoldMs = this.#clock.now()
      this.release()
    })
    this.#hold = { ...Promise.withResolvers<void>(), cancel }
  }

  release(): void {
    this.#hold?.cancel()
    this.#hold?.resolve()
    this.#hold = undefined
  }

  /** Resolves when the next entry may be appended. */
  async pause(): Promise<void> {
    if (this.#hold !== undefined) await this.#hold.promise
    const nowMs = this.#clock.now()
    // Idle time counts as a pause.
    if (nowMs - this.#appendedMs >= pauseMs) this.#pausedMs = nowMs
    const isContested = nowMs - this.#displacedMs < contestedMs
    if (nowMs - this.#pausedMs < (isContested ? turnMs.contested : turnMs.usual)) return
    await sleep(this.#clock, pauseMs)
    this.#pausedMs = this.#clock.now()
  }
}

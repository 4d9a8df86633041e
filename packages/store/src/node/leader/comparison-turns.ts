import type { Cancel, Clock } from '@quorate/base'
import type { Claimed } from '../../protocol/history/call-options.ts'

/** Milliseconds for which commands are held back at most, and for which no turn follows one that was not used. */
const maxTurnMs = 250
const restMs = 1_000

/**
 * A caller with other taggers than the leader must compare every event before its condition can hold. While others keep writing,
 * it would never finish, so the leader holds back their commands for the caller's round trip.
 */
export class ComparisonTurns {
  readonly #clock: Clock
  #turn:
    | { readonly offset: number; readonly ended: PromiseWithResolvers<void>; readonly cancel: Cancel }
    | undefined
  #restsUntilMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Holds commands until a condition arrives whose caller has compared the events up to `offset`. */
  begin(offset: number): void {
    if (this.#turn !== undefined || this.#clock.now() < this.#restsUntilMs) return
    const cancel = this.#clock.setTimer(maxTurnMs, () => {
      this.#restsUntilMs = this.#clock.now() + restMs
      this.#end()
    })
    this.#turn = { offset, ended: Promise.withResolvers(), cancel }
  }

  /** @returns undefined if a command may run now, which it must do in this tick; otherwise a promise after which to ask again */
  wait(condition: Claimed | undefined): Promise<void> | undefined {
    if (this.#turn === undefined) return undefined
    if ((condition?.claim?.compared ?? -1) < this.#turn.offset) return this.#turn.ended.promise
    this.#end()
    return undefined
  }

  #end(): void {
    this.#turn?.cancel()
    this.#turn?.ended.resolve()
    this.#turn = undefined
  }
}

import type { Cancel, Clock } from '@quorate/base'

/** Reports each wait for the state machine that exceeds a limit, once. Consecutive waits share a timer, because most are very short. */
export class StallWatch {
  readonly #clock: Clock
  readonly #limitMs: number
  readonly #onStall: () => void
  /** Undefined between two waits. */
  #deadlineMs: number | undefined
  #cancel: Cancel | undefined
  #isStopped = false

  constructor(clock: Clock, limitMs: number, onStall: () => void) {
    this.#clock = clock
    this.#limitMs = limitMs
    this.#onStall = onStall
  }

  /** Whether the current wait has been reported. */
  get isStalled(): boolean {
    return this.#deadlineMs !== undefined && this.#cancel === undefined
  }

  begin(): void {
    if (this.#isStopped) return
    this.#deadlineMs = this.#clock.now() + this.#limitMs
    this.#cancel ??= this.#clock.setTimer(this.#limitMs, () => this.#check())
  }

  end(): void {
    this.#deadlineMs = undefined
  }

  /** Reports nothing more. */
  stop(): void {
    this.#isStopped = true
    this.#cancel?.()
    this.end()
  }

  #check(): void {
    this.#cancel = undefined
    if (this.#deadlineMs === undefined) return
    const leftMs = Math.ceil(this.#deadlineMs - this.#clock.now())
    if (leftMs > 0) this.#cancel = this.#clock.setTimer(leftMs, () => this.#check())
    else this.#onStall()
  }
}

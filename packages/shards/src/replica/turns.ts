import { afterOthers, type Clock } from '@quorate/base'

/** A synchronous storage stops the whole server for this long, and for one more call. */
export const maxTurnMs = 20
/** A heartbeat takes several turns and a round trip. So after a turn this long, the storage rests for a share of it. */
const longMs = 100
const restShare = 1 / 20

/**
 * Lets the event loop turn between the synchronous calls of a server's replicas. A burst on many shards would otherwise run all their
 * groups back to back, and stop the heartbeats. Calls that return a promise at once hardly ever wait here.
 */
export class Turns {
  readonly #clock: Clock
  /** Each replica has at most one call in these. */
  readonly #urgent: (() => void)[] = []
  readonly #others: (() => void)[] = []
  #blockedMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** @param isUrgent - a leader waits for it, and would evict this follower. Its own clients merely wait */
  run<Result>(call: (startMs: number) => Promise<Result>, isUrgent: boolean): Promise<Result> {
    if (this.#blockedMs < maxTurnMs) return this.#timed(call)
    return new Promise((resolve) =>
      (isUrgent ? this.#urgent : this.#others).push(() => resolve(this.#timed(call))),
    )
  }

  #timed<Result>(call: (startMs: number) => Promise<Result>): Promise<Result> {
    const startMs = this.#clock.now()
    const result = call(startMs)
    this.#blockedMs += this.#clock.now() - startMs
    if (this.#blockedMs >= longMs) this.#clock.setTimer(restShare * this.#blockedMs, () => this.#nextTurn())
    else if (this.#blockedMs >= maxTurnMs) void afterOthers().then(() => this.#nextTurn())
    return result
  }

  #nextTurn(): void {
    this.#blockedMs = 0
    while (this.#blockedMs < maxTurnMs && this.#urgent.length + this.#others.length > 0)
      (this.#urgent.shift() ?? this.#others.shift()!)()
  }
}

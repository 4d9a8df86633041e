import type { Clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'

/** The interval of {@link LiveUpdates.tick}. */
export const tickMs = 1_000
/** A node skips a tick for each 100 ms that a round of updates waited for the event loop, up to this many. */
const maxSkippedTicks = 3
/** A stream ends after this many ticks. The browser then logs in again, so that a deleted user loses access. */
const ticksInStream = 60
/** Half of the server's connections, which leaves room for probes and scrapes. */
const maxStreams = 128

/** Streams the updates of pages as server-sent events. All streams advance together, so that equal pages are computed once. */
export class LiveUpdates {
  readonly #clock: Clock
  readonly #computed = new Map<string, Promise<unknown>>()
  #tick = Promise.withResolvers<void>()
  #turn: Promise<void> = Promise.resolve()
  #streams = 0
  #ticks = 0
  /** The tick of the last round, and the longest that one of its computations waited for its turn. */
  #round = { tick: 0, waitedMs: 0 }
  #isClosed = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isFull(): boolean {
    return this.#streams >= maxStreams
  }

  /** Starts the next round of updates, unless the last one shows that the node is busy. */
  tick(): void {
    this.#computed.clear()
    this.#ticks += 1
    const { tick, waitedMs } = this.#round
    const skipped = Math.min(maxSkippedTicks, Math.floor((10 * waitedMs) / tickMs))
    if (this.#ticks <= tick + skipped && !this.#isClosed) return
    this.#round = { tick: this.#ticks, waitedMs: 0 }
    this.#tick.resolve()
    this.#tick = Promise.withResolvers()
  }

  close(): void {
    this.#isClosed = true
    this.tick()
  }

  /** The result of `compute` in this round. Computations start in separate turns of the event loop. */
  shared<Result>(key: string, compute: () => Promise<Result>): Promise<Result> {
    if (!this.#computed.has(key)) {
      const [round, queuedMs] = [this.#round, this.#clock.now()]
      const start = (): Promise<Result> => {
        round.waitedMs = Math.max(round.waitedMs, this.#clock.now() - queuedMs)
        return compute()
      }
      this.#computed.set(key, (this.#turn = this.#turn.then(afterOthers)).then(start))
    }
    return this.#computed.get(key) as Promise<Result>
  }

  /** Nothing is queued: a stream holds its last update, and reads the next one when its consumer asks. */
  async *stream(first: string, read: () => Promise<string>): AsyncGenerator<string, void, undefined> {
    this.#streams += 1
    try {
      yield event(first)
      let previous: string | undefined
      for (const end = this.#ticks + ticksInStream; this.#ticks < end && !this.#isClosed;) {
        const update = await read()
        yield event(update === previous ? '{}' : update)
        previous = update
        await this.#tick.promise
      }
      yield event('{"isLast":true}')
    } finally {
      this.#streams -= 1
    }
  }
}

export function event(json: string): string {
  return `data: ${json}\n\n`
}

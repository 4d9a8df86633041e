import { afterOthers } from '@quorate/base'

/** A stream ends after this many updates. The browser then logs in again, so that a deleted user loses access. */
const updatesInStream = 60
/** Half of the server's connections, which leaves room for probes and scrapes. */
const maxStreams = 128

/** Streams the updates of pages as server-sent events. All streams advance together, so that equal pages are computed once. */
export class LiveUpdates {
  readonly #computed = new Map<string, Promise<unknown>>()
  #tick = Promise.withResolvers<void>()
  #turn: Promise<void> = Promise.resolve()
  #streams = 0
  #isClosed = false

  get isFull(): boolean {
    return this.#streams >= maxStreams
  }

  /** Starts the next round of updates. */
  tick(): void {
    this.#computed.clear()
    this.#tick.resolve()
    this.#tick = Promise.withResolvers()
  }

  close(): void {
    this.#isClosed = true
    this.tick()
  }

  /** The result of `compute` in this round. Computations start in separate turns of the event loop. */
  shared<Result>(key: string, compute: () => Promise<Result>): Promise<Result> {
    if (!this.#computed.has(key))
      this.#computed.set(key, (this.#turn = this.#turn.then(afterOthers)).then(compute))
    return this.#computed.get(key) as Promise<Result>
  }

  /** Nothing is queued: a stream holds its last update, and reads the next one when its consumer asks. */
  async *stream(first: string, read: () => Promise<string>): AsyncGenerator<string, void, undefined> {
    this.#streams += 1
    try {
      yield event(first)
      let previous: string | undefined
      for (let left = updatesInStream; left > 0 && !this.#isClosed; left -= 1) {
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

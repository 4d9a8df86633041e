import { setTimeout as sleep } from 'node:timers/promises'

/** Connections take turns in slices of this size. */
const sliceBytes = 8_192

/** Milliseconds by which a timer may be late without wasting capacity. */
const slackMs = 5

/** A link whose capacity the connections of one or more proxies share equally. */
export class SharedLink {
  bytesPerSecond: number
  /** The bytes that have crossed so far. */
  carriedBytes = 0
  #freeMs = 0

  constructor(bytesPerSecond: number) {
    this.bytesPerSecond = bytesPerSecond
  }

  /** Yields each slice of `chunk` once it has crossed. */
  async *carry(chunk: Buffer): AsyncGenerator<Buffer, void, undefined> {
    for (let at = 0; at < chunk.length; at += sliceBytes) {
      const slice = chunk.subarray(at, at + sliceBytes)
      const nowMs = performance.now()
      this.#freeMs = Math.max(this.#freeMs, nowMs - slackMs) + (1_000 * slice.length) / this.bytesPerSecond
      if (this.#freeMs - nowMs >= 1) await sleep(this.#freeMs - nowMs)
      this.carriedBytes += slice.length
      yield slice
    }
  }
}

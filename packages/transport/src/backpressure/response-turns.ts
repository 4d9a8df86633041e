import { afterOthers } from '@quorate/base'
import { bytesPerTurn, waitedRequestBytes } from './limits.ts'

/** A connection with requests that wait for room. */
export interface WaitingConnection {
  /** Builds its next response. @returns false if it has none, or if its peer must read first */
  buildNext(): boolean
}

/**
 * Lets the connections of a listener build their responses in rotation. A response reaches its write queue some promise jobs after
 * it is built. So after each mebibyte the listener yields to the event loop, and the queues then show what is unsent.
 */
export class ResponseTurns {
  /** The requests that wait, on all connections. */
  waiting = 0
  readonly #ready = new Set<WaitingConnection>()
  #bytes = 0
  #isRunning = false

  get hasRoom(): boolean {
    return this.#bytes < bytesPerTurn
  }

  count(bytes: number): void {
    if (!this.hasRoom) return
    this.#bytes += bytes
    if (this.#bytes >= bytesPerTurn) void afterOthers().then(this.#nextTurn)
  }

  /** `connection` may be able to build a response. If it is not, it leaves the rotation until the next call. */
  offer(connection: WaitingConnection): void {
    this.#ready.add(connection)
    this.#run()
  }

  readonly #nextTurn = (): void => {
    this.#bytes = 0
    this.#run()
  }

  #run(): void {
    if (this.#isRunning) return
    this.#isRunning = true
    for (const connection of this.#ready) {
      if (!this.hasRoom) break
      this.#ready.delete(connection)
      if (!connection.buildNext()) continue
      this.count(waitedRequestBytes)
      this.#ready.add(connection)
    }
    this.#isRunning = false
  }
}

import { afterOthers } from '@quorate/base/internal'
import { type GateLimits, gateLimits } from './limits.ts'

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
  readonly limits: GateLimits
  readonly #yield: () => Promise<void>
  readonly #ready = new Set<WaitingConnection>()
  #bytes = 0
  #isRunning = false

  constructor(limits: GateLimits = gateLimits, yieldTurn: () => Promise<void> = afterOthers) {
    this.limits = limits
    this.#yield = yieldTurn
  }

  get hasRoom(): boolean {
    return this.#bytes < this.limits.bytesPerTurn
  }

  count(bytes: number): void {
    if (!this.hasRoom) return
    this.#bytes += bytes
    if (!this.hasRoom) void this.#yield().then(this.#nextTurn)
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
      this.count(this.limits.waitedRequestBytes)
      this.#ready.add(connection)
    }
    this.#isRunning = false
  }
}

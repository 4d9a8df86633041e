import { ChannelGate } from '../backpressure/channel-gate.ts'
import { responseGateOf } from '../backpressure/response-gate.ts'
import { ResponseTurns } from '../backpressure/response-turns.ts'

/** A connection that a listener accepted. */
export interface AcceptedConnection {
  /** Resolves when it is closed. */
  readonly gone: Promise<void>
  /** Tells the peer to send no more requests, and to close once it has its responses. */
  drain(): void
  /** Flushes queued frames, then closes. Resolves when it is closed. */
  close(): Promise<void>
}

/** The connections of one listener, for draining or closing them together. They also take turns to build large responses. */
export class AcceptedConnections {
  readonly #open = new Set<AcceptedConnection>()
  readonly #turns = new ResponseTurns()

  add(connection: AcceptedConnection): void {
    const gate = responseGateOf(connection)
    if (gate instanceof ChannelGate) gate.join(this.#turns)
    this.#open.add(connection)
    void connection.gone.then(() => this.#open.delete(connection))
  }

  /** Resolves when all are drained and closed, or when `signal` aborts, which may leave some open. Never rejects. */
  async drain(signal?: AbortSignal): Promise<void> {
    const { promise: outOfPatience, resolve } = Promise.withResolvers<void>()
    const giveUp = (): void => resolve()
    if (signal?.aborted) giveUp()
    signal?.addEventListener('abort', giveUp, { once: true })
    const all = [...this.#open]
    for (const connection of all) connection.drain()
    await Promise.race([Promise.all(all.map(({ gone }) => gone)), outOfPatience])
    signal?.removeEventListener('abort', giveUp)
  }

  /** Closes all connections and waits for that. */
  async close(): Promise<void> {
    await Promise.all([...this.#open].map((connection) => connection.close()))
  }
}

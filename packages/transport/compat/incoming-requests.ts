import { IncomingRequests as CurrentRequests } from '../src/exchange/incoming-requests.ts'
import type { Address } from '../src/transport.ts'
import type { LegacyRequestHandler as RequestHandler } from './transport.ts'

/** What {@link IncomingRequests} needs of its connection. */
export interface IncomingRequestsOptions {
  readonly remoteAddress: Address
  readonly handler: RequestHandler
  /** Sends the answer to request `id`. What it throws goes to `fail`. */
  readonly respond: (id: number, frame: Uint8Array) => void
  /** The handler rejected, or its answer cannot be sent: the connection has to be closed. */
  readonly fail: (error: Error) => void
  /** A handler settled, and what came of it was passed on: {@link IncomingRequests.running} has gone down. */
  readonly settled?: () => void
}

/**
 * The requests of one connection that are being answered: what every transport needs on the side that listened.
 */
export class IncomingRequests {
  readonly #requests: CurrentRequests

  constructor({ remoteAddress, handler, respond, ...rest }: IncomingRequestsOptions) {
    const ignore = (): void => undefined
    this.#requests = new CurrentRequests({
      ...rest,
      peer: { remoteAddress, trust: ignore, disconnect: ignore },
      // Without `peer`, so that `serveRpc` responds in one piece and lets no login carry over.
      handler: (frame, context) =>
        handler(frame, {
          remoteAddress,
          get signal() {
            return context.signal
          },
        }),
      respond: (id, frame) => respond(id, frame as Uint8Array),
    })
  }

  /** Handlers that have not settled yet, also those whose caller gave up. */
  get running(): number {
    return this.#requests.running
  }

  /** Request `id` arrived: runs the handler. An id that is in use already is the peer's mistake and fails. */
  accept(id: number, frame: Uint8Array): void {
    this.#requests.accept(id, frame)
  }

  /** Nobody waits for the answer to request `id` any more: aborts its signal. */
  cancel(id: number): void {
    this.#requests.cancel(id)
  }

  /** Nobody waits for any answer any more. */
  cancelAll(reason: Error): void {
    this.#requests.cancelAll(reason)
  }
}

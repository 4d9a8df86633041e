import { responseGate, responseGateOf } from '../backpressure/response-gate.ts'
import { TransportError } from '../errors.ts'
import type { Peer, RequestHandler } from '../transport.ts'
import type { AcceptedConnection } from './accepted-connections.ts'
import { FrameKind } from './frame-kind.ts'
import type { FrameLink, FrameReceiver } from './frame-link.ts'
import { IncomingRequests } from './incoming-requests.ts'
import { isFrame } from './outgoing-frame.ts'

const NOTHING = new Uint8Array(0)

/** The server side of a connection, over any {@link FrameLink}. */
export class AnsweringEnd implements FrameReceiver, AcceptedConnection {
  readonly #link: FrameLink
  readonly #incoming: IncomingRequests

  /** @param onSettled - called when a handler has settled: {@link AnsweringEnd.running} has gone down */
  constructor(link: FrameLink, handler: RequestHandler, onSettled?: () => void) {
    this.#link = link
    const { remoteAddress, identity } = link
    const peer: Peer = {
      remoteAddress,
      ...(identity && { identity }),
      trust: () => link.trust(),
      disconnect: (reason) => link.fail(reason),
    }
    for (const holder of [peer, this])
      Object.defineProperty(holder, responseGate, { value: responseGateOf(link) })
    this.#incoming = new IncomingRequests({
      peer,
      handler,
      respond: (id, frame) =>
        isFrame(frame) ? link.send(FrameKind.response, id, frame) : link.send(FrameKind.cancel, id, NOTHING),
      fail: (error) => link.fail(error),
      ...(onSettled && { settled: onSettled }),
    })
  }

  /** The number of running handlers, including those of cancelled requests. */
  get running(): number {
    return this.#incoming.running
  }

  /** Bytes of the requests whose handlers have not settled yet. */
  get runningBytes(): number {
    return this.#incoming.runningBytes
  }

  receive(kind: FrameKind, id: number, payload: Uint8Array): void {
    if (kind === FrameKind.request) return this.#incoming.accept(id, payload)
    if (kind === FrameKind.cancel) return this.#incoming.cancel(id)
    this.#link.fail(
      new TransportError(
        'TRANSPORT_PROTOCOL',
        `the client sent a frame of kind ${kind}, which only a server may send`,
      ),
    )
  }

  get gone(): Promise<void> {
    return this.#link.gone
  }

  /** Tells the peer to send no more requests, and to close once it has its responses. */
  drain(): void {
    try {
      if (!this.#link.ended) this.#link.send(FrameKind.drain, 0, NOTHING)
    } catch (error) {
      this.#link.fail(error as Error)
    }
  }

  close(): Promise<void> {
    return this.#link.close()
  }

  lost(reason: Error | undefined): void {
    this.#incoming.cancelAll(reason ?? new TransportError('TRANSPORT_DISCONNECTED', 'the listener is closed'))
  }
}

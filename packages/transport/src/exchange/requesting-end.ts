import type { CancelSignal } from '@quorate/base'
import { redactMessage } from '@quorate/base/internal'
import { TransportError } from '../errors.ts'
import type { Address, Connection, OutgoingFrame, PeerIdentity } from '../transport.ts'
import { FrameKind } from './frame-kind.ts'
import type { FrameLink, FrameReceiver } from './frame-link.ts'
import { PendingRequests } from './pending-requests.ts'

const NOTHING = new Uint8Array(0)

/** The client side of a connection, over any {@link FrameLink}. */
export class RequestingEnd implements Connection, FrameReceiver {
  readonly closed: Promise<Error | undefined>
  readonly #link: FrameLink
  readonly #pending: PendingRequests
  #reason: Error | undefined

  /** @param maxPendingRequests - the limit of requests in flight; more get TRANSPORT_OVERLOADED */
  constructor(link: FrameLink, maxPendingRequests: number) {
    this.#link = link
    this.#pending = new PendingRequests({
      maxPendingRequests,
      send: (id, frame) => link.send(FrameKind.request, id, frame),
      cancel: (id) => this.#cancel(id),
    })
    this.closed = link.gone.then(() => this.#reason)
  }

  get remoteAddress(): Address {
    return this.#link.remoteAddress
  }

  get identity(): PeerIdentity | undefined {
    return this.#link.identity
  }

  /** The number of requests in flight. */
  get waiting(): number {
    return this.#pending.size
  }

  request(frame: OutgoingFrame, options?: { readonly signal?: CancelSignal }): Promise<Uint8Array> {
    if (this.#link.ended)
      return Promise.reject(new TransportError('TRANSPORT_CLOSED', `no connection to ${this.remoteAddress}`))
    return this.#pending.wait(frame, options?.signal)
  }

  receive(kind: FrameKind, id: number, payload: Uint8Array): void {
    if (kind === FrameKind.response) return this.#pending.resolve(id, payload)
    if (kind === FrameKind.drain) return this.#finish()
    if (kind === FrameKind.cancel) {
      const message = `the handler at ${this.remoteAddress} returned a response that is not a Uint8Array or an array of them`
      return this.#pending.reject(id, new TransportError('TRANSPORT_INVALID_RESPONSE', message))
    }
    this.#link.fail(
      new TransportError('TRANSPORT_PROTOCOL', `${this.remoteAddress} sent a frame of kind ${kind}`),
    )
  }

  lost(reason: Error | undefined): void {
    this.#reason ??= reason
    // The reason comes from the user's transport, and may quote a URL with its login.
    const why = typeof reason?.message === 'string' ? `: ${redactMessage(reason.message)}` : ''
    const message = `the connection to ${this.remoteAddress} was closed${why}`
    this.#pending.rejectAll(new TransportError('TRANSPORT_DISCONNECTED', message, { cause: reason }))
  }

  close(): Promise<void> {
    return this.#link.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #finish(): void {
    this.#reason ??= new TransportError(
      'TRANSPORT_DISCONNECTED',
      `${this.remoteAddress} accepts no more requests`,
    )
    this.#pending.finish(() => void this.#link.close())
  }

  #cancel(id: number): void {
    try {
      if (!this.#link.ended) this.#link.send(FrameKind.cancel, id, NOTHING)
    } catch {
      // The queue is full, so the cancellation is not sent. The peer only wastes a response.
    }
  }
}

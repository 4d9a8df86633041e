import type { CancelSignal } from '@quorate/base'
import { TransportError } from '../errors.ts'
import type { OutgoingFrame } from '../transport.ts'
import { isFrame } from './outgoing-frame.ts'

const MAX_ID = 0xffff_ffff

interface Pending {
  readonly resolve: (frame: Uint8Array) => void
  readonly reject: (reason: unknown) => void
  readonly signal: CancelSignal | undefined
  readonly onAbort: (() => void) | undefined
}

/** Dependencies of {@link PendingRequests}. */
export interface PendingRequestsOptions {
  /** The limit of requests in flight. */
  readonly maxPendingRequests: number
  /** Sends request `id`. If it throws, nothing was sent. */
  readonly send: (id: number, frame: OutgoingFrame) => void
  /** Tells the peer that request `id` is cancelled. */
  readonly cancel: (id: number) => void
}

/**
 * The requests in flight on the client side of one connection.
 *
 * Ids are sequential unsigned 32-bit numbers. They wrap around, and skip those still in use.
 */
export class PendingRequests {
  readonly #options: PendingRequestsOptions
  readonly #pending = new Map<number, Pending>()
  #lastId = 0
  #onFinished: (() => void) | undefined

  constructor(options: PendingRequestsOptions) {
    this.#options = options
  }

  /** The number of requests in flight. */
  get size(): number {
    return this.#pending.size
  }

  /**
   * Accepts no more requests; the peer completes those in flight.
   *
   * @param onFinished called when none is left, immediately if there is none
   */
  finish(onFinished: () => void): void {
    this.#onFinished = onFinished
    this.#lookWhetherFinished()
  }

  /**
   * Sends `frame` as a request and waits for its response. If sending throws, nothing stays pending.
   *
   * @throws TRANSPORT_OVERLOADED, or TRANSPORT_CLOSED after {@link finish} (not sent), what sending throws, or the reason of
   *   `signal`
   */
  wait(frame: OutgoingFrame, signal: CancelSignal | undefined): Promise<Uint8Array> {
    // One promise per request, and no allocation for an absent signal: this dominates the cost of a small request.
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      if (!isFrame(frame))
        throw new TypeError('a request frame must be a Uint8Array or an array of Uint8Arrays')
      this.#assertRoom()
      const id = this.#nextId()
      this.#options.send(id, frame)
      const onAbort = signal && (() => this.#abandon(id, signal.reason))
      signal?.addEventListener('abort', onAbort!, { once: true })
      this.#pending.set(id, { resolve, reject, signal, onAbort })
    })
  }

  /** Resolves request `id`. An unknown id is ignored, because its caller cancelled it. */
  resolve(id: number, frame: Uint8Array): void {
    this.#take(id)?.resolve(frame)
    this.#lookWhetherFinished()
  }

  /** Request `id` will get no response. */
  reject(id: number, reason: Error): void {
    this.#take(id)?.reject(reason)
    this.#lookWhetherFinished()
  }

  /** Rejects all requests in flight. */
  rejectAll(reason: Error): void {
    for (const id of this.#pending.keys()) this.#take(id)?.reject(reason)
  }

  #assertRoom(): void {
    if (this.#onFinished !== undefined)
      throw new TransportError('TRANSPORT_CLOSED', 'the peer accepts no more requests on this connection')
    const { maxPendingRequests } = this.#options
    if (this.#pending.size >= maxPendingRequests) {
      throw new TransportError(
        'TRANSPORT_OVERLOADED',
        `${maxPendingRequests} requests are already pending on this connection (maxPendingRequests); retry later`,
      )
    }
  }

  #abandon(id: number, reason: unknown): void {
    this.#take(id)?.reject(reason)
    this.#options.cancel(id)
    this.#lookWhetherFinished()
  }

  #take(id: number): Pending | undefined {
    const pending = this.#pending.get(id)
    if (pending === undefined) return undefined
    this.#pending.delete(id)
    if (pending.onAbort) pending.signal?.removeEventListener('abort', pending.onAbort)
    return pending
  }

  #lookWhetherFinished(): void {
    if (this.#pending.size === 0) this.#onFinished?.()
  }

  #nextId(): number {
    do {
      this.#lastId = this.#lastId === MAX_ID ? 1 : this.#lastId + 1
    } while (this.#pending.has(this.#lastId))
    return this.#lastId
  }
}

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
  /** How many may wait at the same time. */
  readonly maxPendingRequests: number
  /** Sends request `id`. If it throws, nothing was sent. */
  readonly send: (id: number, frame: OutgoingFrame) => void
  /** Tells the peer that nobody waits for request `id` any more. */
  readonly cancel: (id: number) => void
}

/**
 * The requests of one connection that wait for their answers: what every transport needs on the side that connected.
 *
 * Ids are unsigned 32-bit numbers, given out in order; after the last one they begin again and skip those still in use.
 */
export class PendingRequests {
  readonly #options: PendingRequestsOptions
  readonly #pending = new Map<number, Pending>()
  #lastId = 0
  #onFinished: (() => void) | undefined

  constructor(options: PendingRequestsOptions) {
    this.#options = options
  }

  /** Requests that wait. */
  get size(): number {
    return this.#pending.size
  }

  /**
   * Takes no more requests: the peer answers those that it has, and no others.
   *
   * @param onFinished called once none waits any more; at once if none does
   */
  finish(onFinished: () => void): void {
    this.#onFinished = onFinished
    this.#lookWhetherFinished()
  }

  /**
   * Sends `frame` as a request and waits for its answer. If sending throws, nothing waits.
   *
   * @throws TRANSPORT_OVERLOADED, or TRANSPORT_CLOSED after {@link finish} (not sent), what sending throws, or the reason of `signal`
   */
  wait(frame: OutgoingFrame, signal: CancelSignal | undefined): Promise<Uint8Array> {
    // One promise a request, and nothing made for a signal that is not there: this is most of what a small request costs.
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

  /** The answer to request `id` is there. An id nobody waits for is ignored: its caller gave up. */
  resolve(id: number, frame: Uint8Array): void {
    this.#take(id)?.resolve(frame)
    this.#lookWhetherFinished()
  }

  /** Request `id` will get no response. */
  reject(id: number, reason: Error): void {
    this.#take(id)?.reject(reason)
    this.#lookWhetherFinished()
  }

  /** No answer will come any more, for any of them. */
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

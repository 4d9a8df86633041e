import type { Logger } from '@quorate/base'

/** The key of the {@link ResponseGate} of a link and of its peer. It is no part of the `Transport` port, which others implement. */
export const responseGate: unique symbol = Symbol.for('quorate.responseGate')

/** Backpressure for the responses of one accepted connection. A handler that does not ask it is never held back. */
export interface ResponseGate {
  /** Whether a response may be built now. */
  readonly isOpen: boolean
  /** Whether the peer must read first. Unlike {@link isOpen}, it is for a handler that yields to the event loop by itself. */
  readonly isBlocked: boolean
  /** Whether a request waits with `freesMemory`. */
  readonly holdsResults: boolean
  /** The size to which a response with several results should keep. */
  readonly roomBytes: number
  /** The requests that wait at the gates of the whole listener. */
  readonly waitingAtListener: number
  /** Counts a response that was just built, and is not queued yet. */
  count(bytes: number): void
  /**
   * Calls `build` when it is this request's turn.
   *
   * @param freesMemory - its results exist already, so it precedes the other requests of the connection
   * @throws the reason of `signal`, without calling `build`
   */
  wait<Result>(
    build: () => Result | Promise<Result>,
    signal: AbortSignal,
    freesMemory?: boolean,
  ): Promise<Result>
  /** A large response is ready, and must not close the connection at its own limit. @returns a promise if it has to wait for that */
  roomFor(bytes: number): Promise<void> | undefined
  /** The RPC server sets it, so that a link without a logger can report that it closes for its queue. */
  logger?: Logger | undefined
}

/** Only `tcp()` with its default framing, and a `MessageLink` with `queuedBytes`, have one. */
export function responseGateOf(holder: object): ResponseGate | undefined {
  return (holder as { readonly [responseGate]?: ResponseGate })[responseGate]
}

import type { Address, OutgoingFrame, PeerIdentity } from '../transport.ts'
import type { FrameKind } from './frame-kind.ts'

/**
 * Delivers the frames of one connection, each once and unchanged. A transport implements only this; `RequestingEnd` and
 * `AnsweringEnd` do the rest. The implementation passes incoming frames to a {@link FrameReceiver}.
 */
export interface FrameLink {
  readonly remoteAddress: Address
  /** The peer's authenticated identity, if any. */
  readonly identity?: PeerIdentity | undefined
  /** Whether the link has ended. */
  readonly ended: boolean
  /** Resolves when its resources are released. */
  readonly gone: Promise<void>
  /**
   * Sends one frame without waiting. The payload must not change until the peer has responded.
   *
   * @throws TRANSPORT_FRAME_TOO_LARGE, TRANSPORT_OVERLOADED; the frame is never sent then
   */
  send(kind: FrameKind, id: number, payload: OutgoingFrame): void
  /** Accepts frames up to the full limit from now on: see `Peer.trust`. */
  trust(): void
  /** Flushes queued frames, then closes the link and waits for that. Idempotent. */
  close(): Promise<void>
  /** Closes the link immediately, and drops queued frames. */
  fail(reason: Error): void
}

/** Receives the frames and events of a {@link FrameLink}: `RequestingEnd` or `AnsweringEnd`. */
export interface FrameReceiver {
  /** Receives a frame and takes ownership of its payload. An unexpected kind of frame closes the connection. */
  receive(kind: FrameKind, id: number, payload: Uint8Array): void
  /** The link has ended: nothing more will arrive. `reason` is absent if this side closed it. Called once. */
  lost(reason: Error | undefined): void
}

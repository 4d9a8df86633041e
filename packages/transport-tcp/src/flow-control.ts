import type { OutgoingFrame, RequestContext, RequestHandler } from '@quorate/transport'

/** An accepted connection, as its {@link FlowControl} sees it. */
export interface ControlledConnection {
  /** Bytes of responses that have not reached the operating system. It falls in steps of at most 256 KiB. */
  readonly queuedBytes: number
  /** Continues reading after {@link FlowControl.allowance} has returned 0. */
  resume(): void
  /** Closes the connection at once, and logs the reason. */
  fail(reason: Error): void
}

/** Decides when one connection may receive requests, so that a server can bound its memory by making clients wait. */
export interface FlowControl {
  /**
   * Called whenever more of a request has arrived, before it is buffered.
   *
   * @param arrivedBytes - of this request so far, the new ones included
   * @returns the bytes to allocate for the request, at least `arrivedBytes`; or 0 to stop reading until `resume`
   */
  allowance(frameBytes: number, arrivedBytes: number): number
  /** Called with each complete request in place of the listener's `handler`, which it must call. */
  handle(frame: Uint8Array, context: RequestContext, handler: RequestHandler): Promise<OutgoingFrame>
  /** Called after a response was queued or dropped, and after queued bytes were sent. */
  update(): void
  /** Called once, when the connection has ended. Its handlers may still be running. */
  end(): void
}

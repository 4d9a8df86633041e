/** The kinds of frame. The client sends requests, the server responses and drains, and either side cancels. */
export const FrameKind = {
  request: 1,
  response: 2,
  /** The request with this id gets no response: its caller gave up, or its handler returned an invalid one. No payload. */
  cancel: 3,
  /** The server accepts no more requests on this connection, and completes those in flight. Id 0, no payload. */
  drain: 4,
} as const

/** One of the values of {@link FrameKind}. */
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind]

/** Whether `byte` is a valid frame kind. */
export function isFrameKind(byte: number | undefined): byte is FrameKind {
  return byte !== undefined && byte >= FrameKind.request && byte <= FrameKind.drain
}

/** What the headers of all layers may add to a payload: the RPC envelope, names, addresses, a principal and the fields of a message. */
const headroomBytes = 16_384

/**
 * The most bytes of records, rows or snapshot data that one message may carry on a transport. A sender of many items must count the
 * framing of each item as payload.
 *
 * @param maxFrameBytes - the limit that the transport states; without one, the result is `Infinity`
 */
export function maxPayloadBytes(maxFrameBytes: number | undefined): number {
  if (maxFrameBytes === undefined) return Infinity
  return maxFrameBytes - Math.min(headroomBytes, Math.floor(maxFrameBytes / 2))
}

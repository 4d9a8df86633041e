import type { OutgoingFrame } from '@quorate/transport'

/** A copy of `frame` in one piece, as its receiver gets it. */
export function bytesOf(frame: OutgoingFrame): Uint8Array {
  return new Uint8Array(frame instanceof Uint8Array ? frame : Buffer.concat(frame))
}

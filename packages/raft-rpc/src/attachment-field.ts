import { viewOf } from './fields.ts'

const lengthBytes = 2

/** The size of an attachment in a Fetch, including its length; 0 if there is none. */
export function attachmentBytes(attachment: Uint8Array | undefined): number {
  return attachment === undefined ? 0 : lengthBytes + attachment.length
}

/** Writes {@link attachmentBytes} bytes. */
export function writeAttachment(attachment: Uint8Array | undefined, into: Uint8Array, at: number): void {
  if (attachment === undefined) return
  viewOf(into).setUint16(at, attachment.length)
  into.set(attachment, at + lengthBytes)
}

/** A copy of the attachment that begins at `at`. @throws Error if the bytes end before it does */
export function readAttachment(bytes: Uint8Array, at: number): Uint8Array {
  const start = at + lengthBytes
  const end = start > bytes.length ? start : start + viewOf(bytes).getUint16(at)
  if (end > bytes.length) throw new Error('its attachment is truncated')
  return new Uint8Array(bytes.subarray(start, end))
}

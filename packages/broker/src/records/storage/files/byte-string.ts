/** Bytes as a Latin-1 string. It is immutable, and costs about 200 bytes less than a `Buffer`. */
export type ByteString = string

export function toByteString(bytes: Uint8Array | undefined): ByteString | undefined {
  return bytes && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
}

export function toBytes(text: ByteString | undefined): Buffer | undefined {
  return text === undefined ? undefined : Buffer.from(text, 'latin1')
}

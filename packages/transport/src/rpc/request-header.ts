import { refusal } from './errors.ts'

/** The header of a request, and the position of its body. */
export interface RequestHeader {
  readonly apiKey: number
  readonly version: number
  /** Whether the body is binary, as a codec requires. */
  readonly hasBinaryBody: boolean
}

/**
 * Reads only the API key and version of a request. The body is decoded later, and only for a known API and a permitted caller.
 *
 * @throws RPC_INVALID_REQUEST if `frame` does not begin with an array of three or more, and two unsigned integers
 */
export function readRequestHeader(frame: Uint8Array): RequestHeader {
  const reader = { frame, at: 0 }
  const first = frame[0] ?? 0
  const items = first >= 0x90 && first <= 0x9f ? first & 0x0f : lengthOf(frame, first)
  reader.at = first === 0xdc ? 3 : first === 0xdd ? 5 : 1
  if (items < 3)
    throw refusal('RPC_INVALID_REQUEST', 'the frame is not an array of a key, a version and a body')
  const apiKey = readUnsigned(reader)
  const version = readUnsigned(reader)
  const body = frame[reader.at] ?? 0
  return { apiKey, version, hasBinaryBody: body >= 0xc4 && body <= 0xc6 }
}

/** Items of an array whose length follows its type; none for anything else. */
function lengthOf(frame: Uint8Array, type: number): number {
  return type === 0xdc ? unsigned(frame, 1, 2) : type === 0xdd ? unsigned(frame, 1, 4) : 0
}

function readUnsigned(reader: { readonly frame: Uint8Array; at: number }): number {
  const { frame } = reader
  const type = frame[reader.at++] ?? 0xc0
  if (type < 0x80) return type
  const width = type === 0xcc ? 1 : type === 0xcd ? 2 : type === 0xce ? 4 : 0
  if (width === 0 || reader.at + width > frame.length)
    throw refusal('RPC_INVALID_REQUEST', 'the frame does not start with an api key and a version')
  reader.at += width
  return unsigned(frame, reader.at - width, width)
}

function unsigned(frame: Uint8Array, at: number, width: number): number {
  let value = 0
  for (let index = at; index < at + width; index += 1) value = value * 256 + (frame[index] ?? 0)
  return value
}

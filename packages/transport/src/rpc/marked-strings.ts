import { LENGTH_WIDTH, NUMBER_BYTES, unsigned } from './message-pack-guard.ts'

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/**
 * Decodes a frame that the guard has accepted, and leaves only numbers, bytes and constants to `unpack`. Without its native addon,
 * msgpackr drops a U+FEFF that begins a string of over 64 bytes.
 */
export function unpackAroundStrings(frame: Uint8Array, unpack: (bytes: Uint8Array) => unknown): unknown {
  let position = 0
  return next()

  function next(): unknown {
    const start = position
    const type = frame[position++]!
    const width = LENGTH_WIDTH[type - 0xc0] ?? 0
    const length =
      type >= 0x80 && type < 0xc0 ? type & (type < 0xa0 ? 0x0f : 0x1f) : unsigned(frame, position, width)
    position += width
    if (type >> 4 === 0x9 || type === 0xdc || type === 0xdd) return Array.from({ length }, next)
    if (type >> 4 === 0x8 || type === 0xde || type === 0xdf)
      return Object.fromEntries(Array.from({ length }, field))
    position += type === 0xd4 ? 2 : (NUMBER_BYTES[type - 0xca] ?? length)
    if (type >= 0xd9 && type <= 0xdb) return utf8.decode(frame.subarray(position - length, position))
    return unpack(frame.subarray(start, position))
  }

  function field(): [string, unknown] {
    const name = next()
    if (typeof name !== 'string' || name === '__proto__') throw new TypeError('a field has an invalid name')
    return [name, next()]
  }
}

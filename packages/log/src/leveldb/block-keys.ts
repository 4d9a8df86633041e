import { ByteReader } from '../format/varint.ts'

/** What LevelDB appends to each key: a type and a sequence number, as one little-endian number. */
export const keyTagBytes = 8

/** Three varints of 32 bits. */
const maxEntryHeaderBytes = 15

/** A key without its tag, as Latin-1 text, which compares as the bytes do. */
export type KeyText = string

/** The key of one entry of a block. */
export interface BlockKey {
  readonly key: KeyText
  readonly isDeletion: boolean
}

export function keyText(key: Uint8Array, length: number = key.byteLength): KeyText {
  return (Buffer.isBuffer(key) ? key : Buffer.from(key)).toString('latin1', 0, length)
}

/**
 * The keys of an uncompressed data or index block of `size` bytes. It checks everything that LevelDB asserts about a block, and reads no value.
 *
 * @param read Its result need only be valid until the next call.
 * @throws RangeError if the block is malformed
 */
export function blockKeys(size: number, read: (offset: number, length: number) => Buffer): BlockKey[] {
  const count = size < 4 ? 0 : read(size - 4, 4).readUInt32LE()
  const end = size - 4 - 4 * count
  if (count === 0 || end <= 0) throw new RangeError('it has an invalid number of restart points')
  const restarts = Buffer.from(read(end, 4 * count))
  const keys: BlockKey[] = []
  let restart = 0
  let previous = ''
  for (let at = 0; at < end;) {
    const header = new ByteReader(read(at, Math.min(maxEntryHeaderBytes, end - at)))
    const sharedBytes = header.varint()
    const ownBytes = header.varint()
    const valueBytes = header.varint()
    if (sharedBytes === 0 && restart < count && restarts.readUInt32LE(4 * restart) === at) restart += 1
    const keyAt = at + header.position
    at = keyAt + ownBytes + valueBytes
    if (at > end || restart === 0 || sharedBytes > previous.length || sharedBytes + ownBytes < keyTagBytes)
      throw new RangeError('it has an invalid entry')
    const tagged = previous.slice(0, sharedBytes) + read(keyAt, ownBytes).toString('latin1')
    const key = tagged.slice(0, -keyTagBytes)
    const type = tagged.codePointAt(key.length)!
    if (type > 1) throw new RangeError('it has an entry of an unknown type')
    const last = keys.at(-1)?.key
    if (last !== undefined && (key < last || (key === last && tagOf(tagged) >= tagOf(previous))))
      throw new RangeError('its keys are out of order')
    keys.push({ key, isDeletion: type === 0 })
    previous = tagged
  }
  if (restart < count) throw new RangeError('it has an invalid restart point')
  return keys
}

function tagOf(tagged: string): bigint {
  return Buffer.from(tagged.slice(-keyTagBytes), 'latin1').readBigUInt64LE()
}

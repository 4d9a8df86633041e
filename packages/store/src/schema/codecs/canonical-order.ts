import { ByteReader, maxDepth, UnreadableBytesError } from '../bytes/byte-reader.ts'
import { packedExtension, tag } from './packed-codec.ts'

const reader = new ByteReader()

/**
 * An encoded value in a form in which the keys of objects and maps, and the elements of sets, are sorted by their bytes. It needs
 * no definition, so every version of an application gets the same result. Unreadable bytes are returned as they are.
 */
export function inCanonicalOrder(encoded: Uint8Array): Uint8Array {
  try {
    if (!mayBeUnordered(reader.reset(encoded))) return encoded
    const bytes = Buffer.from(encoded)
    sort(bytes, new ByteReader().reset(bytes), 0, false)
    return bytes
  } catch (error) {
    if (error instanceof UnreadableBytesError) return encoded
    throw error
  }
}

/** Most inputs have neither a map nor a packed value. */
function mayBeUnordered(from: ByteReader): boolean {
  while (!from.isAtEnd) {
    if (isMapAt(from) || from.extensionType === packedExtension) return true
    if (isArrayAt(from)) from.array()
    else from.skip()
  }
  return false
}

function isMapAt({ next }: ByteReader): boolean {
  return (next >= 0x80 && next < 0x90) || next === 0xde || next === 0xdf
}

function isArrayAt({ next }: ByteReader): boolean {
  return (next >= 0x90 && next < 0xa0) || next === 0xdc || next === 0xdd
}

/** Sorts the next value of `from` in place. @param isPacked - its arrays start with a tag */
function sort(bytes: Buffer, from: ByteReader, depth: number, isPacked: boolean): void {
  // A packed value, and the input as a whole, each add a level.
  if (depth > 2 * maxDepth) throw new UnreadableBytesError('they are nested too deeply')
  const { next, at } = from
  const isMap = isMapAt(from)
  if (!isMap && !isArrayAt(from)) {
    from.skip()
    const type = next >= 0xd4 && next <= 0xd8 ? 1 : next >= 0xc7 && next <= 0xc9 ? 1 + 2 ** (next - 0xc7) : 0
    if (type > 0 && bytes[at + type] === packedExtension)
      sort(bytes, new ByteReader().reset(bytes, at + type + 1, from.at), depth + 1, true)
    return
  }
  let left = isMap ? 2 * from.map() : from.array()
  const kind = isMap ? tag.map : isPacked && left-- > 0 ? from.number() : tag.array
  const start = from.at
  const items: Buffer[] = []
  for (const width = kind === tag.map ? 2 : 1; left > 0; left -= width) {
    const itemStart = from.at
    for (let part = 0; part < width; part++) sort(bytes, from, depth + 1, isPacked)
    if (kind === tag.map || kind === tag.set) items.push(bytes.subarray(itemStart, from.at))
  }
  if (items.length > 1) Buffer.concat(items.toSorted((a, b) => a.compare(b))).copy(bytes, start)
}

import { open } from 'node:fs/promises'
import { isInstance } from '@quorate/base'
import { ByteReader } from '../format/varint.ts'
import { maskedChecksum } from './coding.ts'
import { type ByteSource, FileWindow } from './file-window.ts'
import { uncompressSnappy } from './snappy.ts'

const footerBytes = 48
const magic = Buffer.from('57fb808b247547db', 'hex')
// compression type (1) and checksum (4) after every block
const trailerBytes = 5
const compression = { none: 0, snappy: 1 } as const

interface BlockHandle {
  readonly offset: number
  readonly size: number
}

/** The first bad byte of a table, and what is wrong there. */
interface TableDamage {
  readonly position: number
  readonly detail: string
}

/** {@link verifyTable} for the file at `path`. @throws what the file system throws */
export async function verifyTableFile(path: string): Promise<TableDamage | undefined> {
  await using file = await open(path)
  return await verifyTable(new FileWindow(file, (await file.stat()).size))
}

/**
 * Verifies every block of a LevelDB table against the checksum that LevelDB stored with it and does not look at when it
 * reads (doc/table_format.md of LevelDB). The blocks must cover the file without a gap: a pointer that was changed
 * shows that way.
 *
 * @returns `undefined` if the table is as it was written
 */
export async function verifyTable(table: ByteSource): Promise<TableDamage | undefined> {
  const footerAt = table.length - footerBytes
  let reading: { readonly position: number; readonly what: string } = { position: footerAt, what: 'footer' }
  try {
    const last = footerAt < 0 ? undefined : await table.read(footerAt, footerBytes)
    if (last?.subarray(-magic.length).equals(magic) !== true)
      return { position: Math.max(footerAt, 0), detail: 'the footer is damaged' }
    const footer = new ByteReader(last)
    const [metaIndex, index] = [readHandle(footer), readHandle(footer)]
    const handles = [metaIndex, index]
    for (const [what, handle] of [
      ['index of filters', metaIndex],
      ['index', index],
    ] as const) {
      reading = { position: handle.offset, what }
      for (const value of indexValues(uncompressed(await checkedBlock(table, handle))))
        handles.push(readHandle(new ByteReader(value)))
    }
    let position = 0
    for (const handle of handles.toSorted((a, b) => a.offset - b.offset)) {
      reading = { position, what: 'block' }
      if (handle.offset !== position) throw new RangeError('blocks do not follow each other')
      await checkedBlock(table, handle)
      position += handle.size + trailerBytes
    }
    if (position !== footerAt) throw new RangeError('blocks do not reach the footer')
    return undefined
  } catch (error) {
    if (!isInstance(error, RangeError)) throw error
    const { position, what } = reading
    return {
      position: Math.min(position, table.length),
      detail: `the ${what} at byte ${position}: ${error.message}`,
    }
  }
}

function readHandle(reader: ByteReader): BlockHandle {
  return { offset: reader.varint(), size: reader.varint() }
}

/** The block, followed by its compression type. */
async function checkedBlock(table: ByteSource, { offset, size }: BlockHandle): Promise<Buffer> {
  if (offset + size + trailerBytes > table.length)
    throw new RangeError('it reaches beyond the end of the file')
  const bytes = await table.read(offset, size + trailerBytes)
  const block = bytes.subarray(0, size + 1)
  if (bytes.readUInt32LE(size + 1) !== maskedChecksum(block)) throw new RangeError('it fails its checksum')
  return block
}

function uncompressed(block: Buffer): Uint8Array {
  const [stored, type] = [block.subarray(0, -1), block.at(-1)]
  if (type === compression.none) return stored
  if (type === compression.snappy) return uncompressSnappy(stored)
  throw new RangeError(`it has the unknown compression type ${type}`)
}

/** The values of an index block: entries of (shared key bytes, own key bytes, value bytes), then restart points. */
function* indexValues(block: Uint8Array): Generator<Uint8Array> {
  if (block.byteLength < 4) throw new RangeError('it is too short')
  const restarts = Buffer.from(block.buffer, block.byteOffset, block.byteLength).readUInt32LE(
    block.byteLength - 4,
  )
  const end = block.byteLength - 4 - 4 * restarts
  if (end < 0) throw new RangeError('it has more restart points than bytes')
  const reader = new ByteReader(block.subarray(0, end))
  while (!reader.atEnd) {
    reader.varint()
    const ownBytes = reader.varint()
    const valueBytes = reader.varint()
    reader.take(ownBytes)
    yield reader.take(valueBytes)
  }
}

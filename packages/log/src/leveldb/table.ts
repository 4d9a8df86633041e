import { isInstance } from '@quorate/base/internal'
import { openFile } from '@quorate/base/internal-files'
import { ByteReader } from '../format/varint.ts'
import { maskedChecksum } from './coding.ts'
import { type ByteSource, FileWindow, windowBytes } from './file-window.ts'
import { uncompressSnappy } from './snappy.ts'

export const footerBytes = 48
const magic = Buffer.from('57fb808b247547db', 'hex')
// compression type (1) and checksum (4) after every block
export const trailerBytes = 5
export const compression = { none: 0, snappy: 1 } as const

export interface BlockHandle {
  readonly offset: number
  readonly size: number
}

/** The first bad byte of a table, and what is wrong there. */
export interface TableDamage {
  readonly position: number
  readonly detail: string
}

/** {@link verifyTable} for the file at `path`. @throws what the file system throws */
export async function verifyTableFile(path: string): Promise<TableDamage | undefined> {
  await using file = await openFile(path, 'r')
  return await verifyTable(new FileWindow(file, await file.size()))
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
    const footer = footerAt < 0 ? undefined : readFooter(await table.read(footerAt, footerBytes))
    if (footer === undefined) return { position: Math.max(footerAt, 0), detail: 'the footer is damaged' }
    const { metaIndex, index } = footer
    let handles = [metaIndex, index]
    for (const [what, handle] of [
      ['index of filters', metaIndex],
      ['index', index],
    ] as const) {
      reading = { position: handle.offset, what }
      handles = handles.concat(handlesOf(uncompressed(await checkedBlock(table, handle))))
    }
    let position = 0
    // Waiting for each block would cost more than its checksum.
    let window: Buffer = Buffer.alloc(0)
    let windowAt = 0
    for (const handle of handles.toSorted((a, b) => a.offset - b.offset)) {
      reading = { position, what: 'block' }
      if (handle.offset !== position) throw new RangeError('blocks do not follow each other')
      const end = position + handle.size + trailerBytes
      if (end > table.length) throw new RangeError('it reaches beyond the end of the file')
      if (end > windowAt + window.length) {
        windowAt = position
        window = await table.read(
          position,
          Math.min(Math.max(end - position, windowBytes), table.length - position),
        )
      }
      if (!hasChecksum(window, position - windowAt, end - windowAt))
        throw new RangeError('it fails its checksum')
      position = end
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

/** @returns `undefined` if `bytes` do not end as a footer does @throws RangeError */
export function readFooter(bytes: Buffer): { metaIndex: BlockHandle; index: BlockHandle } | undefined {
  if (!bytes.subarray(-magic.length).equals(magic)) return undefined
  const reader = new ByteReader(bytes)
  return { metaIndex: readHandle(reader), index: readHandle(reader) }
}

export function readHandle(reader: ByteReader): BlockHandle {
  return { offset: reader.varint(), size: reader.varint() }
}

/** The block, followed by its trailer. */
async function checkedBlock(table: ByteSource, { offset, size }: BlockHandle): Promise<Buffer> {
  if (offset + size + trailerBytes > table.length)
    throw new RangeError('it reaches beyond the end of the file')
  return checked(await table.read(offset, size + trailerBytes))
}

/** Whether a block with its trailer is as it was written. */
export function hasChecksum(stored: Buffer, start: number = 0, end: number = stored.length): boolean {
  const covered = new Uint8Array(stored.buffer, stored.byteOffset + start, end - start - 4)
  return stored.readUInt32LE(end - 4) === maskedChecksum(covered)
}

/** Returns `stored`, a block with its trailer. @throws RangeError if it fails its checksum */
export function checked(stored: Buffer): Buffer {
  if (!hasChecksum(stored)) throw new RangeError('it fails its checksum')
  return stored
}

/** The contents of a block with its trailer. @throws RangeError */
export function uncompressed(block: Buffer): Buffer {
  const [stored, type] = [block.subarray(0, -trailerBytes), block.at(-trailerBytes)]
  if (type === compression.none) return stored
  if (type === compression.snappy) return uncompressSnappy(stored)
  throw new RangeError(`it has the unknown compression type ${type}`)
}

/** The values of an index block: entries of (shared key bytes, own key bytes, value bytes), then restart points. */
function handlesOf(block: Uint8Array): BlockHandle[] {
  if (block.byteLength < 4) throw new RangeError('it is too short')
  const restarts = Buffer.from(block.buffer, block.byteOffset, block.byteLength).readUInt32LE(
    block.byteLength - 4,
  )
  const end = block.byteLength - 4 - 4 * restarts
  if (end < 0) throw new RangeError('it has more restart points than bytes')
  const reader = new ByteReader(block.subarray(0, end))
  const handles: BlockHandle[] = []
  while (!reader.atEnd) {
    reader.varint()
    const ownBytes = reader.varint()
    reader.varint()
    reader.skip(ownBytes)
    handles.push(readHandle(reader))
  }
  return handles
}

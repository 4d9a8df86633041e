import { closeSync, openSync, readSync } from 'node:fs'
import { isInstance } from '@quorate/base/internal'
import { ByteReader } from '../format/varint.ts'
import { blockKeys, keyTagBytes, keyText } from './block-keys.ts'
import type { BlockKey, KeyText } from './block-keys.ts'
import {
  checked,
  compression,
  footerBytes,
  hasChecksum,
  readFooter,
  readHandle,
  trailerBytes,
  uncompressed,
} from './table.ts'
import type { BlockHandle, TableDamage } from './table.ts'

/** A block up to this size is read at once. A larger one is mostly one value, which LevelDB does not parse. */
const maxWholeBytes = 48 * 1024
const maxReusedIndexBytes = 128 * 1024

/** Inspections are synchronous, so they can share these. */
let buffers: { readonly index: Buffer; readonly block: Buffer } | undefined

/**
 * Checks the footer and the indexes of the table at `path`, and lets `inspect` check single blocks. It reads synchronously:
 * opening a log makes a few small reads in every table, and waiting for each would cost more than the read.
 *
 * @returns the first damage that was met
 * @throws what the file system throws
 */
export function inspectTable(
  path: string,
  bytes: number,
  inspect: (blocks: TableBlocks) => void,
): TableDamage | undefined {
  const file = openSync(path, 'r')
  const blocks = new TableBlocks(file, bytes)
  try {
    blocks.readIndex()
    inspect(blocks)
    return undefined
  } catch (error) {
    if (!isInstance(error, RangeError)) throw error
    const position = Math.min(blocks.position, bytes)
    return { position, detail: `the block at byte ${position}: ${error.message}` }
  } finally {
    closeSync(file)
  }
}

/** The data blocks of a table, numbered from 0. Its methods throw a RangeError for what LevelDB cannot parse safely. */
export class TableBlocks {
  count = 0
  /** Where the block begins that was read last. */
  position = 0
  readonly #file: number
  readonly #bytes: number
  readonly #buffers = (buffers ??= {
    index: Buffer.allocUnsafe(maxReusedIndexBytes),
    block: Buffer.allocUnsafe(maxWholeBytes + trailerBytes),
  })
  #index: Buffer = this.#buffers.index

  constructor(file: number, bytes: number) {
    this.#file = file
    this.#bytes = bytes
  }

  readIndex(): void {
    this.position = Math.max(0, this.#bytes - footerBytes)
    const footer = readFooter(this.#read(this.position, footerBytes))
    if (footer === undefined) throw new RangeError('the footer is damaged')
    // The filter that this block points to needs no check, because LevelDB checks its bounds.
    checked(this.#stored(footer.metaIndex))
    const stored = this.#stored(footer.index, this.#buffers.index)
    this.#index = uncompressed(stored)
    // Every entry of an index is a restart point.
    this.count = this.#index.readUInt32LE(this.#index.length - 4)
    if (!hasChecksum(stored)) this.#checkDamagedIndex()
  }

  /** No key of `block` is above this, and no key of a later block is below it. */
  upperBound(block: number): KeyText {
    if (block < 0) return ''
    const { key } = this.#entry(block)
    return keyText(key, key.byteLength - keyTagBytes)
  }

  /** The block in which LevelDB looks for `key`, or else the last one. */
  find(key: KeyText): number {
    let low = 0
    let high = this.count - 1
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.upperBound(middle) < key) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Checks that LevelDB can parse `block`. Damage inside a value passes: records have their own checksums, and the others stay readable. */
  check(block: number): void {
    const { handle } = this.#entry(block)
    if (handle.size > maxWholeBytes || !hasChecksum(this.#stored(handle))) this.keys(block)
  }

  /** Checks `block` likewise, and returns its keys. */
  keys(block: number): BlockKey[] {
    const { handle } = this.#entry(block)
    const keys = this.#parse(handle)
    if (keys[0]!.key < this.upperBound(block - 1) || keys.at(-1)!.key > this.upperBound(block))
      throw new RangeError('its keys contradict the index')
    return keys
  }

  /** An index that fails its checksum is still safe if it is well-formed, and its blocks follow each other. */
  #checkDamagedIndex(): void {
    if (keysOf(this.#index).length !== this.count) throw new RangeError('it lacks restart points')
    for (let block = 0, end = 0; block < this.count; block += 1) {
      const { offset, size } = this.#entry(block).handle
      if (offset !== end) throw new RangeError('its blocks do not follow each other')
      end += size + trailerBytes
    }
  }

  #parse(handle: BlockHandle): BlockKey[] {
    const { offset, size } = handle
    this.position = offset
    if (size > maxWholeBytes && this.#read(offset + size, 1)[0] === compression.none)
      return blockKeys(size, (at, length) => this.#read(offset + at, length))
    const stored = this.#stored(handle)
    return keysOf(uncompressed(stored[size] === compression.none ? stored : checked(stored)))
  }

  #entry(block: number): { readonly key: Uint8Array; readonly handle: BlockHandle } {
    const index = this.#index
    const reader = new ByteReader(
      index.subarray(index.readUInt32LE(index.length - 4 * (1 + this.count - block))),
    )
    reader.varint()
    const keyBytes = reader.varint()
    reader.varint()
    return { key: reader.take(keyBytes), handle: readHandle(reader) }
  }

  #stored({ offset, size }: BlockHandle, reused?: Buffer): Buffer {
    this.position = offset
    return this.#read(offset, size + trailerBytes, reused)
  }

  #read(offset: number, length: number, reused: Buffer = this.#buffers.block): Buffer {
    if (offset + length > this.#bytes) throw new RangeError('it reaches beyond the end of the file')
    const bytes = length <= reused.length ? reused.subarray(0, length) : Buffer.allocUnsafe(length)
    for (let filled = 0; filled < length;) {
      const bytesRead = readSync(this.#file, bytes, filled, length - filled, offset + filled)
      if (bytesRead === 0) throw new RangeError('the file ends early')
      filled += bytesRead
    }
    return bytes
  }
}

function keysOf(block: Buffer): BlockKey[] {
  return blockKeys(block.length, (at, length) => block.subarray(at, at + length))
}

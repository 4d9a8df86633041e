import { writeVarint } from '../schema/bytes/varint.ts'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { checksumBytes, seal } from './files.ts'

/** A key and its value, back to back in `bytes`. Its owner changes it for the next entry. */
export interface Entry {
  readonly bytes: Uint8Array
  readonly keyStart: number
  readonly valueStart: number
  readonly end: number
}

/** Entries in the order of their keys, which are distinct. */
export interface Entries extends Entry {
  /** Moves to the first or the next entry. @returns false after the last */
  next(): boolean
}

const headerBytes = checksumBytes + 4

/** Compares the key of `entry` with other bytes. */
export function compareKey(entry: Entry, other: Uint8Array, start: number, end: number): number {
  const { bytes, keyStart, valueStart } = entry
  const common = Math.min(valueStart - keyStart, end - start)
  for (let i = 0; i < common; i++) {
    const difference = bytes[keyStart + i]! - other[start + i]!
    if (difference !== 0) return difference
  }
  return valueStart - keyStart - (end - start)
}

/** Collects the entries of one page at a time. docs/formats/events.md describes the bytes. */
export class PageBuilder {
  readonly #entries = new ByteWriter(4_096)
  readonly #starts: number[] = []
  #lastKey = { start: 0, end: 0 }

  get length(): number {
    return this.#entries.length + 2 * this.#starts.length
  }

  get count(): number {
    return this.#starts.length
  }

  /** Compares the key of `entry` with the last one that was added, also to the previous page. */
  compareToLast(entry: Entry): number {
    return compareKey(entry, this.#entries.bytes, this.#lastKey.start, this.#lastKey.end)
  }

  add({ bytes, keyStart, valueStart, end }: Entry): void {
    const out = this.#entries
    this.#starts.push(out.length)
    writeVarint(out, valueStart - keyStart)
    out.reserve(end - keyStart)
    const target = out.bytes
    const shift = out.length - keyStart
    // For up to 24 bytes, a loop is faster than a call into the runtime.
    if (end - keyStart > 24) target.copy.call(bytes, target, out.length, keyStart, end)
    else for (let i = keyStart; i < end; i++) target[i + shift] = bytes[i]!
    this.#lastKey.start = out.length
    this.#lastKey.end = valueStart + shift
    out.length = end + shift
  }

  /** Adds an entry with the last key of `child`, and numbers as its value. */
  addParentOf(child: PageBuilder, numbers: readonly number[]): void {
    const out = new ByteWriter(64)
    out.raw(child.#entries.bytes.subarray(child.#lastKey.start, child.#lastKey.end))
    const valueStart = out.length
    for (const number of numbers) writeVarint(out, number)
    this.add({ bytes: out.bytes, keyStart: 0, valueStart, end: out.length })
  }

  /** Appends the page to `out`, and starts the next. @returns its length */
  finish(out: ByteWriter, seed: number): number {
    const starts = this.#starts
    const start = out.length
    const width = (starts.at(-1) ?? 0) > 0xffff ? 4 : 2
    out.reserve(headerBytes + width * starts.length)
    out.length = out.bytes.writeUInt32LE(2 * starts.length + Number(width === 4), start + checksumBytes)
    for (const at of starts) out.length = out.bytes.writeUIntLE(at, out.length, width)
    out.raw(this.#entries.written())
    seal(out.bytes, start, out.length, seed)
    this.#entries.length = starts.length = 0
    return out.length - start
  }
}

const emptyPage = Buffer.alloc(headerBytes)

/** A position in a page whose checksum is verified. */
export class PageCursor implements Entry {
  bytes: Buffer = emptyPage
  keyStart = 0
  valueStart = 0
  end = 0
  index = 0
  count = 0
  #width = 2

  open(page: Buffer): this {
    const header = page.readUInt32LE(checksumBytes)
    this.bytes = page
    this.count = header >>> 1
    this.#width = header & 1 ? 4 : 2
    return this
  }

  /** @returns false if the page has no such entry */
  moveTo(index: number): boolean {
    const { bytes, count } = this
    if (index < 0 || index >= count) return false
    let at = this.#startOf(index)
    let length = 0
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7)
      length |= ((byte = bytes[at++]!) & 0x7f) << shift
    this.index = index
    this.keyStart = at
    this.valueStart = at + length
    this.end = index + 1 < count ? this.#startOf(index + 1) : bytes.length
    return true
  }

  /** Moves to the first entry whose key is not below `key`. @returns false if there is none */
  seek(key: Uint8Array): boolean {
    return this.moveTo(search(this.bytes, this.count, this.#width, key))
  }

  #startOf(index: number): number {
    const { bytes } = this
    const at = headerBytes + this.#width * index
    const start = this.#width === 2 ? bytes[at]! | (bytes[at + 1]! << 8) : bytes.readUInt32LE(at)
    return headerBytes + this.#width * this.count + start
  }
}

/** The index of the first entry of `page` whose key is not below `key`. Most of a lookup is spent here, so it calls nothing. */
function search(page: Buffer, count: number, width: number, key: Uint8Array): number {
  const entries = headerBytes + width * count
  const keyBytes = key.length
  let low = 0
  // The keys between two bounds start with the bytes that both share with `key`.
  let lowShared = 0
  let highShared = 0
  for (let high = count; low < high;) {
    const middle = (low + high) >>> 1
    const slot = headerBytes + width * middle
    let at = entries + (width === 2 ? page[slot]! | (page[slot + 1]! << 8) : page.readUInt32LE(slot))
    let length = 0
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7)
      length |= ((byte = page[at++]!) & 0x7f) << shift
    const common = Math.min(length, keyBytes)
    let shared = Math.min(lowShared, highShared)
    while (shared < common && page[at + shared] === key[shared]) shared++
    if (shared < common ? page[at + shared]! < key[shared]! : common < keyBytes) {
      low = middle + 1
      lowShared = shared
    } else {
      high = middle
      highShared = shared
    }
  }
  return low
}

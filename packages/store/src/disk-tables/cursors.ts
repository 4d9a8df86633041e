import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { MergedEntries } from '../sorted-files/merge.ts'
import { compareKey, type Entries, type Entry } from '../sorted-files/page.ts'
import { FileCursor, type SortedFile } from '../sorted-files/sorted-file.ts'
import type { Span } from '../state-machine/image/key-order.ts'
import type { OrderedMap } from '../state-machine/image/ordered-map.ts'
import type { Bytes, KeyRange } from './keys.ts'

/** Changes that are on the heap. */
export type Layer = OrderedMap<Bytes>

/** The value of a deleted key. It hides the older layers and files. */
export const tombstone: Bytes = ''

/** The value of an index entry whose key says everything. That of a covering index is the row. */
export const present: Bytes = '\x01'

export function keyOfEntry({ bytes, keyStart, valueStart }: Entry): Bytes {
  return (bytes as Buffer).toString('latin1', keyStart, valueStart)
}

export function valueOfEntry({ bytes, valueStart, end }: Entry): Bytes {
  return (bytes as Buffer).toString('latin1', valueStart, end)
}

export function spanOf({ from, to, isReverse }: KeyRange): Span {
  return { start: (key) => (key as Bytes) >= from, end: (key) => (key as Bytes) >= to, reverse: isReverse }
}

/** Pairs of a key and a value as the entries of a sorted file. */
export class PairEntries implements Entries {
  bytes: Uint8Array
  readonly keyStart = 0
  valueStart = 0
  end = 0
  readonly #pairs: Iterator<readonly [unknown, Bytes], void>
  readonly #out = new ByteWriter(0)

  constructor(pairs: Iterator<readonly [unknown, Bytes], void>) {
    this.#pairs = pairs
    this.bytes = this.#out.bytes
  }

  next(): boolean {
    const pair = this.#pairs.next().value as readonly [Bytes, Bytes] | undefined
    if (pair === undefined) return false
    const [key, value] = pair
    this.valueStart = key.length
    this.end = key.length + value.length
    this.#out.reserve(this.end)
    const bytes = (this.bytes = this.#out.bytes)
    copyTo(bytes, 0, key)
    copyTo(bytes, key.length, value)
    return true
  }
}

/** Writes `source` at `at`. A call into the runtime takes as long as 32 bytes. */
export function copyTo(target: Buffer, at: number, source: Bytes): void {
  if (source.length > 32) target.write(source, at, 'latin1')
  else for (let i = 0; i < source.length; i++) target[at + i] = source.charCodeAt(i)
}

/** The entries of a file from a key on, or backwards from before it. */
class FileEntries extends FileCursor {
  #start: Uint8Array | undefined
  readonly #isReverse: boolean

  constructor(file: SortedFile, start: Uint8Array, isReverse: boolean) {
    super(file)
    this.#start = start
    this.#isReverse = isReverse
  }

  override next(): boolean {
    const start = this.#start
    if (start === undefined) return this.#isReverse ? this.previous() : super.next()
    this.#start = undefined
    return this.#isReverse ? this.seekBefore(start) : this.seek(start)
  }
}

/** The newest entry of each key in a range, tombstones included. Reads throw `DamagedError`. */
export class RangeEntries extends MergedEntries {
  readonly #limit: Uint8Array
  readonly #isReverse: boolean

  /** Both lists have the oldest first. */
  constructor(files: readonly SortedFile[], layers: readonly Layer[], range: KeyRange) {
    const { from, to, isReverse } = range
    const start = Buffer.from(isReverse ? to : from, 'latin1')
    const sources: Entries[] = files.map((file) => new FileEntries(file, start, isReverse))
    for (const layer of layers)
      if (layer.size > 0) sources.push(new PairEntries(layer.entries(spanOf(range))))
    super(sources, isReverse)
    this.#limit = Buffer.from(isReverse ? from : to, 'latin1')
    this.#isReverse = isReverse
  }

  /** It must not be called again after it has returned false. */
  override next(): boolean {
    return super.next() && compareKey(this, this.#limit, 0, this.#limit.length) >= 0 === this.#isReverse
  }
}

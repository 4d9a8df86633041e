import { crc32 } from 'node:zlib'
import { IndexDamagedError, type IndexStorage } from '../storage.ts'

const checksumBytes = 4
/** Roughly what an entry costs beside its key and value. */
const entryOverhead = 64

/**
 * Buffers the writes to an index, and verifies its reads. LevelDB can return damaged bytes, or those of another key, so each value
 * starts with a checksum of its key and itself.
 */
export class CheckedStorage {
  /** Bytes that were put and are not being written yet. */
  bufferedBytes = 0
  /** Counts the synchronous reads that went to the database. */
  reads = 0
  readonly #storage: IndexStorage
  #buffered = new Map<string, Uint8Array>()
  #writing = new Map<string, Uint8Array>()

  constructor(storage: IndexStorage) {
    this.#storage = storage
  }

  /** Copies `value`. Reads see it at once. */
  put(key: string, value: Uint8Array): void {
    const stored = Buffer.allocUnsafe(checksumBytes + value.length)
    stored.writeUInt32BE(crc32(value, crc32(key)))
    stored.set(value, checksumBytes)
    this.#buffered.set(key, stored)
    this.bufferedBytes += key.length + stored.length + entryOverhead
  }

  /** @throws IndexDamagedError */
  get(key: string): Uint8Array | undefined {
    const recent = this.#recent(key)
    if (recent !== undefined) return recent
    this.reads += 1
    const stored = this.#storage.get(key)
    return stored && verified(key, stored)
  }

  /** The value of a key that must exist. @throws IndexDamagedError */
  require(key: string): Uint8Array {
    return this.get(key) ?? missing(key)
  }

  /** The same for several keys, without blocking the event loop. @throws IndexDamagedError */
  async requireAll(keys: readonly string[]): Promise<Uint8Array[]> {
    const recent = keys.map((key) => this.#recent(key))
    const others = keys.filter((_, index) => recent[index] === undefined)
    const stored = others.length === 0 ? [] : await this.#storage.getMany(others)
    let next = 0
    return keys.map((key, index) => recent[index] ?? verified(key, stored[next++] ?? missing(key)))
  }

  /** The flushed keys that start with `prefix`, as far as the database can list them. */
  async keys(prefix: string): Promise<string[]> {
    return (await this.#storage.keys?.(prefix)) ?? []
  }

  /** Writes what was put, atomically. One call at a time. After a failure, this object must not be written again. */
  async flush(): Promise<void> {
    this.#writing = this.#buffered
    this.#buffered = new Map()
    this.bufferedBytes = 0
    await this.#storage.write(this.#writing)
    this.#writing = new Map()
  }

  #recent(key: string): Uint8Array | undefined {
    return (this.#buffered.get(key) ?? this.#writing.get(key))?.subarray(checksumBytes)
  }
}

function verified(key: string, stored: Uint8Array): Uint8Array {
  const value = stored.subarray(checksumBytes)
  const checksum = stored[0]! * 2 ** 24 + ((stored[1]! << 16) | (stored[2]! << 8) | stored[3]!)
  if (checksum === crc32(value, crc32(key))) return value
  throw new IndexDamagedError('a value fails its checksum')
}

function missing(key: string): never {
  throw new IndexDamagedError(`a value of kind '${key[0]}' is missing`)
}

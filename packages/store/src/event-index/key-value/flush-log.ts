import type { CheckedStorage } from './checked-storage.ts'
import { writeBufferBytes } from './level-storage.ts'
import { IndexDamagedError } from '../storage.ts'

/** The last flush of an index. */
interface LastFlush {
  readonly version: number
  readonly number: number
  /** The flushes up to this one were found at an opening. */
  readonly verified: number
  readonly progress: unknown
}

/** Version 2 has entries with tags, and a registry. An index of version 1 is continued. */
const version = 2
/** Two copies in distant key ranges: an older value takes the place of one that the database loses. */
const lastKeys = ['!last', '~last']
/** More than the write-ahead logs can hold, as the buffer counts bytes. */
const unverifiedBytes = 6 * writeBufferBytes

/**
 * Numbers the flushes of an index. LevelDB skips a damaged part of its write-ahead log without an error, and keeps the writes
 * after it. An opening therefore checks that each recent flush is there.
 */
export class FlushLog {
  /** The progress of the last flush before the opening. */
  readonly saved: unknown
  readonly #storage: CheckedStorage
  readonly #verified: number
  #number: number

  /** @throws IndexDamagedError */
  constructor(storage: CheckedStorage) {
    const [text, copy] = lastKeys.map((key) => Buffer.from(storage.get(key) ?? []).toString())
    if (text !== copy) throw new IndexDamagedError('the two records of its last flush differ')
    const last = text
      ? (JSON.parse(text) as LastFlush)
      : { version, number: 0, verified: 0, progress: undefined }
    if (last.version > version) throw new IndexDamagedError(`it has version ${last.version}`)
    for (let number = last.number, bytes = 0; number > last.verified && bytes < unverifiedBytes; number--)
      bytes += Number(Buffer.from(storage.require(`f${number}`)).toString())
    this.saved = last.progress
    this.#storage = storage
    this.#number = this.#verified = last.number
  }

  flush(progress: unknown): Promise<void> {
    const last: LastFlush = { version, number: ++this.#number, verified: this.#verified, progress }
    const text = Buffer.from(JSON.stringify(last))
    for (const key of lastKeys) this.#storage.put(key, text)
    this.#storage.put(`f${last.number}`, Buffer.from(String(this.#storage.bufferedBytes)))
    return this.#storage.flush()
  }
}

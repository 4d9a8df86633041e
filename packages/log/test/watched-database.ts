import type { LogDatabase } from '../src/database.ts'
import { FaultyDatabase } from './faulty-database.ts'

/** A database in memory that counts the values that are read, and can hold a read back. Like LevelDB, it returns copies. */
export class WatchedDatabase extends FaultyDatabase {
  reads = 0
  readBytes = 0
  #onRead: ((release: () => void) => void) | undefined

  /** Resolves when the next read is about to begin, with the function that lets it. */
  holdNextRead(): Promise<() => void> {
    return new Promise((resolve) => {
      this.#onRead = resolve
    })
  }

  override async get(...args: Parameters<LogDatabase['get']>): ReturnType<LogDatabase['get']> {
    const onRead = this.#onRead
    this.#onRead = undefined
    if (onRead !== undefined) await new Promise<void>(onRead)
    const value = await super.get(...args)
    this.reads += 1
    this.readBytes += value?.byteLength ?? 0
    return value && new Uint8Array(value)
  }
}

import { readdir } from 'node:fs/promises'
import { systemClock } from '@quorate/base'
import { within } from '@quorate/base/internal'
import { writeSynced } from '../database.ts'
import type { LogDatabase, Operation } from '../database.ts'
import { LogError } from '../errors.ts'
import { beyondAll } from '../format/keys.ts'
import type { Level } from './level.ts'
import { SharedBatches } from './shared-batches.ts'

/** LevelDB drops a request to flush if it groups that request with a concurrent write of the application. */
const maxFlushAttempts = 64

/** Milliseconds that a write waits for the concurrent ones while none ends. A caller's wrapper may hold one back, or make it wait for this write. */
const maxWaitMs = 250

const roots = new WeakMap<object, RootDatabase>()

/** The database that stores the keys of `database`, which may be a sublevel. */
export function rootOf(database: Level): RootDatabase {
  if (prefixOf(database) !== '') return rootOf(database.parent!)
  // Each abstract-level database has its own `hooks`, which a proxy passes on.
  const identity = database.hooks ?? database
  if (!roots.has(identity)) roots.set(identity, new RootDatabase(database))
  return roots.get(identity)!
}

/** What precedes the keys of `database` in its root. */
export function prefixOf({ parent, prefix }: Level): string {
  return typeof prefix === 'string' && typeof parent?.batch === 'function' ? prefix : ''
}

/**
 * The writes of all logs in a caller's database and its sublevels.
 *
 * A failed write can tear LevelDB's write-ahead log. LevelDB keeps appending to that file and acknowledging, and drops those
 * records at its next opening. So after a failure no write starts or resolves until LevelDB has flushed its memtable to a
 * table, which replaces the file.
 */
export class RootDatabase {
  /** How often the database has closed. No write outlasts that. */
  closings = 0
  readonly #level: Level
  readonly #batches: SharedBatches
  #inFlight = 0
  /** Resolves when every write that has started has ended, and its failure is counted. */
  #ended: Promise<void> = Promise.resolve()
  #successes = 0
  #failures = 0
  /** The number of failures whose write-ahead logs are gone. */
  #repaired = 0
  #flushing: Promise<void> | undefined
  /** Reads return a write that may be only in a torn file. */
  #showsUndurable = false

  constructor(level: Level) {
    this.#level = level
    this.#batches = new SharedBatches(level, (database, operations) => this.#write(database, operations))
    level.on?.('closed', () => {
      this.closings += 1
      // The next opening of LevelDB begins a new write-ahead log.
      this.#repaired = this.#failures
      this.#ended = Promise.resolve()
    })
  }

  /** Applies `operations` atomically to `database`, the root or a sublevel, and resolves when they are durable. */
  write(database: LogDatabase, operations: Operation[]): Promise<void> {
    if (this.#level.compactRange === undefined) return writeSynced(database, operations)
    return this.#batches.write(database, operations)
  }

  /** Makes everything durable that an opening can read, because its caller takes that for stored. @throws LOG_IO */
  async settle(): Promise<void> {
    if (this.#showsUndurable) await this.#repair()
  }

  async #write(database: LogDatabase, operations: Operation[]): Promise<void> {
    if (this.#repaired < this.#failures) await this.#repair()
    const writing = writeSynced(database, operations)
    const ended = writing.then(this.#succeeded, this.#failed)
    this.#ended = this.#inFlight === 0 ? ended : this.#ended.then(() => ended)
    this.#inFlight += 1
    await writing
    // The threads report in any order, so a write that is still in flight may have failed before this one.
    if (this.#inFlight > 0) await this.#awaitOthers()
    if (this.#repaired === this.#failures) return
    this.#showsUndurable = true
    await this.#repair()
  }

  async #awaitOthers(): Promise<void> {
    const ended = this.#ended
    for (let seen = -1; seen < this.#successes;) {
      seen = this.#successes
      if ((await within(systemClock, maxWaitMs, ended, true)) !== true) return
    }
    // Taking a stalled write for failed is safe, and costs a flush.
    this.#failures += 1
  }

  readonly #succeeded = (): void => {
    this.#successes += 1
    this.#inFlight -= 1
  }

  readonly #failed = (): void => {
    this.#inFlight -= 1
    this.#failures += 1
  }

  async #repair(): Promise<void> {
    try {
      while (this.#repaired < this.#failures)
        await (this.#flushing ??= this.#flush().finally(() => (this.#flushing = undefined)))
      this.#showsUndurable = false
    } catch (cause) {
      const message =
        'the database has not recovered from a failed write: check the disk, then close and reopen the database'
      throw new LogError('LOG_IO', message, {}, { cause })
    }
  }

  async #flush(): Promise<void> {
    const failures = this.#failures
    const suspects = await this.#writeAheadLogs()
    for (let attempt = 0; attempt < maxFlushAttempts; attempt += 1) {
      await this.#level.compactRange!(beyondAll, beyondAll, { keyEncoding: 'view' })
      // A compaction reports no errors. LevelDB deletes a write-ahead log once its contents are durable in a table.
      if ((await this.#writeAheadLogs()).some((file) => suspects.includes(file))) continue
      this.#repaired = Math.max(this.#repaired, failures)
      return
    }
    throw new Error(`LevelDB did not replace its write-ahead log ${suspects.join(', ')}`)
  }

  async #writeAheadLogs(): Promise<string[]> {
    const { location } = this.#level
    if (typeof location !== 'string') return []
    return (await readdir(location)).filter((file) => /^\d+\.log$/.test(file))
  }
}

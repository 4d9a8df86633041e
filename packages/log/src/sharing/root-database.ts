import { errorCode, systemClock } from '@quorate/base'
import { within } from '@quorate/base/internal'
import { writeSynced } from '../database.ts'
import type { LogDatabase, Operation } from '../database.ts'
import { LogError } from '../errors.ts'
import { isUnobserved } from './level.ts'
import type { Level } from './level.ts'
import { replaceWriteAheadLog } from './replace-write-ahead-log.ts'
import { SharedBatches } from './shared-batches.ts'

/** Milliseconds that a write waits for the concurrent ones while none ends, if the caller's code may hold one back or make it wait for this write. */
const maxWaitMs = 250

const roots = new WeakMap<object, RootDatabase>()

/** The database that stores the keys of `database`, which may be a sublevel. */
export function rootOf(database: Level): RootDatabase {
  if (prefixOf(database) !== '') return rootOf(database.parent!)
  // Each abstract-level database has its own `hooks`, which a proxy passes on.
  const identity = database.hooks ?? database
  return roots.getOrInsertComputed(identity, () => new RootDatabase(database))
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
  /** The writes in flight that pass through the caller's code. LevelDB ends every other one, however late. */
  #observed = 0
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
    const { closings } = this
    const repaired = this.#repaired
    const isObserved = !isUnobserved(database, this.#level)
    const writing = writeSynced(database, operations)
    const ended = writing.then(this.#succeeded, this.#failed)
    this.#ended = this.#inFlight === 0 ? ended : this.#ended.then(() => ended)
    this.#inFlight += 1
    if (isObserved) this.#observed += 1
    try {
      await writing
    } finally {
      if (isObserved) this.#observed -= 1
    }
    // The threads report in any order, so a write that is still in flight may have failed before this one.
    if (this.#inFlight > 0) await this.#awaitOthers()
    if (this.#failures === repaired) return
    this.#showsUndurable = true
    await this.#repair()
    // An opening also deletes the torn file, but drops its records.
    if (this.closings !== closings)
      throw new LogError('LOG_IO', 'the database was closed before it had recovered from a failed write')
  }

  /** Waits until the writes in flight have ended, or until a new failure is counted, whose flush makes the caller's write durable. */
  async #awaitOthers(): Promise<void> {
    const ended = this.#ended
    const failures = this.#failures
    while (this.#failures === failures) {
      if (this.#observed === 0) return ended
      const successes = this.#successes
      if ((await within(systemClock, maxWaitMs, ended, true)) !== true) return
      // Taking a stalled write for failed is safe, and costs a flush.
      if (this.#successes === successes && this.#failures === failures) this.#failures += 1
    }
  }

  readonly #succeeded = (): void => {
    this.#successes += 1
    this.#inFlight -= 1
  }

  readonly #failed = (error: unknown): void => {
    this.#inFlight -= 1
    // A hook rejects a batch before LevelDB gets it.
    if (errorCode(error) !== 'LEVEL_HOOK_ERROR') this.#failures += 1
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
    await replaceWriteAheadLog(this.#level)
    this.#repaired = Math.max(this.#repaired, failures)
  }
}

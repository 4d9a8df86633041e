import { errorCode, systemClock } from '@quorate/base'
import { within } from '@quorate/base/internal'
import { ownDatabases, writeSynced } from '../database.ts'
import type { LogDatabase, Operation } from '../database.ts'
import { LogError } from '../errors.ts'
import { isUnobserved } from './level.ts'
import type { Level } from './level.ts'
import { replaceWriteAheadLog } from './replace-write-ahead-log.ts'
import { SharedBatches } from './shared-batches.ts'
import { watchWrites } from './watch-writes.ts'
import { WritesInFlight } from './writes-in-flight.ts'

/** Milliseconds that a write waits for the concurrent ones while none of them ends, if one is the caller's or passes through its code. Such a write may be long, or wait for this one. */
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
 * A failed write, of a log or of the caller, can tear LevelDB's write-ahead log. LevelDB keeps appending to that file and
 * acknowledging, and drops those records at its next opening. So after a failure no write of a log starts or resolves until
 * LevelDB has flushed its memtable to a table, which replaces the file.
 */
export class RootDatabase {
  /** How often the database has closed. No write outlasts that. */
  closings = 0
  readonly #level: Level
  readonly #batches: SharedBatches
  readonly #inFlight = new WritesInFlight()
  /** The writes in flight that are the caller's, or pass through its code. LevelDB soon ends every other one, unless the disk is slow. */
  #observed = 0
  /** A log's write is on its way to LevelDB, and none of the caller's code runs meanwhile. */
  #isStartingUnobserved = false
  #failures = 0
  /** The number of failures whose write-ahead logs are gone. */
  #repaired = 0
  #flushing: Promise<void> | undefined
  /** Until this many failures are repaired, reads may return a write that is only in a torn file. */
  #undurableUntil = 0

  constructor(level: Level) {
    this.#level = level
    this.#batches = new SharedBatches(level, (database, operations) => this.#write(database, operations))
    level.on?.('closed', () => {
      this.closings += 1
      // The next opening of LevelDB begins a new write-ahead log.
      this.#repaired = this.#failures
      this.#inFlight.forget()
    })
    if (level.compactRange === undefined || typeof level.location !== 'string' || ownDatabases.has(level))
      return
    // A write of the caller may have failed already, and nothing shows whether one has.
    this.#failures = this.#undurableUntil = 1
    watchWrites(level, (writing) => {
      if (!this.#isStartingUnobserved) this.#track(writing, true)
    })
  }

  /** Applies `operations` atomically to `database`, the root or a sublevel, and resolves when they are durable. */
  write(database: LogDatabase, operations: Operation[]): Promise<void> {
    if (this.#level.compactRange === undefined) return writeSynced(database, operations)
    return this.#batches.write(database, operations)
  }

  /** Makes everything durable that an opening can read, because its caller takes that for stored. @throws LOG_IO */
  async settle(): Promise<void> {
    await this.#repair(this.#undurableUntil)
  }

  async #write(database: LogDatabase, operations: Operation[]): Promise<void> {
    if (this.#repaired < this.#failures) await this.#repair(this.#failures)
    const { closings } = this
    const repaired = this.#repaired
    await this.#start(database, operations)
    // The threads report in any order, so a write that is still in flight may have failed before this one.
    if (this.#inFlight.size > 0) await this.#awaitOthers()
    if (this.#failures === repaired) return
    this.#undurableUntil = this.#failures
    await this.#repair(this.#failures)
    // An opening also deletes the torn file, but drops its records.
    if (this.closings !== closings)
      throw new LogError('LOG_IO', 'the database was closed before it had recovered from a failed write')
  }

  #start(database: LogDatabase, operations: Operation[]): Promise<void> {
    const isObserved = !isUnobserved(database, this.#level)
    // A hook can start a write of its own here, which must not be taken for this one.
    this.#isStartingUnobserved = !isObserved
    try {
      const writing = writeSynced(database, operations)
      this.#track(writing, isObserved)
      return writing
    } finally {
      this.#isStartingUnobserved = false
    }
  }

  #track(writing: Promise<unknown>, isObserved: boolean): void {
    const write = this.#inFlight.start()
    if (isObserved) this.#observed += 1
    const end = (): void => {
      if (isObserved) this.#observed -= 1
      this.#inFlight.end(write)
    }
    writing.then(end, (error: unknown) => {
      // A hook rejects a batch before LevelDB gets it.
      if (errorCode(error) !== 'LEVEL_HOOK_ERROR') this.#failures += 1
      end()
    })
  }

  /** Waits until the writes in flight have ended, or until a new failure is counted, whose flush makes the caller's write durable. */
  async #awaitOthers(): Promise<void> {
    using others = this.#inFlight.overlap()
    const failures = this.#failures
    while (this.#failures === failures) {
      if (this.#observed === 0) return await others.ended
      // Later writes are no progress: a steady writer would prolong the wait forever.
      const { left } = others
      if ((await within(systemClock, maxWaitMs, others.ended, true)) !== true) return
      // Taking a stalled write for failed is safe, and costs a flush.
      if (others.left === left && this.#failures === failures) this.#failures += 1
    }
  }

  /** Repairs the first `failures` failures. It ignores later ones, so that a caller whose writes keep failing starves no log. */
  async #repair(failures: number): Promise<void> {
    try {
      while (this.#repaired < failures)
        await (this.#flushing ??= this.#flush().finally(() => (this.#flushing = undefined)))
    } catch (cause) {
      const message =
        'the database cannot replace its write-ahead log, which a failed write may have torn: check the disk, then close and reopen the database'
      throw new LogError('LOG_IO', message, {}, { cause })
    }
  }

  async #flush(): Promise<void> {
    const failures = this.#failures
    await replaceWriteAheadLog(this.#level)
    this.#repaired = Math.max(this.#repaired, failures)
  }
}

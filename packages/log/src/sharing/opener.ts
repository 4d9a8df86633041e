import type { LogDatabase, Operation } from '../database.ts'
import type { Scope } from '../format/keys.ts'
import { outdatedError } from '../refusals.ts'
import { reloadVolume } from '../volume/reload-volume.ts'
import type { Volume } from '../volume/volume.ts'
import { prefixOf, rootOf } from './root-database.ts'
import type { RootDatabase } from './root-database.ts'

/** What the openers of one volume share. */
interface Shared {
  openers: number
  /** Writes that have ended. Failed ones count, because they may be stored. */
  writes: number
  /** The value of `writes` after the last write for a caller. */
  lastForCaller: number
  isLocked: boolean
  /** The root's `closings` when the lock was last taken. */
  lockedAt: number
  readonly waiting: (() => void)[]
}

const volumesOfRoots = new WeakMap<RootDatabase, Map<string, Shared>>()

/**
 * One opening of a volume in a caller's database, where no file lock keeps out a second one.
 *
 * Each opener plans its writes from its own {@link Volume}, so it may write only while it holds the lock and has seen every write.
 * An opener that has missed only housekeeping is _stale_, and loads the volume again. One that has missed a write for a caller is
 * _outdated_, and never writes again.
 */
export class Opener {
  readonly #root: RootDatabase
  readonly #shared: Shared
  readonly #forget: () => void
  #seen: number
  #hasWritten = false

  /** Create it before the volume is read. */
  constructor(database: LogDatabase, scope: Scope) {
    const root = (this.#root = rootOf(database))
    const volumes = volumesOfRoots.getOrInsertComputed(root, () => new Map())
    const key = JSON.stringify([prefixOf(database), scope?.toWellFormed()])
    const known = volumes.get(key)
    // The holder's write has outlasted the database, as in a test that imitates a crash. All earlier openers are then outdated.
    if (known?.isLocked === true && known.lockedAt < root.closings) {
      known.lastForCaller = Infinity
      volumes.delete(key)
    }
    this.#shared = volumes.get(key) ?? {
      openers: 0,
      writes: 0,
      lastForCaller: 0,
      isLocked: false,
      lockedAt: 0,
      waiting: [],
    }
    volumes.set(key, this.#shared)
    this.#forget = () => volumes.get(key) === this.#shared && volumes.delete(key)
    this.#shared.openers += 1
    this.#seen = this.#shared.writes
  }

  /** It has seen every write. */
  get isCurrent(): boolean {
    return this.#seen === this.#shared.writes && !this.isOutdated
  }

  get isOutdated(): boolean {
    return this.#seen < this.#shared.lastForCaller
  }

  get hasWritten(): boolean {
    return this.#hasWritten
  }

  /** Another opener waits for the lock. */
  get isContended(): boolean {
    return this.#shared.waiting.length > 0
  }

  /** Takes the lock if it is free and this opener is current. */
  tryLock(): boolean {
    if (this.#shared.isLocked || !this.isCurrent) return false
    this.#take()
    return true
  }

  /**
   * Waits for the lock, and reloads `volume` if it is stale.
   *
   * @returns false, without the lock, if this opener is outdated
   * @throws LOG_CORRUPT, LOG_IO
   */
  async lock(volume: Volume): Promise<boolean> {
    await this.#acquire()
    try {
      if (this.isOutdated) return false
      if (!this.isCurrent) await reloadVolume(volume)
      this.#seen = this.#shared.writes
      return true
    } finally {
      if (!this.isCurrent) this.unlock()
    }
  }

  /**
   * Call it when a chunk is missing, because another opener may have moved or dropped it. The logs then get new revisions.
   *
   * @throws LOG_FAILED (this opener is outdated), LOG_CORRUPT, LOG_IO
   */
  async catchUp(volume: Volume): Promise<void> {
    if (this.isCurrent) return
    if (!(await this.lock(volume))) throw outdatedError()
    this.unlock()
  }

  unlock(): void {
    const next = this.#shared.waiting.shift()
    if (next === undefined) this.#shared.isLocked = false
    else next()
  }

  /** Runs `work` under the lock. It must not rely on anything that was read before. */
  async exclusive<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.#acquire()
    this.#seen = this.#shared.writes
    try {
      return await work()
    } finally {
      this.unlock()
    }
  }

  /** Counts a write that has ended under the lock. */
  wrote(isForCaller: boolean): void {
    this.#hasWritten = true
    this.#seen = this.#shared.writes += 1
    if (isForCaller) this.#shared.lastForCaller = Math.max(this.#shared.lastForCaller, this.#seen)
  }

  /** Call it once. */
  close(): void {
    if ((this.#shared.openers -= 1) === 0) this.#forget()
  }

  async #acquire(): Promise<void> {
    const shared = this.#shared
    if (shared.isLocked) await new Promise<void>((resolve) => void shared.waiting.push(resolve))
    this.#take()
  }

  #take(): void {
    this.#shared.isLocked = true
    this.#shared.lockedAt = this.#root.closings
  }
}

/** Creates or deletes a volume with the operations that `plan` returns. If there are any, they outdate its openers. */
export async function replaceVolume(
  database: LogDatabase,
  scope: Scope,
  plan: () => Promise<Operation[]>,
): Promise<void> {
  const opener = new Opener(database, scope)
  try {
    await opener.exclusive(async () => {
      const operations = await plan()
      if (operations.length === 0) return
      await rootOf(database)
        .write(database, operations)
        .finally(() => opener.wrote(true))
    })
  } finally {
    opener.close()
  }
}

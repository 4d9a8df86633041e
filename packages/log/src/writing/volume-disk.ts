import { assertInvariant } from '@quorate/base/internal'
import { readValue, writeSynced } from '../database.ts'
import type { Operation } from '../database.ts'
import { beyondAll } from '../format/keys.ts'
import type { KeyBounds } from '../format/keys.ts'
import type { Opener } from '../sharing/opener.ts'
import { rootOf } from '../sharing/root-database.ts'
import type { RootDatabase } from '../sharing/root-database.ts'
import type { Volume } from '../volume/volume.ts'

/** How a volume shares its database. */
interface DiskOptions {
  /** The database is the log's own LevelDB, whose memtables hold one segment each. */
  readonly ownsMemtable: boolean
  readonly opener?: Opener | undefined
}

/**
 * The writes of a volume. Its methods must be called one at a time. After one failed write it performs no more, because
 * LevelDB may acknowledge writes after a failure and then lose them.
 */
export class VolumeDisk {
  readonly #volume: Volume
  readonly #ownsMemtable: boolean
  readonly #root: RootDatabase | undefined
  readonly #opener: Opener | undefined
  #isWriting = false
  #flushing: Promise<void> | undefined
  #failure: { readonly cause: unknown } | undefined

  constructor(volume: Volume, { ownsMemtable, opener }: DiskOptions) {
    this.#volume = volume
    this.#ownsMemtable = ownsMemtable
    this.#root = ownsMemtable ? undefined : rootOf(volume.database)
    this.#opener = opener
  }

  get failure(): { readonly cause: unknown } | undefined {
    return this.#failure
  }

  /** @param isForCaller The write is not housekeeping, so it outdates the other openers. */
  async write(operations: Operation[], isForCaller: boolean = false): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure.cause
    // LevelDB does not order concurrent writes, so a crash could keep the later one and lose the earlier.
    assertInvariant(!this.#isWriting, 'a write begins only when the previous one is durable')
    this.#isWriting = true
    try {
      const { database } = this.#volume
      await (this.#root?.write(database, operations) ?? writeSynced(database, operations))
    } catch (cause) {
      this.#failure = { cause }
      throw cause
    } finally {
      this.#isWriting = false
      this.#opener?.wrote(isForCaller)
    }
  }

  /** Writes the summary of the active segment, and gives the next segment a memtable of its own. */
  async seal(): Promise<void> {
    await this.write([this.#volume.putSummary()])
    await this.switchMemtable()
  }

  /** Has LevelDB write its memtable to a table in the background. Later writes go to a new memtable. */
  async switchMemtable(): Promise<void> {
    if (!this.#ownsMemtable) return
    await this.#flushing
    this.#flushing = (await this.startCompaction({ gte: beyondAll, lt: beyondAll })).done.catch(
      (cause: unknown) => {
        this.#failure ??= { cause }
      },
    )
  }

  /** Starts a compaction of `range`, whose first step is a switch of the memtable. */
  async startCompaction({ gte, lt }: KeyBounds): Promise<{ readonly done: Promise<void> }> {
    const { database } = this.#volume
    const done = database.compactRange?.(gte, lt, { keyEncoding: 'view' }) ?? Promise.resolve()
    // The caller awaits it later.
    done.catch(() => {})
    // The thread pool starts its tasks in order, so after this round trip the switch is ahead of the next write. If the
    // write still wins, two tables overlap and LevelDB merges them: slower, but correct.
    if (this.#ownsMemtable) await readValue(database, beyondAll)
    return { done }
  }

  /** Waits for the last switch of the memtable to finish. */
  async flushed(): Promise<void> {
    await this.#flushing
  }
}

import { limitRepeats, within } from '@quorate/base/internal'
import { leavingDisk } from '../../disk-tables/stored-layout.ts'
import { defaultTableCacheBytes, TableDirectory } from '../../disk-tables/table-directory.ts'
import { StoreError } from '../../errors.ts'
import { definitionChanged } from '../../state-machine/migrations/recorded-schema.ts'
import { lastShare } from '../disk-guard.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import type { PartOptions } from '../node-options.ts'
import type { Replica } from '../replica/replica.ts'
import { FileCollector } from './file-collector.ts'
import { storeOwner, StoreTables } from './store-tables.ts'
import { Retry, type RetryPolicy } from '../../problems/retry.ts'

/** Dependencies of {@link NodeTables}. */
export interface NodeTablesOptions extends Pick<
  PartOptions,
  | 'engine'
  | 'ordering'
  | 'limits'
  | 'tablePlace'
  | 'tableCacheBytes'
  | 'minFreeBytes'
  | 'clock'
  | 'random'
  | 'logger'
  | 'problems'
> {
  readonly replica: Replica
  readonly meter: StoreMeter | undefined
  /** Resolves when the files of the projections have nothing that was erased. */
  readonly purgeProjections: () => Promise<void>
  /** Releases the earlier states that the node keeps, and so the files that they hold. */
  readonly releaseStates: () => void
  /** The free bytes on the disk that has the log; undefined while that is unknown. */
  readonly freeBytes: () => number | undefined
  /** Stops the node. */
  readonly onFailure: (error: StoreError) => void
}

const policy: RetryPolicy = {
  code: 'STORE_PURGE_INCOMPLETE',
  details: { task: 'tables' },
  what: "cannot purge the files of this node's tables",
  backoff: { minMs: 100, maxMs: 30_000 },
  afterMs: 0,
}
const pollMs = 500

/** The directory of a node's disk tables: those of the store, and those of its projections. */
export class NodeTables {
  /** Absent on a node that was given no place for it. */
  readonly directory: TableDirectory | undefined
  /** Absent if the store itself has no disk tables. */
  readonly store: StoreTables | undefined
  readonly #options: NodeTablesOptions
  readonly #collector: FileCollector | undefined
  readonly #closed = new AbortController()
  /** The number of purges that this process has applied to the files. */
  #purged = 0
  #purging: Promise<void> | undefined
  /** Of the last attempt to purge, until the next begins. */
  #failure: { readonly count: number; readonly error: Error } | undefined

  constructor(options: NodeTablesOptions) {
    const {
      tablePlace: place,
      tableCacheBytes: cacheBytes = defaultTableCacheBytes,
      minFreeBytes = 0,
    } = options
    const { engine, clock, random, meter, problems } = options
    const logger = limitRepeats(options.logger, clock)
    const { heap } = options.limits
    const isDiskShort = (): boolean =>
      (options.freeBytes() ?? Infinity) < 2 * minFreeBytes || this.directory?.writeFailure !== undefined
    this.#collector = heap && new FileCollector({ ...options, heap, isDiskShort })
    const onHeld = (bytes: number): void => {
      meter?.set('store_table_held_bytes', bytes)
      this.#collector?.held(bytes)
    }
    const reservedBytes = lastShare * minFreeBytes
    const directory =
      place &&
      new TableDirectory({ place, cacheBytes, reservedBytes, clock, random, logger, problems, onHeld })
    this.#options = options
    this.directory = directory
    this.store =
      directory && engine.diskTables.length > 0 ? new StoreTables({ ...options, directory }) : undefined
  }

  /**
   * Refuses a definition that would move more rows from the files to the heap than it can hold, typically a rollback. Call it before
   * anything is loaded or deleted.
   *
   * @throws STORE_DEFINITION_CHANGED
   */
  async assertFitsHeap(maxImageBytes: number): Promise<void> {
    const header = await this.directory?.header(storeOwner)
    const leaving = header === undefined ? [] : leavingDisk(this.#options.engine, header)
    const bytes = leaving.reduce((sum, { heapBytes }) => sum + heapBytes, 0)
    if (bytes <= maxImageBytes) return
    const names = leaving.map(({ name }) => name).join(', ')
    throw definitionChanged([
      `the rows of ${names} are on disk, and would take about ${bytes} bytes of heap, but maxImageBytes is ${maxImageBytes}; ` +
        "declare each such table with `storage: 'disk'`, delete its rows first, or start with a larger heap",
    ])
  }

  /** The backend has delivered what it had. */
  async opened(): Promise<void> {
    const { directory, store } = this
    const { engine, logger } = this.#options
    if (store !== undefined) return store.open().then(() => store.opened())
    if (engine.diskTables.length > 0)
      logger.warn(
        { code: 'STORE_DEFINITION_INVALID' },
        "this node has no directory, so `storage: 'disk'` has no effect",
      )
    // The tables have moved to the heap, and no purge would reach their files.
    else if ((await directory?.owners())?.includes(storeOwner)) await directory?.remove(storeOwner)
  }

  /** The replica has changed. On a shared log no leader waits for this process, so it purges its files by itself. */
  changed(): void {
    if (this.#purged < this.#dueCount)
      this.#purging ??= this.#purge().finally(() => (this.#purging = undefined))
  }

  /** Resolves when the files have nothing of the purges that the replica has seen. @throws STORE_PURGE_INCOMPLETE; and once the node has closed */
  async purged(): Promise<void> {
    const count = this.#dueCount
    while (this.#purged < count) {
      this.#closed.signal.throwIfAborted()
      this.changed()
      await within(this.#options.clock, pollMs, this.#purging)
      const cause =
        this.directory?.writeFailure ??
        (this.#failure && this.#failure.count >= count ? this.#failure.error : undefined)
      if (cause === undefined || this.#purged >= count) continue
      const message = `this node cannot purge its tables, and keeps trying: ${cause.message}`
      throw new StoreError('STORE_PURGE_INCOMPLETE', message, { members: [] }, { cause })
    }
  }

  async close(): Promise<void> {
    this.#closed.abort()
    this.#collector?.close()
    try {
      await this.store?.close()
    } finally {
      await this.directory?.close()
    }
  }

  get #dueCount(): number {
    return this.#options.replica.purge?.ready?.count ?? 0
  }

  async #purge(): Promise<void> {
    const { purgeProjections } = this.#options
    const { signal } = this.#closed
    // It starts inside `apply`.
    await Promise.resolve()
    using retry = new Retry(this.#options, policy)
    while (this.#purged < this.#dueCount && !signal.aborted) {
      const count = this.#dueCount
      this.#failure = undefined
      try {
        await this.store?.purge(count)
        if (this.store !== undefined) this.#options.releaseStates()
        await purgeProjections()
        await this.directory?.settled()
        this.#purged = count
      } catch (err) {
        if (signal.aborted) return
        this.#failure = { count, error: err as Error }
        await retry.wait(err, signal)
      }
    }
  }
}

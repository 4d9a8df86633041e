import { type Cancel, type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import { defer } from '@quorate/base/internal'
import type { DiskState } from '../../disk-tables/disk-state.ts'
import type { Stored, TableDirectory } from '../../disk-tables/table-directory.ts'
import { type Checkpoint, reclaimAfterMs } from '../../disk-tables/table-stack.ts'
import type { StoreError } from '../../errors.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { closed, unlessDamaged } from '../../client/calls/node-errors.ts'
import type { Replica } from '../replica/replica.ts'
import { encodeHead } from '../replica/snapshot.ts'

/** Dependencies of {@link StoreTables}. */
export interface StoreTablesOptions {
  readonly engine: Machine
  readonly ordering: Pick<Ordering, 'resumePoint'>
  readonly directory: TableDirectory
  readonly replica: Replica
  readonly clock: Clock
  readonly logger: Logger
  /** Stops the node. */
  readonly onFailure: (error: StoreError) => void
}

interface Header {
  /** See `Ordering.resumePoint`. */
  readonly point: string
  /** The files have nothing that was deleted before this many purges. */
  readonly purged: number
}

/** The owner of the store's own files. */
export const storeOwner = 'store'

/** After these, the checkpoint may be the cause. */
const distrusted: ReadonlySet<string | undefined> = new Set([
  'STORE_HISTORY_REPLACED',
  'STORE_STATE_DIVERGED',
  'STORE_TABLE_DAMAGED',
])

/** Takes the checkpoints of a replica that has disk tables, and resumes it from the last one. */
export class StoreTables {
  readonly #options: StoreTablesOptions
  /** The last checkpoint, until the backend has decided on it. */
  #stored: Stored<Header> | undefined
  /** The point of the last commit. */
  #point: string | undefined
  #opening: Promise<void> | undefined
  /** Pending while the checkpoint of a loaded snapshot is being written. */
  #savingLoaded: Promise<void> | undefined
  #cancelReclaim: Cancel | undefined
  #purged = 0
  #isOffered = false
  /** The backend's position is ahead of the replica: during `apply`, and after one has thrown. */
  #isBehind = false
  #isOpening = true
  #isDistrusted = false
  #isClosed = false

  constructor(options: StoreTablesOptions) {
    this.#options = options
  }

  /** Why writes are refused, if they are. */
  get writeFailure(): StoreError | undefined {
    return this.#options.replica.disk?.stack.writeFailure
  }

  /** Required before the replica applies or loads anything. Idempotent. */
  open(): Promise<void> {
    return (this.#opening ??= this.#open())
  }

  /** The backend has delivered what it had. */
  opened(): void {
    this.#isOpening = false
    this.#discardStored()
    // Otherwise a crash would repeat the rebuild.
    if (this.#point === undefined) void this.checkpoint()
  }

  /** See `Follower.resume`. */
  async resume(isUsable: (point: string) => Promise<boolean>): Promise<string | undefined> {
    await this.open()
    const stored = this.#stored
    if (stored === undefined || !(await isUsable(stored.header.point))) {
      this.#discardStored()
      return undefined
    }
    const { disk, header } = stored
    try {
      await this.#options.replica.resume(disk, header.tables)
    } catch (err) {
      const { failure } = disk.health
      if (failure === undefined) throw err
      this.#options.logger.warn({ code: failure.code, err }, failure.message)
      return undefined
    } finally {
      this.#stored = undefined
    }
    this.#point = header.point
    this.#purged = header.purged
    return header.point
  }

  /** Runs the replica's `apply`, and afterwards begins a commit if one is due. */
  applying<Result>(apply: () => Result): Result {
    const before = this.#disk
    this.#isBehind = true
    const result = apply()
    this.#isBehind = false
    if (this.#disk !== before) this.loaded()
    if (!this.#isOffered) this.#offer()
    return result
  }

  #offer(): void {
    this.#isOffered = true
    // The backend's position is final only after its call has returned.
    defer.microtask(() => {
      this.#isOffered = false
      const disk = this.#disk
      const maps = disk.mapsIn(this.#options.replica.folded.state.images)
      if (unlessDamaged(() => disk.stack.measure(maps)) === true) void this.#commit()
      else this.#reclaimLater()
    })
  }

  /** A snapshot has replaced the state. */
  loaded(): void {
    this.#discardStored()
    this.#point = undefined
    this.#purged = this.#options.replica.purge?.ready?.count ?? 0
    // Take a checkpoint now. The snapshot's last rows are in a `Run`, which the next read would turn into a
    // tree in one long step.
    const saving = (this.#savingLoaded = sleep(this.#options.clock, 0)
      .then(() => this.#checkpointed())
      .then(() => {
        if (this.#savingLoaded === saving) this.#savingLoaded = undefined
      }))
  }

  /** See `Follower.ready`. The node stops rather than wait for room on the disk, and serve an old state meanwhile. */
  ready(): Promise<void> | undefined {
    const { replica, onFailure } = this.#options
    if (this.#savingLoaded !== undefined) return this.#savingLoaded.then(() => this.ready())
    return replica.ready()?.then(() => {
      const failure = replica.ready() === undefined ? undefined : replica.writeFailure
      if (failure === undefined) return this.ready()
      if (!this.#isOpening) onFailure(failure)
      throw failure
    })
  }

  /** Writes the current state, after the commit in progress. @returns false if that has failed or is not possible now */
  async checkpoint(): Promise<boolean> {
    await this.open()
    while (this.#disk.stack.writing !== undefined) await this.#disk.stack.writing
    const point = this.#isBehind ? undefined : this.#options.ordering.resumePoint?.()
    if (point === undefined || !this.#options.replica.canSnapshot) return false
    return point === this.#point || this.#commit()
  }

  /** Passes on the pieces of a snapshot once a checkpoint covers it. A start cannot resume an older one. @throws STORE_DISK_FULL */
  async *checkpointedBefore(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    const failure = await this.#checkpointed()
    if (failure !== undefined) throw failure
    yield* pieces
  }

  /** Removes from the files what was deleted before purge number `count`. @throws STORE_DISK_FULL, STORE_TABLE_DAMAGED, STORE_CLOSED */
  async purge(count: number): Promise<void> {
    while (this.#purged < count) {
      const disk = this.#disk
      await this.#commitNow()
      await disk.stack.compact()
      if (this.#disk !== disk) continue
      this.#purged = count
      await this.#commitNow()
    }
  }

  /** The node has stopped on `error`. */
  failed(error: Error): void {
    this.#isBehind = true
    this.#isDistrusted ||= distrusted.has(errorCode(error))
  }

  /** Takes a last checkpoint, or deletes one that cannot be trusted. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#cancelReclaim?.()
    await this.#opening?.catch(() => undefined)
    const { disk } = this.#options.replica
    if (disk === undefined) return
    if (this.#isDistrusted || disk.health.failure !== undefined) return disk.discard()
    await disk.stack.stopRetrying()
    await this.checkpoint()
  }

  get #disk(): DiskState {
    return this.#options.replica.disk!
  }

  async #open(): Promise<void> {
    const { directory, engine, replica, onFailure } = this.#options
    await directory.open()
    const onDamage = (error: StoreError): void => void (this.#stored ?? onFailure(error))
    this.#stored = await directory.stored<Header>(storeOwner, engine, onDamage)
    replica.keepOnDisk(() => directory.create(storeOwner, engine, onFailure))
  }

  /** Like {@link checkpoint}, but it does not wait for a write that is being repeated. @returns why that has failed */
  async #checkpointed(): Promise<StoreError | undefined> {
    for (let checkpoint; this.writeFailure === undefined;) {
      checkpoint ??= this.checkpoint().then(() => true)
      if ((await Promise.race([checkpoint, this.#disk.stack.attempted])) === true) return undefined
    }
    return this.writeFailure
  }

  /** Commits the deletions that free much space, also if no write follows them. */
  #reclaimLater(): void {
    if (this.#cancelReclaim !== undefined || this.#isClosed || !this.#disk.stack.canReclaim) return
    this.#cancelReclaim = this.#options.clock.setTimer(reclaimAfterMs, () => {
      this.#cancelReclaim = undefined
      if (this.#disk.stack.isReclaimDue) void this.#commit()
      else this.#reclaimLater()
    })
  }

  #discardStored(): void {
    void this.#stored?.disk.discard()
    this.#stored = undefined
  }

  async #commitNow(): Promise<void> {
    while (this.#disk.stack.writing !== undefined) await this.#disk.stack.writing
    if (!(await this.#commit())) throw this.#disk.health.failure ?? closed()
  }

  async #commit(): Promise<boolean> {
    const disk = this.#disk
    const checkpoint = this.#checkpointOf(disk)
    try {
      const isDurable = await disk.stack.commit(
        disk.mapsIn(this.#options.replica.folded.state.images),
        checkpoint,
      )
      if (isDurable && disk === this.#disk) this.#point = (checkpoint?.header as Header | undefined)?.point
      return isDurable
    } catch (error) {
      // That has stopped the node.
      if (error === disk.health.failure) return false
      throw error
    }
  }

  #checkpointOf(disk: DiskState): Checkpoint | undefined {
    const { ordering, replica } = this.#options
    const point = this.#isBehind || !replica.canSnapshot ? undefined : ordering.resumePoint?.()
    if (point === undefined) return undefined
    const { replicated } = replica
    const header: Header = { point, purged: this.#purged }
    return disk.checkpointOf(replicated.state, header, [encodeHead(replicated)])
  }
}

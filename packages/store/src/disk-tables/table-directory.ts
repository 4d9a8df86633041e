import type { Clock, Logger, Random } from '@quorate/base'
import { defer } from '@quorate/base/internal'
import { StoreError } from '../errors.ts'
import { BlockReader } from '../sorted-files/block-reader.ts'
import { DamagedError, type Files, type HoldingFiles, type ReadAt } from '../sorted-files/files.ts'
import { type Manifest, readManifest } from '../sorted-files/manifest.ts'
import type { Machine } from '../state-machine/machine.ts'
import { DiskState } from './disk-state.ts'
import { HeldFiles } from './held-files.ts'
import type { Health } from './layered-map.ts'
import {
  type Placement,
  placementOf,
  type SavedTable,
  savedTablesFor,
  type TablesHeader,
} from './stored-layout.ts'
import { type Committed, TableStack } from './table-stack.ts'
import type { RetryPorts } from '../problems/retry.ts'

/** Where a node keeps the files of its disk tables. */
export interface TablePlace {
  /** False if it certainly has no files. It creates nothing. */
  has(): Promise<boolean>
  open(): Promise<HoldingFiles>
  /** The free space of its disk. @default unlimited */
  freeBytes?(): Promise<number>
  /** Given the sizes of files, oldest first, chooses the one to merge with all after it. For simulations. @default by size */
  readonly firstToMerge?: (sizes: readonly number[]) => number | undefined
  /** Called last. */
  release?(): Promise<void>
}

/** Dependencies of a {@link TableDirectory}. */
export interface TableDirectoryOptions extends Pick<RetryPorts, 'problems'> {
  readonly place: TablePlace
  /** See the option `tableCacheBytes`. */
  readonly cacheBytes: number
  /** Writes fail rather than leave less free space. @default 0 */
  readonly reservedBytes?: number
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Receives the bytes of deleted files that images still hold. */
  readonly onHeld?: (bytes: number) => void
}

/** The last checkpoint of an owner. */
export interface Stored<Header> {
  readonly disk: DiskState
  /** Its `tables` follow the definition that has opened the checkpoint, which may not be the one that wrote it. */
  readonly header: Header & { readonly tables: readonly (SavedTable | undefined)[] }
}

/** A manifest, and the prefix of its files. */
interface Newest {
  readonly prefix: string
  readonly manifest: Manifest<Committed>
}

/** The default of the option `tableCacheBytes`. */
export const defaultTableCacheBytes = 67_108_864

const scratchOwner = 'scratch'
/** The owner, the number of the stack, and the name within it. */
const fileName = /^([a-z0-9-]+)\.(\d+)\.(.+)$/

/** The stacks of a node, in one directory and with one cache. Each belongs to an owner: the store, or a projection. */
export class TableDirectory {
  readonly #options: TableDirectoryOptions
  readonly #cache: BlockReader
  /** Scratch stacks are not retained. */
  readonly #stacks = new Set<WeakRef<TableStack>>()
  readonly #removals = new Set<Promise<void>>()
  /** The prefixes of discarded stacks that may still have files. */
  readonly #undeleted = new Set<string>()
  #files: HeldFiles | undefined
  #opening: Promise<void> | undefined
  #lastNumber = 0
  #isClosed = false

  constructor(options: TableDirectoryOptions) {
    this.#options = options
    this.#cache = new BlockReader(options.cacheBytes / 2, options.cacheBytes / 4)
  }

  /** Why a commit that is being repeated has failed. */
  get writeFailure(): StoreError | undefined {
    return [...this.#stacks]
      .map((stack) => stack.deref())
      .find((stack) => stack?.writing && stack.writeFailure)?.writeFailure
  }

  /** Required before a stack is made. Idempotent. */
  open(): Promise<void> {
    return (this.#opening ??= this.#open().catch((error: unknown) => {
      this.#opening = undefined
      throw unusable(error)
    }))
  }

  /** The owners that have files. It creates nothing. */
  async owners(): Promise<readonly string[]> {
    if (this.#opening === undefined && !(await this.#options.place.has())) return []
    await this.open()
    return [...new Set((await this.#list()).map(({ owner }) => owner))].filter(
      (owner) => owner !== scratchOwner,
    )
  }

  /** The header of the last checkpoint of `owner`. It changes nothing. */
  async header(owner: string): Promise<TablesHeader | undefined> {
    if (!(await this.owners()).includes(owner)) return undefined
    return (await this.#newest(owner, () => undefined))?.manifest.state.header as TablesHeader | undefined
  }

  /** Deletes the files of an owner that has no stack open, but for its last checkpoint if `isWanted`. @returns that */
  async retain(owner: string, isWanted: (header: never) => boolean): Promise<Newest | undefined> {
    const found = await this.#newest(owner, (error) => this.#warnOfDamage(error))
    const newest = found && isWanted(found.manifest.state.header as never) ? found : undefined
    const listed =
      newest &&
      ['manifest', ...newest.manifest.files.map(({ name }) => name)].map((name) => newest.prefix + name)
    await this.#remove((file) => file.owner === owner && listed?.includes(file.name) !== true)
    return newest
  }

  /** Opens the last checkpoint of `owner` if it fits `engine`, and deletes the owner's other files. */
  async stored<Header>(
    owner: string,
    engine: Machine,
    onDamage: (error: StoreError) => void,
  ): Promise<Stored<Header> | undefined> {
    const newest = await this.retain(
      owner,
      (found: TablesHeader) => savedTablesFor(engine, found) !== undefined,
    )
    if (newest === undefined) return undefined
    const { prefix, manifest } = newest
    const header = manifest.state.header as Header & TablesHeader
    try {
      const disk = this.#diskOf(engine, placementOf(engine, header.layout), prefix, onDamage, manifest)
      return { disk, header: { ...header, tables: savedTablesFor(engine, header)! } }
    } catch (error) {
      if (!(error instanceof DamagedError)) throw unusable(error)
      this.#warnOfDamage(error)
      await this.remove(owner)
      return undefined
    }
  }

  /** Empty tables of `owner`. They write no file before their first commit. */
  create(owner: string, engine: Machine, onDamage: (error: StoreError) => void): DiskState {
    return this.#diskOf(engine, placementOf(engine), this.#newPrefix(owner), onDamage)
  }

  /** Empty tables whose files have no names, and go with the last image that uses them. */
  scratch(engine: Machine): DiskState {
    return this.create(scratchOwner, engine, () => undefined)
  }

  /** Deletes the files of an owner that has no stack open. */
  remove(owner: string): Promise<void> {
    return this.#remove((file) => file.owner === owner)
  }

  /** Resolves when the stacks that were discarded so far are deleted. @throws if one is not, and tries again at the next call */
  async settled(): Promise<void> {
    await Promise.all(this.#removals)
    for (const prefix of this.#undeleted) await this.#removePrefix(prefix)
  }

  /** Images stay readable afterwards. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.#opening?.catch(() => undefined)
    await Promise.all(Array.from(this.#stacks, async (stack) => stack.deref()?.close()))
    await Promise.all(this.#removals)
    await this.#files?.close()
    await this.#options.place.release?.()
  }

  async #open(): Promise<void> {
    const { place, reservedBytes = 0, onHeld } = this.#options
    const freeBytes = reservedBytes === 0 ? undefined : place.freeBytes?.bind(place)
    this.#files = new HeldFiles(await place.open(), { freeBytes, reservedBytes, onHeld })
    this.#lastNumber = Math.max(0, ...(await this.#list()).map(({ number }) => number))
    await this.remove(scratchOwner)
  }

  #diskOf(
    engine: Machine,
    placement: Placement,
    prefix: string,
    onDamage: (error: StoreError) => void,
    manifest?: Manifest<Committed>,
  ): DiskState {
    let isDiscarded = false
    // Only the images that callers have kept read its files then.
    const health = healthOf((error) => isDiscarded || onDamage(error))
    const stack = this.#stackOf(placement, prefix, health, manifest)
    return new DiskState({
      engine,
      placement,
      stack,
      health,
      isScratch: prefix.startsWith(scratchOwner),
      // A conversion cannot refuse writes, and would wait for the disk indefinitely.
      newScratch: () => this.#stackOf(placement, this.#newPrefix(scratchOwner), health, undefined, onDamage),
      discard: () => {
        isDiscarded = true
        this.#undeleted.add(prefix)
        const removal = stack
          .close()
          .then(() => this.#removePrefix(prefix))
          .catch((err: unknown) =>
            this.#options.logger.warn(
              { code: 'STORE_MAINTENANCE_FAILED', task: 'file-removal', err },
              'cannot delete old files of the tables',
            ),
          )
          .finally(() => this.#removals.delete(removal))
        this.#removals.add(removal)
        return removal
      },
    })
  }

  #stackOf(
    { sections }: Placement,
    prefix: string,
    health: Health,
    manifest?: Manifest<Committed>,
    onUnwritable?: (error: StoreError) => void,
  ): TableStack {
    const { place, cacheBytes, clock, random, logger, problems } = this.#options
    const files = this.#files!
    const isScratch = prefix.startsWith(scratchOwner)
    const stack: TableStack = new TableStack(
      {
        files: files.under(prefix, isScratch),
        mergeFiles: files.under(prefix, isScratch, true),
        hold: ({ name, bytes }): ReadAt => files.hold(prefix + name, bytes),
        cache: this.#cache,
        firstToMerge: place.firstToMerge,
        sections,
        bufferBytes: cacheBytes / 4,
        health,
        clock,
        random,
        logger,
        problems,
        onError: (err) => {
          logger.warn({ code: err.code, err }, err.message)
          if (stack.writeFailure !== undefined) onUnwritable?.(err)
        },
      },
      manifest,
    )
    // The backend closes later, and may still deliver a snapshot. The stack would retry its writes indefinitely.
    if (this.#isClosed) void stack.close()
    for (const other of this.#stacks) if (other.deref() === undefined) this.#stacks.delete(other)
    this.#stacks.add(new WeakRef(stack))
    return stack
  }

  #newPrefix(owner: string): string {
    return `${owner}.${++this.#lastNumber}.`
  }

  async #newest(owner: string, onDamage: (error: DamagedError) => void): Promise<Newest | undefined> {
    const manifests = (await this.#list()).filter(
      (file) => file.owner === owner && file.name.endsWith('.manifest'),
    )
    for (const { number, bytes } of manifests.toSorted((a, b) => b.number - a.number)) {
      const prefix = `${owner}.${number}.`
      const files: Files = this.#files!.under(prefix, false)
      try {
        const manifest = readManifest<Committed>(files, new Map([['manifest', bytes]]))
        // A newer one without a checkpoint was still being loaded.
        if (manifest?.state.header !== undefined) return { prefix, manifest }
      } catch (error) {
        if (!(error instanceof DamagedError)) throw unusable(error)
        onDamage(error)
      }
    }
    return undefined
  }

  async #list(): Promise<readonly { name: string; bytes: number; owner: string; number: number }[]> {
    return [
      ...(await this.#files!.list().catch((error: unknown) => Promise.reject(unusable(error)))),
    ].flatMap(([name, bytes]) => {
      const [, owner, number] = fileName.exec(name) ?? []
      return owner === undefined ? [] : [{ name, bytes, owner, number: Number(number) }]
    })
  }

  async #removePrefix(prefix: string): Promise<void> {
    await this.#remove(({ name }) => name.startsWith(prefix))
    this.#undeleted.delete(prefix)
  }

  async #remove(isRemoved: (file: { name: string; owner: string }) => boolean): Promise<void> {
    // In this order a manifest goes before its files, so that a crash does not look like damage.
    const names = (await this.#list()).filter(isRemoved).map(({ name }) => name)
    for (const name of names.toSorted()) await this.#files!.remove(name)
  }

  #warnOfDamage(err: DamagedError): void {
    const message = `the files of the tables are damaged: ${err.message}. They are built again`
    this.#options.logger.warn({ code: 'STORE_TABLE_DAMAGED', err }, message)
  }
}

function unusable(cause: unknown): StoreError {
  if (cause instanceof StoreError) return cause
  const message = `cannot use the directory of the tables: ${(cause as Error).message}`
  return new StoreError('STORE_DIRECTORY_INVALID', message, {}, { cause })
}

function healthOf(onDamage: (error: StoreError) => unknown): Health {
  let failure: StoreError | undefined
  return {
    get failure() {
      return failure
    },
    fail(cause) {
      if (failure !== undefined) return failure
      const message = `a file of the tables cannot be read: ${(cause as Error).message}. They are built again from the log`
      const error = (failure = new StoreError('STORE_TABLE_DAMAGED', message, {}, { cause }))
      // The read may be inside a command, which has to end first.
      defer.microtask(() => onDamage(error))
      return error
    },
  }
}

import { join } from 'node:path'
import { Packr } from 'msgpackr/pack'
import { Serial, visitAll } from '../../../serial.ts'
import { type ByteString, toBytes } from './byte-string.ts'
import {
  appendTo,
  type Frame,
  type FrameText,
  parseCopy,
  reopen,
  replace,
  type Summary,
  textOf,
  version,
} from './catalog-file.ts'
import { type Disk, readFile } from './disk.ts'
import { Entry } from './layout.ts'
import { type LogRecord, type LogState, stateOf } from './log-state.ts'
import type { Tuning } from './tuning.ts'

/** The latest state of one log. Its checkpoint is usually the one that the open log has, and so costs no memory. */
interface Listing {
  /** Its record, packed by {@link inMemory}. */
  readonly packed: ByteString
  readonly frameBytes: number
  readonly checkpoint: ByteString | undefined
}

/** Keeps the names of the fields once for all records, which leaves a third of a frame. Its output is never stored. */
const inMemory = new Packr({ structures: [] })

/** What its frame adds to a checkpoint, at most. */
const checkpointOverheadBytes = 30

/** Where a catalog is. */
export interface CatalogPlace {
  readonly path: string
  readonly disk: Disk
  readonly tuning: Tuning
}

/** A catalog that was found on the disk. */
export interface LoadedCatalog {
  readonly catalog: Catalog
  readonly logs: LogState[]
  readonly wasClosed: boolean
  /** Prepares both copies for commits. */
  readonly prepare: () => Promise<void>
}

/**
 * The durable state of all logs, as far as their files are synced. A commit appends only the logs that have changed. Every log
 * depends on the catalog, so it has two copies, and either is enough.
 */
export class Catalog {
  summary: Summary
  /** Whether it was read from the disk. */
  exists = false
  readonly #place: CatalogPlace
  readonly #logs = new Map<number, Listing>()
  readonly #serial = new Serial()
  #contentBytes = 0
  #unsaved: (Frame | FrameText)[] = []
  #commits = 0
  /** The length of both copies; `undefined` if they may differ, and must be rewritten. */
  #byteLength: number | undefined

  constructor(place: CatalogPlace, summary: Summary) {
    this.#place = place
    this.summary = summary
  }

  /**
   * Reads the newer copy, and changes nothing.
   *
   * @returns `undefined` if neither can be read
   * @throws LOG_DAMAGED if a later release wrote it
   */
  static async load(
    place: CatalogPlace,
    onBadCopy: (path: string) => void,
  ): Promise<LoadedCatalog | undefined> {
    const { disk } = place
    const paths = Entry.catalogs.map((name) => join(place.path, name))
    const [first, second] = await Promise.all(paths.map((path) => readFile(disk, path)))
    const copies = [first && (await parseCopy(paths[0]!, first))]
    copies.push(second && (first?.equals(second) ? copies[0] : await parseCopy(paths[1]!, second)))
    const best = copies.reduce((one, other) => ((other?.commits ?? 0) > (one?.commits ?? 0) ? other : one))
    if (best === undefined) return undefined
    // A crash between the two writes leaves one copy a commit behind.
    for (const [index, copy] of copies.entries())
      if ((copy?.commits ?? 0) < best.commits - 1) onBadCopy(paths[index]!)
    const catalog = new Catalog(place, best.summary)
    const logs: LogState[] = []
    await visitAll(best.logs.values(), ({ record, frameBytes, checkpoint }) => {
      logs.push(stateOf(record, checkpoint))
      catalog.#list(record, frameBytes, checkpoint)
    })
    catalog.exists = true
    catalog.#commits = best.commits
    if (copies.every((copy) => copy?.commits === best.commits && copy.byteLength === best.byteLength))
      catalog.#byteLength = best.byteLength
    return {
      catalog,
      logs,
      wasClosed: copies.some((copy) => copy?.commits === best.commits && copy.isClosed),
      async prepare() {
        for (const [index, copy] of copies.entries()) if (copy) await reopen(disk, paths[index]!, copy)
        await disk.syncDirectory(place.path)
      },
    }
  }

  /** Whether the copies are known to be equal. */
  get isMirrored(): boolean {
    return this.#byteLength !== undefined
  }

  /** Includes a log in the next commit. The caller has synced its files. */
  put(record: LogRecord, checkpoint: ByteString | undefined): void {
    const text = textOf(['log', record])
    const before = this.#list(record, text.length, checkpoint)
    // A catalog that is rewritten needs no list of changes, which would grow while commits fail.
    if (this.#byteLength === undefined && !this.#serial.isBusy) return
    this.#unsaved.push(text)
    if (checkpoint !== before?.checkpoint)
      this.#unsaved.push(textOf(['checkpoint', record.id, toBytes(checkpoint) ?? null]))
  }

  /** Leaves a log out from the next commit on. The caller has removed its directory durably. */
  delete(id: number): void {
    const entry = this.#logs.get(id)
    if (entry === undefined) return
    this.#logs.delete(id)
    this.#contentBytes -= bytesOf(entry)
    this.#unsaved.push(['deleted', id])
  }

  /** Makes all changes so far durable in both copies. With `isClosing`, also records that the journal is not needed. */
  commit(firstSequence = 0, isClosing = false): Promise<void> {
    return this.#serial.run(async () => {
      const { path, disk, tuning } = this.#place
      this.summary = { ...this.summary, firstSequence: Math.max(firstSequence, this.summary.firstSequence) }
      const tail: Frame[] = [['commit', ++this.#commits, this.summary]]
      if (isClosing) tail.push(['closed'])
      const position = this.#byteLength ?? Infinity
      const isSmall = position <= Math.max(tuning.minCatalogBytes, 2 * this.#contentBytes)
      const added = this.#unsaved.concat(tail)
      this.#unsaved = []
      // After any failure, a sync included, the next commit writes new files.
      this.#byteLength = undefined
      const files = Entry.catalogs.map((name) => join(path, name))
      let byteLength = isSmall ? await appendTo(disk, files, position, added) : undefined
      if (byteLength === undefined) {
        const listings = [...this.#logs.values()]
        byteLength = await replace(disk, files, framesOf(listings, tail))
        await disk.syncDirectory(path)
      }
      this.#byteLength = byteLength
    })
  }

  /** @returns the listing that it replaces */
  #list(record: LogRecord, frameBytes: number, checkpoint: ByteString | undefined): Listing | undefined {
    const listing = { packed: inMemory.pack(record).toString('latin1'), frameBytes, checkpoint }
    const before = this.#logs.get(record.id)
    this.#logs.set(record.id, listing)
    this.#contentBytes += bytesOf(listing) - (before ? bytesOf(before) : 0)
    return before
  }
}

function bytesOf({ frameBytes, checkpoint }: Listing): number {
  return frameBytes + (checkpoint !== undefined ? checkpoint.length + checkpointOverheadBytes : 0)
}

function* framesOf(listings: readonly Listing[], tail: readonly Frame[]): Generator<Frame> {
  yield ['version', version]
  for (const { packed, checkpoint } of listings) {
    const record = inMemory.unpack(toBytes(packed)!) as LogRecord
    yield ['log', record]
    if (checkpoint !== undefined) yield ['checkpoint', record.id, toBytes(checkpoint)!]
  }
  yield* tail
}

import { join } from 'node:path'
import { LogError } from '@quorate/log'
import { byteLengthOf, type Disk, readFile, writeFile } from './disk.ts'
import { encodeFrame, frameBody, frameHeaderBytes, unpack } from './frames.ts'
import { Entry } from './layout.ts'
import { type LogRecord, type LogState, stateOf } from './log-state.ts'
import { Serial } from '../../serial.ts'
import type { Tuning } from './tuning.ts'

/** The version of the whole storage. Version 1 is a log set in LevelDB. */
const version = 2

/** What the catalog knows of the storage as a whole. */
export interface Summary {
  /** Starts every group of the journal. It is random, so that no record can imitate a group. */
  readonly marker: Uint8Array
  /** The journal is replayed from this sequence number. */
  readonly firstSequence: number
  readonly nextLogId: number
}

type Frame =
  | readonly ['version', number]
  | readonly ['log', LogRecord]
  | readonly ['checkpoint', id: number, Uint8Array | null]
  | readonly ['deleted', id: number]
  | readonly ['commit', number, Summary]
  | readonly ['closed']

/** One copy of the catalog, up to its last commit. */
interface Copy {
  readonly commits: number
  readonly summary: Summary
  readonly byteLength: number
  readonly frames: readonly Frame[]
  /** The storage was closed after the last commit, so the journal holds nothing. */
  readonly isClosed: boolean
}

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
  /** The latest frames of each log. */
  readonly #logs = new Map<number, { log: Buffer; checkpoint?: Buffer; source?: Uint8Array | undefined }>()
  readonly #serial = new Serial()
  #contentBytes = 0
  #unsaved: Buffer[] = []
  #commits = 0
  /** The length of both copies; `undefined` if they may differ, and must be rewritten. */
  #byteLength: number | undefined

  constructor(place: CatalogPlace, summary: Summary) {
    this.#place = place
    this.summary = summary
  }

  /**
   * Reads the newer copy, and prepares both for commits.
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
    const copies = await Promise.all(paths.map((path) => readCopy(disk, path)))
    const best = copies.reduce((one, other) => ((other?.commits ?? 0) > (one?.commits ?? 0) ? other : one))
    if (best === undefined) return undefined
    for (const [index, copy] of copies.entries()) {
      // A crash between the two writes leaves one copy a commit behind.
      if ((copy?.commits ?? 0) < best.commits - 1) onBadCopy(paths[index]!)
      if (copy === undefined) continue
      // Removes the mark of a clean close, without needing space. A killed process may also have left the last commit unsynced.
      await using file = await disk.open(paths[index]!, 'existing')
      await file.truncate(copy.byteLength)
      await file.sync()
    }
    await disk.syncDirectory(place.path)
    const catalog = new Catalog(place, best.summary)
    const logs = replay(best.frames)
    for (const { checkpoint, pending: _, pendingBytes: __, replacements: ___, ...record } of logs)
      catalog.put(record, checkpoint)
    catalog.exists = true
    catalog.#commits = best.commits
    if (copies.every((copy) => copy?.commits === best.commits && copy.byteLength === best.byteLength))
      catalog.#byteLength = best.byteLength
    return {
      catalog,
      logs,
      wasClosed: copies.some((copy) => copy?.commits === best.commits && copy.isClosed),
    }
  }

  /** Whether the copies are known to be equal. */
  get isMirrored(): boolean {
    return this.#byteLength !== undefined
  }

  /** Includes a log in the next commit. The caller has synced its files. */
  put(record: LogRecord, checkpoint: Uint8Array | undefined): void {
    const before = this.#logs.get(record.id)
    const entry = { ...before, log: this.#add(['log', record], before?.log), source: checkpoint }
    if (checkpoint !== before?.source)
      entry.checkpoint = this.#add(['checkpoint', record.id, checkpoint ?? null], before?.checkpoint)
    this.#logs.set(record.id, entry)
  }

  /** Leaves a log out from the next commit on. The caller has removed its directory durably. */
  delete(id: number): void {
    const entry = this.#logs.get(id)
    if (entry === undefined) return
    this.#logs.delete(id)
    this.#contentBytes -= entry.log.length + (entry.checkpoint?.length ?? 0)
    this.#unsaved.push(encodeFrame(['deleted', id]))
  }

  /** Makes all changes so far durable in both copies. With `isClosing`, also records that the journal is not needed. */
  commit(firstSequence = 0, isClosing = false): Promise<void> {
    return this.#serial.run(async () => {
      const { path, disk, tuning } = this.#place
      this.summary = { ...this.summary, firstSequence: Math.max(firstSequence, this.summary.firstSequence) }
      const tail = [
        encodeFrame(['commit', ++this.#commits, this.summary]),
        ...(isClosing ? [encodeFrame(['closed'])] : []),
      ]
      const position = this.#byteLength ?? Infinity
      const isAppended = position <= Math.max(tuning.minCatalogBytes, 2 * this.#contentBytes)
      const pieces = [...(isAppended ? this.#unsaved : this.#contents()), ...tail]
      this.#unsaved = []
      this.#byteLength = undefined
      for (const name of Entry.catalogs) {
        const file = join(path, name)
        await (isAppended ? appendTo(disk, file, position, pieces) : replace(disk, file, pieces))
      }
      if (!isAppended) await disk.syncDirectory(path)
      this.#byteLength = (isAppended ? position : 0) + byteLengthOf(pieces)
    })
  }

  #add(frame: Frame, replaced: Buffer | undefined): Buffer {
    const bytes = encodeFrame(frame)
    this.#contentBytes += bytes.length - (replaced?.length ?? 0)
    // A catalog that is rewritten needs no list of changes, which would grow while commits fail.
    if (this.#byteLength !== undefined || this.#serial.isBusy) this.#unsaved.push(bytes)
    return bytes
  }

  #contents(): Buffer[] {
    const frames = [...this.#logs.values()].flatMap(({ log, checkpoint }) =>
      checkpoint ? [log, checkpoint] : [log],
    )
    return [encodeFrame(['version', version]), ...frames]
  }
}

async function readCopy(disk: Disk, path: string): Promise<Copy | undefined> {
  const bytes = await readFile(disk, path).catch(ifBadSector)
  const frames: Frame[] = []
  let copy: Omit<Copy, 'frames' | 'isClosed'> | undefined
  let [count, at] = [0, 0]
  for (let body; (body = bytes && frameBody(bytes, at)) !== undefined;) {
    const frame = unpack(body) as Frame
    at += frameHeaderBytes + body.length
    frames.push(frame)
    if (frame[0] === 'version' && frame[1] !== version)
      throw new LogError(
        'LOG_DAMAGED',
        `${path} has version ${frame[1]}, but this release reads up to version ${version}`,
        { path },
      )
    if (frame[0] !== 'commit') continue
    copy = { commits: frame[1], summary: frame[2], byteLength: at }
    count = frames.length
  }
  return copy && { ...copy, frames: frames.slice(0, count), isClosed: frames[count]?.[0] === 'closed' }
}

function ifBadSector(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error
}

function replay(frames: readonly Frame[]): LogState[] {
  const records = new Map<number, LogRecord>()
  const checkpoints = new Map<number, Uint8Array | null>()
  for (const frame of frames) {
    if (frame[0] === 'log') records.set(frame[1].id, frame[1])
    else if (frame[0] === 'checkpoint') checkpoints.set(frame[1], frame[2])
    else if (frame[0] === 'deleted') records.delete(frame[1])
  }
  return Array.from(records.values(), (record) => {
    const checkpoint = checkpoints.get(record.id)
    // A view would keep the whole file in memory.
    return stateOf(record, checkpoint ? Buffer.from(checkpoint) : undefined)
  })
}

async function appendTo(
  disk: Disk,
  path: string,
  position: number,
  pieces: readonly Uint8Array[],
): Promise<void> {
  await using file = await disk.open(path, 'existing')
  await file.write(position, pieces)
  await file.sync()
}

async function replace(disk: Disk, path: string, pieces: readonly Uint8Array[]): Promise<void> {
  const aside = `${path}+new`
  await writeFile(disk, aside, pieces)
  await disk.rename(aside, path)
}

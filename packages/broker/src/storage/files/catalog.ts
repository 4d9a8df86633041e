import { join } from 'node:path'
import { LogError } from '@quorate/log'
import { unpooled } from '../batch-list.ts'
import { Serial } from '../../serial.ts'
import { byteLengthOf, type Disk, readFile, writeFile } from './disk.ts'
import { ifMissing } from './disk-errors.ts'
import { encodeFrame, frameBody, frameHeaderBytes, unpack } from './frames.ts'
import { Entry } from './layout.ts'
import { type LogRecord, type LogState, stateOf } from './log-state.ts'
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
  /** The bytes of the last commit, if it was appended. */
  readonly lastCommit: Buffer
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
    const copies = await Promise.all(paths.map((path) => readCopy(disk, path)))
    const best = copies.reduce((one, other) => ((other?.commits ?? 0) > (one?.commits ?? 0) ? other : one))
    if (best === undefined) return undefined
    // A crash between the two writes leaves one copy a commit behind.
    for (const [index, copy] of copies.entries())
      if ((copy?.commits ?? 0) < best.commits - 1) onBadCopy(paths[index]!)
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
      const isSmall = position <= Math.max(tuning.minCatalogBytes, 2 * this.#contentBytes)
      const [added, whole] = [
        [...this.#unsaved, ...tail],
        isSmall ? undefined : [...this.#contents(), ...tail],
      ]
      this.#unsaved = []
      // After any failure, a sync included, the next commit writes new files.
      this.#byteLength = undefined
      const files = Entry.catalogs.map((name) => join(path, name))
      if (whole === undefined && (await appendTo(disk, files, position, added))) {
        this.#byteLength = position + byteLengthOf(added)
        return
      }
      const pieces = whole ?? [...this.#contents(), ...tail]
      for (const file of files) await replace(disk, file, pieces)
      await disk.syncDirectory(path)
      this.#byteLength = byteLengthOf(pieces)
    })
  }

  #add(frame: Frame, replaced: Buffer | undefined): Buffer {
    const bytes = unpooled(encodeFrame(frame))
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
  const bytes = await readFile(disk, path)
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
    const lastCommit = bytes!.subarray(copy?.byteLength ?? at, at)
    copy = { commits: frame[1], summary: frame[2], byteLength: at, lastCommit }
    count = frames.length
  }
  return copy && { ...copy, frames: frames.slice(0, count), isClosed: frames[count]?.[0] === 'closed' }
}

/** Removes the mark of a clean close, without needing space. The last commit is written again, because its sync may have failed. */
async function reopen(disk: Disk, path: string, { byteLength, lastCommit }: Copy): Promise<void> {
  await using file = await disk.open(path, 'existing')
  if (lastCommit.length > 0) await file.write(byteLength - lastCommit.length, [lastCommit])
  await file.truncate(byteLength)
  await file.sync()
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
    return stateOf(record, checkpoint ? unpooled(checkpoint) : undefined)
  })
}

/** @returns false if a file has been removed */
async function appendTo(
  disk: Disk,
  paths: readonly string[],
  position: number,
  pieces: readonly Uint8Array[],
): Promise<boolean> {
  for (const path of paths) {
    await using file = await disk.open(path, 'existing').catch(ifMissing)
    if (file === undefined) return false
    await file.write(position, pieces)
    await file.sync()
  }
  return true
}

async function replace(disk: Disk, path: string, pieces: readonly Uint8Array[]): Promise<void> {
  const aside = `${path}+new`
  await writeFile(disk, aside, pieces)
  await disk.rename(aside, path)
}

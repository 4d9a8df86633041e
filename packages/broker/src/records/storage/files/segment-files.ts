import { join } from 'node:path'
import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import { LogError } from '@quorate/log'
import { isDamage } from '../../../errors.ts'
import { payloadBytes } from '../batch-list.ts'
import { byteLengthOf, type Disk, type DiskFile, type OpenMode, readFile, syncNames } from './disk.ts'
import { ifLost, ioError, isLoss, notDurable } from './disk-errors.ts'
import { type BatchEntry, entryBytes, withPayloads } from './frames.ts'
import {
  directoryOf,
  type FileKind,
  fileKinds,
  segmentFileName,
  type SegmentId,
  segmentIdOf,
} from './layout.ts'
import type { NewDirectories } from './log-directory.ts'
import { type LogRecord, type Segment, segmentBytes } from './log-state.ts'
import type { OpenFiles } from './open-files.ts'
import { type Chunk, encodeChunks, isIntact, type SideFile } from './side-file.ts'
import type { Tuning } from './tuning.ts'

/** What the directories of all logs share. */
export interface FileContext {
  readonly path: string
  readonly disk: Disk
  readonly openFiles: OpenFiles
  readonly directories: NewDirectories
  readonly tuning: Tuning
  /** Rejects with a shortage if new files would take the inodes that the metadata needs. */
  readonly admitFiles: () => Promise<void>
}

/** The batches that a read wants from a segment. */
export interface Selection {
  readonly from: Offset
  /** A batch boundary above `from`. */
  readonly to: Offset
  readonly maxBytes: number
  /** Whether the first batch is returned even if it exceeds `maxBytes`. */
  readonly wantsOne: boolean
}

/** What was appended to a segment since its last sync. */
interface Unsynced {
  readonly from: Offset
  /** The numbers of the open files that took all of it. A failed write-back is certain to be reported only to those. */
  files: readonly number[]
}

const noMarks: Segment['marks'] = Object.freeze([])

export function newSegment(baseOffset: Offset, version: number): Segment {
  return {
    baseOffset,
    version,
    endOffset: baseOffset,
    logBytes: 0,
    sideBytes: 0,
    maxTimestampMs: -1,
    marks: noMarks,
    isTruncated: false,
  }
}

/** The directory of one log. It reads and writes segments, and leaves their order to its caller. */
export class SegmentFiles {
  readonly #context: FileContext
  readonly #log: Pick<LogRecord, 'isDamaged' | 'name'>
  #exists = false
  #hasNewNames = false
  /** From {@link NewDirectories.make}. */
  #directoryNumber = 0
  /** Absent while it would be empty, as for most logs. */
  #unsynced: Map<SegmentId, Unsynced> | undefined

  constructor(context: FileContext, log: Pick<LogRecord, 'isDamaged' | 'name'>) {
    this.#context = context
    this.#log = log
  }

  get path(): string {
    return join(this.#context.path, directoryOf(this.#log.name))
  }

  /** The names of the segment files. */
  async list(): Promise<string[]> {
    const entries = (await this.#context.disk.list(this.path).catch(ifLost)) ?? []
    return entries.map(({ name }) => name).filter((name) => segmentIdOf(name) !== undefined)
  }

  /**
   * Removes what a crash left beside `segments`: other files, and the unsynced end of the last segment. The journal has all of it.
   *
   * @returns whether the last segment was cut, which needs a sync
   * @throws LOG_DAMAGED if a file is missing or too short, and then removes nothing
   */
  async reconcile(segments: readonly Segment[]): Promise<boolean> {
    const others = new Set(await this.list())
    for (const segment of segments)
      for (const kind of fileKinds)
        if (!others.delete(segmentFileName(segment, kind)))
          throw this.#damaged('LOG_DAMAGED', segment, kind, 'it is missing')
    const last = segments.at(-1)
    let isCut = false
    if (last !== undefined) {
      const sizes = await Promise.all(
        fileKinds.map((kind) => this.#reading(last, kind, this.#context.disk.size(this.#pathOf(last, kind)))),
      )
      const lengths = [last.logBytes, last.sideBytes]
      for (const [index, kind] of fileKinds.entries())
        if (sizes[index]! < lengths[index]!)
          throw this.#damaged(
            'LOG_DAMAGED',
            last,
            kind,
            `it has ${sizes[index]} bytes instead of ${lengths[index]}`,
          )
      isCut = sizes.some((size, index) => size > lengths[index]!)
      if (isCut) await this.cutBack(last)
    }
    for (const name of others) await this.#context.disk.remove(join(this.path, name))
    // An earlier process may have removed files too, and ended before it synced the directory.
    this.#hasNewNames = true
    return isCut
  }

  /**
   * Appends contiguous batches, without a sync. After a failure the segment is as it was.
   *
   * @returns a function that adds them to `segment`, for the moment at which readers should find them there
   */
  async append(segment: Segment, batches: readonly Batch[]): Promise<() => void> {
    const { tuning } = this.#context
    const isNew = segment.sideBytes === 0
    const mode = isNew ? 'empty' : 'existing'
    const frames = encodeChunks(batches, tuning.chunkBytes)
    try {
      if (isNew) await this.#prepareFiles()
      const write = (kind: FileKind, position: number, pieces: readonly Uint8Array[]): Promise<number> =>
        this.#use(segment, kind, mode, (file, number) => file.write(position, pieces).then(() => number))
      const payloads = batches.map(({ payload }) => payload)
      this.#written(segment, [
        await write('log', segment.logBytes, payloads),
        await write('side', segment.sideBytes, frames),
      ])
      // Only now: a sync of the directory that began earlier may not cover the new names.
      this.#hasNewNames ||= isNew
    } catch (error) {
      this.#exists = false
      // On NFS, a write can take the error of an earlier write-back.
      this.#written(segment, [])
      // The first error is the one to report. What stays behind is beyond the recorded lengths.
      await (isNew ? this.remove([segment]) : this.cutBack(segment)).catch(() => undefined)
      throw error
    }
    return () => {
      const bytes = segmentBytes(segment)
      if (bytes - (segment.marks.at(-1)?.[1] ?? 0) >= tuning.minSegmentBytes - tuning.flushBytes / 2)
        segment.marks = [...segment.marks, [segment.endOffset, bytes]]
      segment.endOffset = nextOffset(batches.at(-1)!)
      segment.logBytes += payloadBytes(batches)
      segment.sideBytes += byteLengthOf(frames)
      for (const { timestampMs } of batches)
        segment.maxTimestampMs = Math.max(segment.maxTimestampMs, timestampMs)
    }
  }

  /** Reads and verifies batches. @throws LOG_CORRUPT, LOG_IO */
  async read(segment: Segment, { from, to, maxBytes, wantsOne }: Selection): Promise<Batch[]> {
    const side = await this.side(segment)
    const chunks: Chunk[] = []
    const entries: BatchEntry[] = []
    let [skippedBytes, room] = [0, maxBytes]
    selecting: for (let number = side.chunkAt(from); number < side.chunkCount; number++) {
      const before = entries.length
      for (const entry of side.entries(number)) {
        if (entry.baseOffset + entry.count <= from) skippedBytes += entry.length
        else {
          room -= entry.length
          if (entry.baseOffset >= to || (room < 0 && (entries.length > 0 || !wantsOne))) break selecting
          if (entries.push(entry) === before + 1) chunks.push(side.chunk(number))
        }
      }
    }
    if (chunks.length === 0) return []
    const [{ position }, last] = [chunks[0]!, chunks.at(-1)!]
    const bytes = await this.#readBytes(segment, 'log', position, last.position + last.length - position)
    const bad = chunks.find((chunk) => !isIntact(chunk, bytes, position))
    if (bad !== undefined)
      throw this.#damaged(
        'LOG_CORRUPT',
        segment,
        'log',
        `the batches from offset ${bad.baseOffset} fail their checksum`,
      )
    const length = entryBytes(entries)
    // A few small batches must not keep their whole chunk in memory.
    return 2 * length < bytes.length
      ? withPayloads(entries, Buffer.from(bytes.subarray(skippedBytes, skippedBytes + length)), 0)
      : withPayloads(entries, bytes, skippedBytes)
  }

  /** The verified side file. @throws LOG_CORRUPT, LOG_IO */
  async side(segment: Segment): Promise<SideFile> {
    const { sideBytes, baseOffset } = segment
    const side = this.#context.openFiles.side(segment, sideBytes)
    const position = side.byteLength
    if (position < sideBytes)
      side.extend(position, await this.#readBytes(segment, 'side', position, sideBytes - position))
    if (side.byteLength >= Math.max(1, sideBytes) && side.chunk(0).baseOffset === baseOffset) return side
    throw this.#damaged('LOG_CORRUPT', segment, 'side', `it is invalid from byte ${side.byteLength}`)
  }

  /** A whole file without verification. It is empty if the file is missing, and has zeros for bad sectors. */
  async readAll(segment: SegmentId, kind: FileKind): Promise<Buffer> {
    return (await readFile(this.#context.disk, this.#pathOf(segment, kind))) ?? Buffer.alloc(0)
  }

  /** The length of a file; 0 if it is missing. */
  async size(segment: SegmentId, kind: FileKind): Promise<number> {
    return (await this.#use(segment, kind, 'read', (file) => file.size()).catch(ifLost)) ?? 0
  }

  /**
   * Makes what was appended to a segment durable, apart from the names of its files. Only a shortage may be retried.
   *
   * @param opens - `OpenFiles.opens` when the caller began. A file that was opened since then has just been found by its name
   * @returns false if the files have been removed, or lack what was appended
   */
  async sync(segment: Segment, opens = Infinity): Promise<boolean> {
    const unsynced = this.#takeUnsynced(segment)
    try {
      const synced: number[] = []
      for (const kind of fileKinds) {
        const isNamed = await this.#use(segment, kind, 'existing', async (file, number) => {
          await this.#context.openFiles
            .syncing(() => file.sync())
            .catch((error: unknown) => Promise.reject(notDurable(this.#pathOf(segment, kind), error)))
          synced.push(number)
          return number > opens || file.hasName()
        }).catch(ifLost)
        if (isNamed !== true) return false
      }
      return (
        unsynced === undefined ||
        isSame(unsynced.files, synced) ||
        (await this.#readBack(segment, unsynced.from))
      )
    } catch (error) {
      if (unsynced !== undefined) (this.#unsynced ??= new Map()).set(segment, { ...unsynced, files: [] })
      throw error
    }
  }

  /** Makes the creations and removals of files durable. A removed file that came back would pass for a lost change. */
  async syncNames(): Promise<void> {
    if (!this.#hasNewNames) return
    const { disk, directories, openFiles } = this.#context
    this.#hasNewNames = false
    try {
      await openFiles.syncing(() => syncNames(disk, this.path))
      await directories.sync(this.#directoryNumber)
    } catch (error) {
      this.#hasNewNames = true
      throw error
    }
  }

  async remove(segments: readonly SegmentId[]): Promise<void> {
    const { disk, openFiles } = this.#context
    for (const segment of segments) this.#takeUnsynced(segment)
    await openFiles.release(segments)
    for (const segment of segments)
      for (const kind of fileKinds) await disk.remove(this.#pathOf(segment, kind))
    this.#hasNewNames ||= segments.length > 0
  }

  /** Removes what lies beyond the recorded lengths. */
  async cutBack(segment: Segment): Promise<void> {
    await this.#use(segment, 'log', 'existing', (file) => file.truncate(segment.logBytes))
    await this.#use(segment, 'side', 'existing', (file) => file.truncate(segment.sideBytes))
  }

  async #prepareFiles(): Promise<void> {
    await this.#context.admitFiles()
    if (this.#exists && !this.#log.isDamaged) return
    this.#directoryNumber = await this.#context.directories.make(this.path)
    this.#exists = true
  }

  #takeUnsynced(segment: SegmentId): Unsynced | undefined {
    const unsynced = this.#unsynced?.get(segment)
    if (this.#unsynced?.delete(segment) && this.#unsynced.size === 0) this.#unsynced = undefined
    return unsynced
  }

  #written(segment: Segment, files: readonly number[]): void {
    this.#unsynced ??= new Map()
    const unsynced = this.#unsynced.get(segment)
    if (unsynced === undefined) this.#unsynced.set(segment, { from: segment.endOffset, files })
    else if (!isSame(unsynced.files, files)) unsynced.files = []
  }

  /**
   * Verifies batches whose files were closed before their sync. The kernel forgets a failed write-back only together with the
   * cached pages of the file, so either the sync has reported it, or this reads what the disk has.
   *
   * @returns false if they are not as they were written
   */
  async #readBack(segment: Segment, from: Offset): Promise<boolean> {
    const { openFiles, tuning } = this.#context
    openFiles.forgetSide(segment)
    try {
      for (let [offset, to] = [from, segment.endOffset]; offset < to;)
        offset = nextOffset(
          (await this.read(segment, { from: offset, to, maxBytes: tuning.flushBytes, wantsOne: true })).at(
            -1,
          )!,
        )
      return true
    } catch (error) {
      if (isDamage(error)) return false
      throw error
    }
  }

  #readBytes(segment: SegmentId, kind: FileKind, position: number, length: number): Promise<Buffer> {
    return this.#reading(
      segment,
      kind,
      this.#use(segment, kind, 'read', (file) => file.read(position, length)),
    )
  }

  #use<Result>(
    segment: SegmentId,
    kind: FileKind,
    mode: OpenMode,
    task: (file: DiskFile, number: number) => Promise<Result>,
  ): Promise<Result> {
    return this.#context.openFiles.use(segment, kind, { path: () => this.#pathOf(segment, kind), mode }, task)
  }

  /** A file that cannot be read, such as one on a bad sector, damages only its log. */
  #reading<Result>(segment: SegmentId, kind: FileKind, read: Promise<Result>): Promise<Result> {
    return read.catch((cause: unknown) => {
      if (isLoss(cause)) throw this.#damaged('LOG_CORRUPT', segment, kind, errorMessage(cause))
      throw ioError('read', this.#pathOf(segment, kind), cause)
    })
  }

  #damaged(
    code: 'LOG_CORRUPT' | 'LOG_DAMAGED',
    segment: SegmentId,
    kind: FileKind,
    reason: string,
  ): LogError {
    const path = this.#pathOf(segment, kind)
    return new LogError(code, `${path} is damaged: ${reason}`, { path })
  }

  #pathOf(segment: SegmentId, kind: FileKind): string {
    return join(this.path, segmentFileName(segment, kind))
  }
}

function isSame(one: readonly number[], other: readonly number[]): boolean {
  return one.length > 0 && one[0] === other[0] && one[1] === other[1]
}

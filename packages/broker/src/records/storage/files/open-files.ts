import { OrderedPool } from '../../memory/memory-pool.ts'
import type { Disk, DiskFile, OpenMode } from './disk.ts'
import { notDurable } from './disk-errors.ts'
import type { FileKind, SegmentId } from './layout.ts'
import { SideFile } from './side-file.ts'
import type { Tuning } from './tuning.ts'

interface OpenFile {
  readonly segment: SegmentId
  readonly kind: FileKind
  readonly path: string
  /** The value of `opens` that includes it. */
  readonly number: number
  readonly isWritable: boolean
  readonly file: Promise<DiskFile>
  users: number
  /** It is closed when its last user has finished. */
  isEvicted: boolean
}

/** Node.js has four threads for files. On a slow disk, the journal must find one free. */
const syncsAtOnce = 3

/** The open files and the cached side files of all logs. The least recently used ones make room. */
export class OpenFiles {
  /** How often a file has been opened. */
  opens = 0
  readonly #disk: Disk
  readonly #tuning: Tuning
  readonly #onError: (error: unknown) => void
  /** By identity: a deleted segment and a later one can have the same name. */
  readonly #files = { log: new Map<SegmentId, OpenFile>(), side: new Map<SegmentId, OpenFile>() }
  readonly #recent = new Set<OpenFile>()
  readonly #closing = new Set<Promise<void>>()
  readonly #waiting: (() => void)[] = []
  #users = 0
  readonly #syncs = new OrderedPool(syncsAtOnce)
  readonly #sides = new Map<SegmentId, { readonly side: SideFile; readonly bytes: number }>()
  #sideBytes = 0
  #isClosed = false

  constructor(disk: Disk, tuning: Tuning, onError: (error: unknown) => void) {
    this.#disk = disk
    this.#tuning = tuning
    this.#onError = onError
  }

  /** Runs `task` with a file of a segment. If every open file is in use, it waits. `task` must not use another file. */
  async use<Result>(
    segment: SegmentId,
    kind: FileKind,
    { path, mode }: { readonly path: () => string; readonly mode: OpenMode },
    task: (file: DiskFile, number: number) => Promise<Result>,
  ): Promise<Result> {
    if (this.#users < this.#tuning.maxOpenFiles) this.#users++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    const known = this.#files[kind].get(segment)
    if (known?.isWritable === false && mode !== 'read') this.#evict(known)
    const entry = this.#files[kind].get(segment) ?? this.#open(segment, kind, path(), mode)
    this.#recent.delete(entry)
    this.#recent.add(entry)
    entry.users++
    try {
      return await task(await entry.file, entry.number)
    } finally {
      // A read can outlast the storage.
      if (this.#isClosed) this.#evict(entry)
      if (--entry.users === 0 && entry.isEvicted) this.#close(entry)
      const next = this.#waiting.shift()
      if (next === undefined) this.#users--
      else next()
    }
  }

  /** Runs a sync of a log's file or directory in its turn. */
  async syncing(sync: () => Promise<void>): Promise<void> {
    const lease = this.#syncs.tryAcquire(1) ?? (await this.#syncs.acquire(1))!
    await sync().finally(() => lease.resize(0))
  }

  /** What is known of a segment's side file, which has `bytes` by now. The caller extends it. */
  side(segment: SegmentId, bytes: number): SideFile {
    const side = this.#sides.get(segment)?.side ?? new SideFile()
    this.forgetSide(segment)
    for (const other of this.#sides.keys()) {
      if (this.#sideBytes + bytes <= this.#tuning.maxCachedSideBytes) break
      this.forgetSide(other)
    }
    // The objects of a small side file cost more than its bytes.
    const cost = Math.max(bytes, 1024)
    this.#sides.set(segment, { side, bytes: cost })
    this.#sideBytes += cost
    return side
  }

  /** Closes the files of segments. A file that is in use is closed afterwards. */
  async release(segments: Iterable<SegmentId>): Promise<void> {
    for (const segment of segments) {
      this.forgetSide(segment)
      for (const entry of [this.#files.log.get(segment), this.#files.side.get(segment)])
        if (entry) this.#evict(entry)
    }
    await Promise.all(this.#closing)
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.release(Array.from(this.#recent, ({ segment }) => segment))
  }

  #open(segment: SegmentId, kind: FileKind, path: string, mode: OpenMode): OpenFile {
    for (const other of this.#recent) {
      if (this.#recent.size < this.#tuning.maxOpenFiles) break
      if (other.users === 0) this.#evict(other)
    }
    const isWritable = mode !== 'read'
    const entry = {
      segment,
      kind,
      path,
      number: ++this.opens,
      isWritable,
      file: this.#disk.open(path, mode),
      users: 0,
      isEvicted: false,
    }
    // Its users get the error.
    entry.file.catch(() => this.#evict(entry))
    this.#files[kind].set(segment, entry)
    return entry
  }

  #evict(entry: OpenFile): void {
    if (entry.isEvicted) return
    entry.isEvicted = true
    this.#recent.delete(entry)
    this.#files[entry.kind].delete(entry.segment)
    if (entry.users === 0) this.#close(entry)
  }

  #close({ file, path }: OpenFile): void {
    const closing = file
      .then(
        (opened) => opened[Symbol.asyncDispose](),
        () => undefined,
      )
      .catch((error: unknown) => this.#onError(notDurable(path, error)))
      .finally(() => this.#closing.delete(closing))
    this.#closing.add(closing)
  }

  forgetSide(segment: SegmentId): void {
    this.#sideBytes -= this.#sides.get(segment)?.bytes ?? 0
    this.#sides.delete(segment)
  }
}

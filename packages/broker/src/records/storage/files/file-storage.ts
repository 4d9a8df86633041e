import { LogError } from '@quorate/log'
import { visitAll } from '../../../serial.ts'
import type { PartitionStorage, StorageSpace } from '../partition-log.ts'
import { FileLog, type LogHost } from './file-log.ts'
import { compareNames } from './layout.ts'
import { holdsSegments } from './log-directory.ts'
import { emptyRecord, foundLog, isForeign, Kind, stateOf } from './log-state.ts'
import { NameLocks } from './name-locks.ts'
import { recover } from './recover.ts'
import { StorageWriter, type WriterOptions } from './storage-writer.ts'
import { type LogContext, StoredLog } from './stored-log.ts'

/** Options of {@link FileStorage.open}. The directory exists, and the caller has locked it. */
export type FileStorageOptions = WriterOptions

/** Logs in directories of segment files, by name. docs/formats/partitions.md has the design. */
export class FileStorage implements PartitionStorage {
  readonly #writer: StorageWriter
  readonly #context: LogContext
  readonly #host: LogHost
  readonly #logs = new Map<string, StoredLog>()
  readonly #names = new NameLocks()

  private constructor(writer: StorageWriter) {
    this.#writer = writer
    this.#context = writer.context
    this.#host = {
      tuning: writer.context.tuning,
      throwIfClosed: () => writer.throwIfClosed(),
      commit: (log, change) => writer.commit(log, change),
      settle: (log) => writer.faults.explained(() => log.settle()),
      admitCopy: (log, segments) => writer.admitCopy(log, segments),
      onClose: ({ state }) => this.#names.release(state.name),
    }
  }

  /** Opens the storage in a directory, which may be empty. Unless it is new or damaged, this needs no free space. */
  static async open(options: FileStorageOptions): Promise<FileStorage> {
    const recovered = await recover(options)
    await recovered.prepare()
    const writer = new StorageWriter(options, recovered)
    const storage = new FileStorage(writer)
    await visitAll(recovered.logs, (state) => {
      const { name, previousName, segments } = state
      const isNew = segments.length === 0 && previousName === null && !recovered.hasDirectory(name)
      storage.#logs.set(name, new StoredLog(writer.context, state, { isNew }))
    })
    await writer.start(recovered, storage.#logs.values())
    return storage
  }

  get doubt(): PartitionStorage['doubt'] {
    return this.#writer.doubt
  }

  get writeWaitMs(): number {
    return this.#writer.waitMs
  }

  async names(): Promise<string[]> {
    this.#writer.throwIfClosed()
    return [...this.#logs.keys()].toSorted(compareNames)
  }

  isForeign(name: string): boolean {
    return isForeign(this.stored(name).state)
  }

  async open(name: string): Promise<FileLog> {
    const log = await this.#holding([name], true, async () => {
      const known = this.#logs.get(name) ?? (await this.#writer.faults.explained(() => this.#find(name)))
      if (known !== undefined) return known.check().then(() => known)
      const id = this.#takeId()
      const created = new StoredLog(this.#context, stateOf(emptyRecord(id, name)), { isNew: true })
      await this.#writer.commit(created, { kind: Kind.create, id, name, batches: [] })
      this.#logs.set(name, created)
      return created
    })
    return new FileLog(log, this.#host)
  }

  delete(name: string): Promise<void> {
    return this.#holding([name], false, async () => {
      const log = this.stored(name)
      await this.#writer.commit(log, { kind: Kind.delete, id: log.state.id, batches: [] })
      this.#logs.delete(name)
      this.#writer.retry()
    })
  }

  rename(from: string, to: string): Promise<void> {
    return this.#holding([from, to], false, async () => {
      const log = this.stored(from)
      if (this.#logs.has(to)) throw new LogError('LOG_EXISTS', `there is a log named ${to}`, { name: to })
      await this.#writer.commit(log, { kind: Kind.rename, id: log.state.id, name: to, batches: [] })
      this.#logs.delete(from)
      this.#logs.set(to, log)
      await this.#writer.confirmRename(log)
    })
  }

  space(): Promise<StorageSpace> {
    return this.#writer.space()
  }

  /** A log for offline work. @throws LOG_NOT_FOUND */
  stored(name: string): StoredLog {
    const log = this.#logs.get(name)
    if (log === undefined) throw new LogError('LOG_NOT_FOUND', `there is no log named ${name}`, { name })
    return log
  }

  /** Runs offline work on a stored log, while no background rewrite does, and commits the result. */
  repair<Result>(task: (commit: () => Promise<void>) => Promise<Result>): Promise<Result> {
    const commit = (): Promise<void> => this.#context.catalog.commit()
    return this.#writer.faults.explained(async () => {
      await this.#writer.endBackgroundWork()
      const result = await task(commit)
      await commit()
      return result
    })
  }

  close(): Promise<void> {
    return this.#writer.close(this.#names.running)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #holding<Result>(
    names: readonly string[],
    staysOpen: boolean,
    task: () => Promise<Result>,
  ): Promise<Result> {
    this.#writer.throwIfClosed()
    return this.#names.holding(names, staysOpen, task)
  }

  #takeId(): number {
    const { catalog } = this.#context
    catalog.summary = { ...catalog.summary, nextLogId: catalog.summary.nextLogId + 1 }
    return catalog.summary.nextLogId - 1
  }

  /** Lists a directory with segments that the start has not seen. */
  async #find(name: string): Promise<StoredLog | undefined> {
    if (!(await holdsSegments(this.#context, name))) return undefined
    const log = new StoredLog(this.#context, foundLog(this.#takeId(), name))
    this.#logs.set(name, log)
    await log.settle()
    await this.#context.catalog.commit()
    return log
  }
}

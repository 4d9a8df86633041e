import { type Cancel, limitRepeats, type Logger } from '@quorate/base'
import { LogError } from '@quorate/log'
import { errorMessage } from '../../errors.ts'
import { Admission } from '../admission.ts'
import { payloadBytes } from '../batch-list.ts'
import type { PartitionStorage, StorageSpace } from '../partition-log.ts'
import { isShortage } from './disk.ts'
import { FileLog, type LogHost } from './file-log.ts'
import { Journal } from './journal.ts'
import { directoryOf } from './layout.ts'
import { type Change, emptyRecord, Kind, stateOf } from './log-state.ts'
import { OpenFiles } from './open-files.ts'
import { recover, type Recovered, type RecoveryContext } from './recover.ts'
import { isUntidy } from './rewrite-plan.ts'
import { forEach } from '../../serial.ts'
import { type LogContext, StoredLog } from './stored-log.ts'
import { WriteBehind } from './write-behind.ts'

/** Options of {@link FileStorage.open}. The directory exists, and the caller has locked it. */
export interface FileStorageOptions extends RecoveryContext {
  readonly minFreeBytes: number
}

/** Leaves threads for the journal and for reads. */
const settlesAtOnce = 2

/** Logs in directories of segment files, made durable by one journal. docs/formats/partitions.md has the design. */
export class FileStorage implements PartitionStorage {
  readonly #context: LogContext
  readonly #host: LogHost
  readonly #logger: Logger
  readonly #admission: Admission
  readonly #writeBehind: WriteBehind
  readonly #logs = new Map<string, StoredLog>()
  /** The names that are open, or are being created, renamed or deleted. */
  readonly #busy = new Set<string>()
  /** Logs with changes that the catalog lacks. */
  readonly #changed = new Set<StoredLog>()
  /** Logs that may be due for a rewrite, each with the offset of its last replacement at the last tick, or -1. */
  readonly #untidy = new Map<StoredLog, number>()
  readonly #running = new Set<Promise<unknown>>()
  #journal!: Journal
  #tidying: Promise<void> | undefined
  #cancelTick: Cancel | undefined
  #failure: LogError | undefined
  #closed: Promise<void> | undefined

  private constructor(options: FileStorageOptions, { catalog, logs, changed }: Recovered) {
    const { path, disk, tuning, clock, minFreeBytes } = options
    const report = (error: unknown): void => void this.#explain(error)
    this.#logger = limitRepeats(options.logger, clock)
    this.#context = { ...options, catalog, openFiles: new OpenFiles(disk, tuning, report) }
    this.#writeBehind = new WriteBehind(tuning, report)
    this.#admission = new Admission({
      measure: () => disk.space(path),
      minFreeBytes,
      unwrittenBytes: () => this.#writeBehind.bytes,
    })
    this.#host = {
      tuning,
      throwIfClosed: () => this.#throwIfClosed(),
      commit: (log, change) => this.#commit(log, change),
      settle: (log) => this.#explained(() => log.settle()),
      onClose: ({ state }) => this.#busy.delete(state.name),
    }
    for (const state of logs) {
      const log = new StoredLog(this.#context, state)
      this.#logs.set(state.name, log)
      if (changed.has(state)) this.#changed.add(log)
      if (isUntidy(state)) this.#untidy.set(log, -1)
    }
  }

  /** Opens the storage in a directory, which may be empty. Unless it is new or damaged, this needs no free space. */
  static async open(options: FileStorageOptions): Promise<FileStorage> {
    const recovered = await recover(options)
    const storage = new FileStorage(options, recovered)
    try {
      await storage.#start(recovered)
      return storage
    } catch (error) {
      await storage.#release()
      throw error
    }
  }

  async names(): Promise<string[]> {
    this.#throwIfClosed()
    return [...this.#logs.keys()].toSorted(
      (one, other) => one.length - other.length || (one < other ? -1 : 1),
    )
  }

  async open(name: string): Promise<FileLog> {
    const log = await this.#holding([name], true, async () => {
      const known = this.#logs.get(name)
      if (known !== undefined) return known.check().then(() => known)
      const { catalog } = this.#context
      const id = catalog.summary.nextLogId
      catalog.summary = { ...catalog.summary, nextLogId: id + 1 }
      const created = new StoredLog(this.#context, stateOf(emptyRecord(id, name)))
      await this.#commit(created, { kind: Kind.create, id, name, batches: [] })
      this.#logs.set(name, created)
      return created
    })
    return new FileLog(log, this.#host)
  }

  delete(name: string): Promise<void> {
    return this.#holding([name], false, async () => {
      const log = this.stored(name)
      await this.#commit(log, { kind: Kind.delete, id: log.state.id, batches: [] })
      this.#logs.delete(name)
      this.#retry()
    })
  }

  rename(from: string, to: string): Promise<void> {
    return this.#holding([from, to], false, async () => {
      const log = this.stored(from)
      if (this.#logs.has(to)) throw new LogError('LOG_EXISTS', `there is a log named ${to}`, { name: to })
      await this.#commit(log, { kind: Kind.rename, id: log.state.id, name: to, batches: [] })
      this.#logs.delete(from)
      this.#logs.set(to, log)
      await this.#confirmRename(log)
    })
  }

  async space(): Promise<StorageSpace> {
    const space = await this.#admission.space()
    return { ...space, isFull: space.isFull || this.#writeBehind.isBlocked }
  }

  /** A log for offline work. @throws LOG_NOT_FOUND */
  stored(name: string): StoredLog {
    const log = this.#logs.get(name)
    if (log === undefined) throw new LogError('LOG_NOT_FOUND', `there is no log named ${name}`, { name })
    return log
  }

  /** Runs offline work on a stored log, while no background rewrite does, and commits the result. */
  repair<Result>(task: () => Promise<Result>): Promise<Result> {
    this.#cancelTick?.()
    return this.#explained(async () => {
      await this.#tidying
      const result = await task()
      await this.#context.catalog.commit()
      return result
    })
  }

  close(): Promise<void> {
    return (this.#closed ??= this.#close())
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #start({ catalog, end, hasDamage }: Recovered): Promise<void> {
    const { path, disk, tuning, clock } = this.#context
    const renamed = [...this.#logs.values()].filter(({ state }) => state.previousName !== null)
    for (const log of renamed) await log.moveDirectory()
    // Opening the journal repairs it, so what it has lost must be on record first.
    const skipped = end.nextSequence + 1
    if (hasDamage) await this.#checkpoint(skipped)
    const { totalBytes = Infinity } = await disk.space(path).catch(() => ({ totalBytes: undefined }))
    this.#journal = await Journal.open(
      {
        ...this.#context,
        marker: catalog.summary.marker,
        maxFileBytes: Math.max(
          tuning.journalStepBytes,
          Math.min(tuning.maxJournalFileBytes, Math.floor(totalBytes / 32)),
        ),
        checkpoint: (sequence) => this.#checkpoint(sequence),
        explain: (error) => this.#explain(error),
      },
      hasDamage ? { file: 0, position: 0, firstSequence: skipped, nextSequence: skipped } : end,
    )
    // A new storage cannot do without this commit. An old one has a good copy.
    if (!catalog.isMirrored)
      await catalog.commit().catch((error: unknown) => {
        if (!isShortage(error) || !catalog.exists) throw error
      })
    for (const log of renamed) await this.#confirmRename(log)
    for (const log of this.#changed)
      if (log.state.pending.length > 0) this.#writeBehind.add(log, log.state.pending)
    this.#scheduleTick(clock.now() + tuning.journalWipeMs)
  }

  /** Until this is durable, a restart would move the directory of a new log with the old name. */
  #confirmRename(log: StoredLog): Promise<void> {
    return this.#commit(log, { kind: Kind.renamed, id: log.state.id, batches: [] }).catch(
      (cause: unknown) => {
        throw this.#fail(cause)
      },
    )
  }

  async #holding<Result>(
    names: readonly string[],
    staysOpen: boolean,
    task: () => Promise<Result>,
  ): Promise<Result> {
    this.#throwIfClosed()
    for (const name of names) {
      directoryOf(name)
      if (this.#busy.has(name)) throw new LogError('LOG_LOCKED', `log ${name} is open`, { name })
    }
    for (const name of names) this.#busy.add(name)
    const running = task()
    this.#running.add(running)
    let isHeld = false
    try {
      const result = await running
      isHeld = staysOpen
      return result
    } finally {
      this.#running.delete(running)
      if (!isHeld) for (const name of names) this.#busy.delete(name)
    }
  }

  async #commit(log: StoredLog, change: Change): Promise<void> {
    const { kind, batches, offset } = change
    if (batches.length > 0) {
      for (let drained; (drained = this.#writeBehind.drained()) !== undefined;) await drained
      const admitted = this.#admission.admit(payloadBytes(batches), change.usesReserve)
      if (admitted !== undefined) await admitted
      if (this.#writeBehind.isBlocked) throw this.#failure ?? diskFull(undefined)
    }
    if (this.#failure !== undefined) throw this.#failure
    if (kind !== Kind.renamed) this.#throwIfClosed()
    const isAppend = kind === Kind.write && offset === undefined
    await this.#journal.commit(change, (sequence) => {
      this.#changed.add(log)
      const applied = log.apply(change, sequence)
      if (isAppend && batches.length > 0) this.#writeBehind.add(log, batches)
      return applied?.then(
        () => {
          if (kind === Kind.write && batches.length > 0) this.#writeBehind.add(log, batches)
          if (isUntidy(log.state) && !this.#untidy.has(log)) this.#untidy.set(log, -1)
        },
        // The change is durable, so not even a shortage can be reported as "nothing written".
        (error: unknown) => Promise.reject(this.#fail(error)),
      )
    })
  }

  /** Makes all changes before `sequence` durable outside the journal. */
  async #checkpoint(sequence: number, isClosing = false): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    const logs = [...this.#changed]
    this.#changed.clear()
    await forEach(logs, settlesAtOnce, (log) =>
      log.settle().catch((error: unknown) => {
        this.#changed.add(log)
        throw this.#explain(error) === this.#failure ? this.#failure : error
      }),
    )
    if (this.#failure !== undefined) throw this.#failure
    await this.#context.catalog.commit(sequence, isClosing)
  }

  #scheduleTick(wipeAtMs: number): void {
    const { clock, tuning } = this.#context
    this.#cancelTick = clock.setTimer(tuning.tickMs, () => {
      if (this.#failure !== undefined) return
      const isWipeDue = clock.now() >= wipeAtMs
      if (isWipeDue) this.#journal.wipe()
      this.#journal.tick()
      this.#retry()
      this.#tidying ??= this.#tidy().finally(() => (this.#tidying = undefined))
      this.#scheduleTick(isWipeDue ? clock.now() + tuning.journalWipeMs : wipeAtMs)
    })
  }

  #retry(): void {
    this.#admission.tick()
    this.#writeBehind.tick()
  }

  /** Rewrites the segments that are due, one at a time. */
  async #tidy(): Promise<void> {
    for (const [log, replacedBefore] of this.#untidy) {
      const { state } = log
      if (this.#closed !== undefined || this.#failure !== undefined) return
      // A compaction that is still running will replace more of the same segment.
      const replacedUpTo = state.replacements.at(-1)?.baseOffset ?? -1
      this.#untidy.set(log, replacedUpTo)
      if (!isUntidy(state) || state.isDamaged) this.#untidy.delete(log)
      else if (replacedUpTo >= 0 ? replacedUpTo === replacedBefore : log.isDue) {
        // A failed attempt would fill the reserve every second.
        if ((await this.space().catch(() => undefined))?.isFull) return
        await log.tidy().catch((error: unknown) => this.#explain(error))
      }
    }
  }

  #explained<Result>(task: () => Promise<Result>): Promise<Result> {
    return task().catch((error: unknown) => Promise.reject(this.#explain(error)))
  }

  /** Reports the failure of a write, and returns the error for those who waited for it. */
  #explain(err: unknown): LogError {
    if (!isShortage(err)) return this.#fail(err)
    this.#logger.error({ err }, 'the partition storage cannot write; it will try again')
    return diskFull(err)
  }

  /** After a failed write or sync, the files may differ from what the kernel shows. The next start repeats the journal. */
  #fail(cause: unknown): LogError {
    if (this.#failure !== undefined) return this.#failure
    const { path } = this.#context
    this.#logger.error({ err: cause }, 'the partition storage has failed, and takes no more changes')
    const message = `the partition storage in ${path} has failed: ${errorMessage(cause)}`
    return (this.#failure = new LogError('LOG_FAILED', message, { path }, { cause }))
  }

  #throwIfClosed(): void {
    if (this.#closed !== undefined) throw new LogError('LOG_CLOSED', 'the partition storage is closed')
  }

  async #close(): Promise<void> {
    this.#cancelTick?.()
    await Promise.allSettled([...this.#running, this.#tidying])
    await this.#journal.idle()
    await this.#writeBehind.close()
    // If this fails, the journal still has everything.
    await this.#checkpoint(this.#journal.nextSequence, true).catch((error: unknown) => this.#explain(error))
    await this.#release()
  }

  async #release(): Promise<void> {
    await (this.#journal as Journal | undefined)?.close()
    await this.#context.openFiles.close()
  }
}

function diskFull(cause: unknown): LogError {
  const reason = cause === undefined ? 'earlier batches cannot be written' : errorMessage(cause)
  return new LogError(
    'LOG_DISK_FULL',
    `the disk is full (${reason}): free some space or delete old data`,
    {},
    { cause },
  )
}

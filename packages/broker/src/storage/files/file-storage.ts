import { backgroundClock, type Cancel, type Clock, limitRepeats, type Logger } from '@quorate/base'
import { LogError } from '@quorate/log'
import { Admission } from '../admission.ts'
import { payloadBytes } from '../batch-list.ts'
import type { PartitionStorage, StorageSpace } from '../partition-log.ts'
import { Checkpoints } from './checkpoints.ts'
import { isExhaustion, isShortage, withRemedy } from './disk-errors.ts'
import { FileLog, type LogHost } from './file-log.ts'
import { Journal } from './journal.ts'
import { compareNames, directoryOf } from './layout.ts'
import { holdsSegments, NewDirectories } from './log-directory.ts'
import { type Change, emptyRecord, foundLog, isForeign, Kind, stateOf } from './log-state.ts'
import { OpenFiles } from './open-files.ts'
import { recover, type Recovered, type RecoveryContext } from './recover.ts'
import type { TornGroup } from './replay.ts'
import { type LogContext, StoredLog } from './stored-log.ts'
import { Tidier } from './tidier.ts'
import { WaitTime } from './wait-time.ts'
import { Witness } from './witness.ts'
import { WriteBehind } from './write-behind.ts'

/** Options of {@link FileStorage.open}. The directory exists, and the caller has locked it. */
export interface FileStorageOptions extends RecoveryContext {
  readonly minFreeBytes: number
  /** Paces the witness, which must follow the journal even while `clock` holds the background work. @default the machine's */
  readonly witnessClock?: Clock
}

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
  readonly #checkpoints: Checkpoints
  readonly #waitTime: WaitTime
  readonly #tidier: Tidier
  readonly #witness: Witness
  readonly #running = new Set<Promise<unknown>>()
  #journal!: Journal
  /** A discarded group stays in the journal until its doubt is cleared, so that another start finds the same logs in doubt. */
  #discarded: { readonly group: TornGroup; readonly logs: Recovered['doubted'] } | undefined
  #erasing: Promise<void> | undefined
  #watching: Promise<void> | undefined
  #cancelTick: Cancel | undefined
  /** The files may differ from what the kernel shows, so nothing more goes to the catalog. */
  #failure: LogError | undefined
  /** Why changes are refused for good. */
  #refusal: LogError | undefined
  #lastShortage: unknown
  #closed: Promise<void> | undefined

  private constructor(options: FileStorageOptions, { catalog, testimony, logs, changed }: Recovered) {
    const { path, disk, tuning, clock, minFreeBytes, witnessClock = backgroundClock } = options
    const report = (error: unknown): void => void this.#explain(error)
    this.#logger = limitRepeats(options.logger, clock)
    const admitFiles = (): Promise<void> => this.#admission.admitFiles()
    const openFiles = new OpenFiles(disk, tuning, report)
    this.#context = { ...options, catalog, openFiles, directories: new NewDirectories(options), admitFiles }
    this.#witness = new Witness(
      { ...options, clock: witnessClock },
      catalog.summary.marker,
      testimony,
      report,
    )
    this.#writeBehind = new WriteBehind(tuning, report)
    this.#waitTime = new WaitTime(clock)
    this.#checkpoints = new Checkpoints({
      catalog,
      openFiles,
      writeBehind: this.#writeBehind,
      throwIfFailed: () => {
        if (this.#failure !== undefined) throw this.#failure
      },
      onError: report,
    })
    this.#admission = new Admission({
      measure: () => disk.space(path),
      minFreeBytes,
      unwrittenBytes: () => this.#writeBehind.bytes,
    })
    const isStopped = (): boolean => this.#closed !== undefined || this.#refusal !== undefined
    this.#tidier = new Tidier({ admission: this.#admission, isStopped, onError: report })
    this.#host = {
      tuning,
      throwIfClosed: () => this.#throwIfClosed(),
      commit: (log, change) => this.#commit(log, change),
      settle: (log) => this.#explained(() => log.settle()),
      admitCopy: async (log, segments) => {
        if (await this.#tidier.hasRoomFor(log, segments)) return
        const message = 'the disk has no room beyond its reserve to rewrite a segment, so compaction waits'
        this.#logger.warn({ log: log.state.name }, message)
        throw new LogError('LOG_DISK_FULL', message, { name: log.state.name })
      },
      onClose: ({ state }) => this.#busy.delete(state.name),
    }
    for (const state of logs) {
      const log = new StoredLog(this.#context, state)
      this.#logs.set(state.name, log)
      if (changed.has(state)) this.#checkpoints.changed.add(log)
      this.#tidier.changed(log)
    }
  }

  /** Opens the storage in a directory, which may be empty. Unless it is new or damaged, this needs no free space. */
  static async open(options: FileStorageOptions): Promise<FileStorage> {
    const recovered = await recover(options)
    await recovered.prepare()
    const storage = new FileStorage(options, recovered)
    try {
      await storage.#start(recovered)
      return storage
    } catch (error) {
      await storage.#release()
      throw error
    }
  }

  get doubt(): PartitionStorage['doubt'] {
    if (!this.#witness.isInDoubt && this.#discarded === undefined) return undefined
    const clear = async (): Promise<void> => {
      await this.#erase({ keepsDoubt: false })
      await this.#witness.setDoubt(false)
    }
    return { logs: this.#discarded?.logs, clear }
  }

  get writeWaitMs(): number {
    return this.#waitTime.totalMs
  }

  async names(): Promise<string[]> {
    this.#throwIfClosed()
    return [...this.#logs.keys()].toSorted(compareNames)
  }

  isForeign(name: string): boolean {
    return isForeign(this.stored(name).state)
  }

  async open(name: string): Promise<FileLog> {
    const log = await this.#holding([name], true, async () => {
      const known = this.#logs.get(name) ?? (await this.#explained(() => this.#find(name)))
      if (known !== undefined) return known.check().then(() => known)
      const id = this.#takeId()
      const created = new StoredLog(this.#context, stateOf(emptyRecord(id, name)), { isNew: true })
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
  repair<Result>(task: (commit: () => Promise<void>) => Promise<Result>): Promise<Result> {
    const commit = (): Promise<void> => this.#context.catalog.commit()
    this.#cancelTick?.()
    return this.#explained(async () => {
      await this.#tidier.running
      await this.#journal.idle()
      const result = await task(commit)
      await commit()
      return result
    })
  }

  close(): Promise<void> {
    return (this.#closed ??= this.#close())
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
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

  async #start({ catalog, end, hasDamage, hasGap, doubted }: Recovered): Promise<void> {
    const { path, disk, tuning, clock } = this.#context
    const renamed = [...this.#logs.values()].filter(({ state }) => state.previousName !== null)
    for (const log of renamed) await log.moveDirectory()
    // Opening the journal repairs it, so what it has lost must be on record first.
    if (hasGap || (end.torn && doubted === undefined)) await this.#witness.setDoubt(true)
    const skipped = end.nextSequence + 1
    if (hasDamage) await this.#checkpoints.run(skipped)
    const { totalBytes = Infinity } = await disk.space(path).catch(() => ({ totalBytes: undefined }))
    const fitting = (bytes: number): number =>
      Math.max(tuning.journalStepBytes, Math.min(bytes, Math.floor(totalBytes / 32)))
    const { marker, firstSequence } = catalog.summary
    this.#journal = await Journal.open(
      {
        ...this.#context,
        marker,
        fileBytes: fitting(tuning.maxJournalFileBytes),
        maxFileBytes: fitting(2 * tuning.maxJournalFileBytes),
        changedLogs: () => this.#checkpoints.changed.size,
        // A copy of the catalog that lacks the last commit still needs the other file.
        isOtherFree: firstSequence >= end.firstSequence && (catalog.isMirrored || !catalog.exists),
        checkpoint: (sequence, progress) => this.#checkpoints.run(sequence, { progress }),
        waitTime: this.#waitTime,
        onGroup: (sequence) => this.#witness.advance(sequence),
        explain: (error) => this.#explain(error),
      },
      hasDamage ? { file: 0, position: 0, firstSequence: skipped, nextSequence: skipped } : end,
    )
    if (end.torn && !hasDamage) this.#discarded = { group: end.torn, logs: doubted }
    if (doubted === undefined) await this.#erase({ keepsDoubt: true })
    // A new storage cannot do without this commit. An old one has a good copy.
    if (!catalog.isMirrored)
      await catalog.commit().catch((error: unknown) => {
        if (!isShortage(error) || !catalog.exists) throw error
      })
    for (const log of renamed) await this.#confirmRename(log)
    for (const log of this.#checkpoints.changed)
      if (log.state.pending.length > 0) this.#writeBehind.add(log, log.state.pending)
    const wasReplayed = end.nextSequence > firstSequence
    // Not at once: the syncs of its checkpoint would delay the broker, which is about to open every log.
    this.#scheduleTick(clock.now() + tuning.journalWipeMs / (wasReplayed ? 5 : 1))
  }

  /** Erases the discarded group, if there is one. The witness can keep its doubt only for the whole storage. */
  async #erase({ keepsDoubt }: { readonly keepsDoubt: boolean }): Promise<void> {
    const erase = async ({ group }: { readonly group: TornGroup }): Promise<void> => {
      if (keepsDoubt) await this.#witness.setDoubt(true)
      await this.#journal.erase(group).catch((error: unknown) => Promise.reject(this.#fail(error)))
      this.#discarded = undefined
    }
    if (this.#discarded !== undefined) await (this.#erasing ??= erase(this.#discarded))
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
    if (this.#discarded !== undefined) await this.#erase({ keepsDoubt: true })
    if (batches.length > 0) {
      for (let drained; (drained = this.#writeBehind.drained()) !== undefined;)
        await this.#waitTime.during(drained)
      const admitted = this.#admission.admit(payloadBytes(batches), change.usesReserve)
      if (admitted !== undefined) await admitted
      if (this.#writeBehind.isBlocked) throw this.#refusal ?? diskFull(this.#lastShortage)
    }
    if (this.#refusal !== undefined) throw this.#refusal
    if (kind !== Kind.renamed) this.#throwIfClosed()
    const isAppend = kind === Kind.write && offset === undefined
    const onDurable = (sequence: number): Promise<void> | undefined => {
      this.#checkpoints.changed.add(log)
      const applied = log.apply(change, sequence)
      if (isAppend && batches.length > 0) this.#writeBehind.add(log, batches)
      return applied?.then(
        () => {
          if (kind === Kind.write && batches.length > 0) this.#writeBehind.add(log, batches)
          this.#tidier.changed(log)
        },
        // The change is durable, so not even a shortage can be reported as "nothing written".
        (error: unknown) => Promise.reject(this.#fail(error)),
      )
    }
    try {
      await this.#journal.commit(change, onDurable)
    } catch (error) {
      log.markDamaged(error)
      this.#checkpoints.changed.add(log)
      log.throwIfDamaged()
    }
  }

  #scheduleTick(wipeAtMs: number): void {
    const { clock, tuning } = this.#context
    this.#cancelTick = clock.setTimer(tuning.tickMs, () => {
      if (this.#refusal !== undefined) return
      const isWipeDue = clock.now() >= wipeAtMs && this.#discarded === undefined
      if (isWipeDue) this.#journal.wipe()
      this.#journal.tick()
      this.#retry()
      this.#tidier.tick()
      this.#watching ??= this.#watchJournal()
        .catch((error: unknown) => void this.#explain(error))
        .finally(() => (this.#watching = undefined))
      this.#scheduleTick(isWipeDue ? clock.now() + tuning.journalWipeMs : wipeAtMs)
    })
  }

  #retry(): void {
    this.#admission.tick()
    this.#writeBehind.tick()
  }

  /** A journal that was removed makes nothing durable, so its changes go to the segments at once. */
  async #watchJournal(): Promise<void> {
    await this.#witness.sync()
    if (await this.#journal.hasNames()) return
    this.#refuse(new Error('a file of its journal has been removed'))
    await this.#journal.idle()
    await this.#erase({ keepsDoubt: true })
    await this.#checkpoints.run(this.#journal.nextSequence, { isClosing: true })
  }

  #explained<Result>(task: () => Promise<Result>): Promise<Result> {
    return task().catch((error: unknown) => Promise.reject(this.#explain(error)))
  }

  /** Reports the failure of a write, and returns the error for those who waited for it. */
  #explain(err: unknown): LogError {
    if (!isShortage(err)) return this.#fail(err)
    this.#lastShortage = err
    this.#logger.error(
      { err, reason: withRemedy(err) },
      'the partition storage cannot write; it will try again',
    )
    return diskFull(err)
  }

  /** The next start repeats the journal. */
  #fail(cause: unknown): LogError {
    return (this.#failure ??= this.#refuse(cause))
  }

  #refuse(cause: unknown): LogError {
    const { path } = this.#context
    this.#logger.error({ err: cause }, 'the partition storage has failed, and takes no more changes')
    const message = `the partition storage in ${path} has failed: ${withRemedy(cause)}`
    return (this.#refusal = new LogError('LOG_FAILED', message, { path }, { cause }))
  }

  #throwIfClosed(): void {
    if (this.#closed !== undefined) throw new LogError('LOG_CLOSED', 'the partition storage is closed')
  }

  async #close(): Promise<void> {
    this.#cancelTick?.()
    await Promise.allSettled([...this.#running, this.#tidier.running, this.#watching, this.#erasing])
    await this.#journal.finishWrites()
    await this.#writeBehind.close()
    // If this fails, the journal still has everything.
    if (this.#discarded === undefined)
      await this.#checkpointForClose().catch((error: unknown) => this.#explain(error))
    await this.#release()
  }

  /** After `closeMs`, it leaves the rest to the next start. That finds a sealed journal and its witness, so nothing is in doubt. */
  async #checkpointForClose(): Promise<void> {
    const { clock, tuning } = this.#context
    const checkpoints = this.#checkpoints
    const run = (): Promise<boolean> => checkpoints.run(this.#journal.nextSequence, { isClosing: true })
    const cancel = clock.setTimer(tuning.closeMs, () => (checkpoints.isAbandoned = true))
    if (await this.#journal.idle().then(run).finally(cancel)) return
    // A journal that was removed leaves nothing to replay.
    checkpoints.isAbandoned = await this.#journal.hasNames()
    if (!checkpoints.isAbandoned) return void (await run())
    await this.#journal.seal()
    await this.#witness.sync()
    this.#logger.info(
      { logs: checkpoints.changed.size },
      'the partition storage is closed before its checkpoint has ended; the next start replays the journal',
    )
  }

  async #release(): Promise<void> {
    await (this.#journal as Journal | undefined)?.close()
    await this.#witness.close()
    await this.#context.openFiles.close()
  }
}

function diskFull(cause: unknown): LogError {
  const condition = isExhaustion(cause) ? 'the process lacks file descriptors or memory' : 'the disk is full'
  return new LogError('LOG_DISK_FULL', `${condition}: ${withRemedy(cause)}`, {}, { cause })
}

import type { Cancel, Clock, Logger } from '@quorate/base'
import { backgroundClock, limitRepeats } from '@quorate/base/internal'
import { LogError } from '@quorate/log'
import { visitAll } from '../../../serial.ts'
import { Admission } from '../admission.ts'
import { payloadBytes } from '../batch-list.ts'
import type { PartitionStorage, StorageSpace } from '../partition-log.ts'
import { Checkpoints } from './checkpoints.ts'
import { isShortage } from './disk-errors.ts'
import { Faults } from './faults.ts'
import { Journal } from './journal.ts'
import { NewDirectories } from './log-directory.ts'
import { type Change, Kind, type Segment } from './log-state.ts'
import { OpenFiles } from './open-files.ts'
import type { Recovered, RecoveryContext } from './recover.ts'
import type { TornGroup } from './replay.ts'
import type { LogContext, StoredLog } from './stored-log.ts'
import { Tidier } from './tidier.ts'
import { WaitTime } from './wait-time.ts'
import { Witness } from './witness.ts'
import { WriteBehind } from './write-behind.ts'

/** What a {@link StorageWriter} works with. */
export interface WriterOptions extends RecoveryContext {
  readonly minFreeBytes: number
  /** Paces the witness, which must follow the journal even while `clock` holds the background work. @default the machine's */
  readonly witnessClock?: Clock
}

/** Takes the changes of all logs to the disk: first to the journal, and later to their segments and the catalog. */
export class StorageWriter {
  readonly context: LogContext
  readonly faults: Faults
  readonly #logger: Logger
  readonly #admission: Admission
  readonly #writeBehind: WriteBehind
  readonly #checkpoints: Checkpoints
  readonly #waitTime: WaitTime
  readonly #tidier: Tidier
  readonly #witness: Witness
  #journal!: Journal
  /** A discarded group stays in the journal until its doubt is cleared, so that another start finds the same logs in doubt. */
  #discarded: { readonly group: TornGroup; readonly logs: Recovered['doubted'] } | undefined
  #erasing: Promise<void> | undefined
  #watching: Promise<void> | undefined
  #cancelTick: Cancel | undefined
  #closed: Promise<void> | undefined

  constructor(options: WriterOptions, { catalog, testimony }: Recovered) {
    const { path, disk, tuning, clock, minFreeBytes, witnessClock = backgroundClock } = options
    this.#logger = limitRepeats(options.logger, clock)
    this.faults = new Faults(path, this.#logger)
    const report = this.faults.explain
    const admitFiles = (): Promise<void> => this.#admission.admitFiles()
    const openFiles = new OpenFiles(disk, tuning, report)
    this.context = { ...options, catalog, openFiles, directories: new NewDirectories(options), admitFiles }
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
        if (this.faults.failure !== undefined) throw this.faults.failure
      },
      onError: report,
    })
    this.#admission = new Admission({
      measure: () => disk.space(path),
      minFreeBytes,
      unwrittenBytes: () => this.#writeBehind.bytes,
    })
    const isStopped = (): boolean => this.#closed !== undefined || this.faults.refusal !== undefined
    this.#tidier = new Tidier({ admission: this.#admission, isStopped, onError: report })
  }

  get doubt(): PartitionStorage['doubt'] {
    if (!this.#witness.isInDoubt && this.#discarded === undefined) return undefined
    const clear = async (): Promise<void> => {
      await this.#erase({ keepsDoubt: false })
      await this.#witness.setDoubt(false)
    }
    return { logs: this.#discarded?.logs, clear }
  }

  get waitMs(): number {
    return this.#waitTime.totalMs
  }

  /** Continues the journal where the recovery has ended. After a failure, it has released its files. */
  async start(recovered: Recovered, logs: Iterable<StoredLog>): Promise<void> {
    const renamed: StoredLog[] = []
    await visitAll(logs, (log) => {
      if (log.state.previousName !== null) renamed.push(log)
      if (recovered.changed.has(log.state)) this.#checkpoints.changed.add(log)
      this.#tidier.changed(log)
    })
    try {
      await this.#start(recovered, renamed)
    } catch (error) {
      await this.#release()
      throw error
    }
  }

  async space(): Promise<StorageSpace> {
    const space = await this.#admission.space()
    return { ...space, isFull: space.isFull || this.#writeBehind.isBlocked }
  }

  /** See `LogHost.admitCopy`. */
  async admitCopy(log: StoredLog, segments: readonly Segment[]): Promise<void> {
    if (await this.#tidier.hasRoomFor(log, segments)) return
    const message = 'the disk has no room beyond its reserve to rewrite a segment, so compaction waits'
    this.#logger.warn({ log: log.state.name }, message)
    throw new LogError('LOG_DISK_FULL', message, { name: log.state.name })
  }

  /** Until this is durable, a restart would move the directory of a new log with the old name. */
  confirmRename(log: StoredLog): Promise<void> {
    return this.commit(log, { kind: Kind.renamed, id: log.state.id, batches: [] }).catch((cause: unknown) => {
      throw this.faults.fail(cause)
    })
  }

  async commit(log: StoredLog, change: Change): Promise<void> {
    const { kind, batches, offset } = change
    if (this.#discarded !== undefined) await this.#erase({ keepsDoubt: true })
    if (batches.length > 0) {
      for (let drained; (drained = this.#writeBehind.drained()) !== undefined;)
        await this.#waitTime.during(drained)
      const admitted = this.#admission.admit(payloadBytes(batches), change.usesReserve)
      if (admitted !== undefined) await admitted
      if (this.#writeBehind.isBlocked) throw this.faults.blockage
    }
    if (this.faults.refusal !== undefined) throw this.faults.refusal
    if (kind !== Kind.renamed) this.throwIfClosed()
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
        (error: unknown) => Promise.reject(this.faults.fail(error)),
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

  /** Tries again what a full disk has refused. */
  retry(): void {
    this.#admission.tick()
    this.#writeBehind.tick()
  }

  async endBackgroundWork(): Promise<void> {
    this.#cancelTick?.()
    await this.#tidier.running
    await this.#journal.idle()
  }

  throwIfClosed(): void {
    if (this.#closed !== undefined) throw new LogError('LOG_CLOSED', 'the partition storage is closed')
  }

  /** @param running - tasks that may still commit, and whose callers get their errors */
  close(running: Iterable<Promise<unknown>>): Promise<void> {
    return (this.#closed ??= this.#close(running))
  }

  async #start(
    { catalog, end, hasDamage, hasGap, doubted }: Recovered,
    renamed: readonly StoredLog[],
  ): Promise<void> {
    const { path, disk, tuning, clock } = this.context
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
        ...this.context,
        marker,
        fileBytes: fitting(tuning.maxJournalFileBytes),
        maxFileBytes: fitting(2 * tuning.maxJournalFileBytes),
        changedLogs: () => this.#checkpoints.changed.size,
        // A copy of the catalog that lacks the last commit still needs the other file.
        isOtherFree: firstSequence >= end.firstSequence && (catalog.isMirrored || !catalog.exists),
        checkpoint: (sequence, progress) => this.#checkpoints.run(sequence, { progress }),
        waitTime: this.#waitTime,
        onGroup: (sequence) => this.#witness.advance(sequence),
        explain: this.faults.explain,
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
    for (const log of renamed) await this.confirmRename(log)
    await visitAll(this.#checkpoints.changed, (log) => {
      if (log.state.pending.length > 0) this.#writeBehind.add(log, log.state.pending)
    })
    this.#writeBehind.replayed()
    const wasReplayed = end.nextSequence > firstSequence
    // Not at once: the syncs of its checkpoint would delay the broker, which is about to open every log.
    this.#scheduleTick(clock.now() + tuning.journalWipeMs / (wasReplayed ? 5 : 1))
  }

  /** Erases the discarded group, if there is one. The witness can keep its doubt only for the whole storage. */
  async #erase({ keepsDoubt }: { readonly keepsDoubt: boolean }): Promise<void> {
    const erase = async ({ group }: { readonly group: TornGroup }): Promise<void> => {
      if (keepsDoubt) await this.#witness.setDoubt(true)
      await this.#journal.erase(group).catch((error: unknown) => Promise.reject(this.faults.fail(error)))
      this.#discarded = undefined
    }
    if (this.#discarded !== undefined) await (this.#erasing ??= erase(this.#discarded))
  }

  #scheduleTick(wipeAtMs: number): void {
    const { clock, tuning } = this.context
    this.#cancelTick = clock.setTimer(tuning.tickMs, () => {
      if (this.faults.refusal !== undefined) return
      const isWipeDue = clock.now() >= wipeAtMs && this.#discarded === undefined
      if (isWipeDue) this.#journal.wipe()
      this.#journal.tick()
      this.retry()
      this.#tidier.tick()
      this.#watching ??= this.#watchJournal()
        .catch((error: unknown) => void this.faults.explain(error))
        .finally(() => (this.#watching = undefined))
      this.#scheduleTick(isWipeDue ? clock.now() + tuning.journalWipeMs : wipeAtMs)
    })
  }

  /** A journal that was removed makes nothing durable, so its changes go to the segments at once. */
  async #watchJournal(): Promise<void> {
    await this.#witness.sync()
    if (await this.#journal.hasNames()) return
    this.faults.refuse(new Error('a file of its journal has been removed'))
    await this.#journal.idle()
    await this.#erase({ keepsDoubt: true })
    await this.#checkpoints.run(this.#journal.nextSequence, { isClosing: true })
  }

  async #close(running: Iterable<Promise<unknown>>): Promise<void> {
    this.#cancelTick?.()
    await Promise.allSettled([...running, this.#tidier.running, this.#watching, this.#erasing])
    await this.#journal.finishWrites()
    await this.#writeBehind.close()
    // If this fails, the journal still has everything.
    if (this.#discarded === undefined)
      await this.#checkpointForClose().catch((error: unknown) => this.faults.explain(error))
    await this.#release()
  }

  /** After `closeMs`, it leaves the rest to the next start. That finds a sealed journal and its witness, so nothing is in doubt. */
  async #checkpointForClose(): Promise<void> {
    const { clock, tuning } = this.context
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
    await this.context.openFiles.close()
  }
}

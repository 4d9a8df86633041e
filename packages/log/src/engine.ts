import type { Clock, HardState } from '@quorate/base'
import type { Admission } from './disk/disk-space.ts'
import { LogError } from './errors.ts'
import { Housekeeping } from './housekeeping/housekeeping.ts'
import { policies } from './housekeeping/choose-segments.ts'
import { Reclaimer } from './housekeeping/reclaimer.ts'
import type { ReclaimPolicy } from './housekeeping/choose-segments.ts'
import type { Metrics } from './metrics.ts'
import { HighWater } from './recovery/high-water.ts'
import type { VerifyTables } from './scrub/scrub-tables.ts'
import type { Opener } from './sharing/opener.ts'
import type { LogObserver } from './volume/stored-log.ts'
import type { Volume } from './volume/volume.ts'
import { EncodeBuffers } from './writing/encode-buffers.ts'
import { GroupWriter } from './writing/group-writer.ts'
import type { WriterLimits } from './writing/group-writer.ts'
import { VolumeDisk } from './writing/volume-disk.ts'
import type { WritePlan } from './writing/write-plan.ts'
import { WriterMeter } from './writing/writer-meter.ts'

/** The validated options that apply to a whole volume. */
export interface EngineOptions extends WriterLimits {
  readonly clock: Clock
  readonly maxChunkBytes: number
  readonly housekeepingIntervalMs: number
  readonly highWaterIntervalMs: number
  readonly metrics?: Metrics | undefined
  readonly onError: (error: Error) => void
}

/** Closing flushes a larger active segment to a table, so that the next opening need not replay it. */
const maxUnflushedBytes = 1024 * 1024

/** How long after a removal its space is looked at. Removals often come in bursts. */
const reclaimDelayMs = 1000

/** A volume that is open for writing: its writer and its background work. */
export class Engine {
  readonly volume: Volume
  readonly writer: GroupWriter
  /** The sequence number of the last durable batch. */
  position: number
  /** The tails of the set. */
  readonly watchers = new Set<{ written(plan: WritePlan): void; failed(failure: Error): void }>()
  readonly #options: EngineOptions
  readonly #disk: VolumeDisk
  readonly #opener: Opener | undefined
  readonly #highWater: HighWater | undefined
  readonly #reclaimer: Reclaimer
  readonly #housekeeping: Housekeeping
  // An earlier process may have left some.
  #hasGarbage = true
  /** Whether something was removed since the last pass for a full disk. */
  #mayFreeMore = true
  readonly #admission: Admission | undefined
  #cancelReclaim: (() => void) | undefined
  #closing: Promise<void> | undefined

  /**
   * @param highWaterPath Given if the database is the log's own LevelDB.
   * @param opener Given if it is the caller's.
   */
  constructor(
    volume: Volume,
    options: EngineOptions,
    admission: Admission | undefined,
    highWaterPath: string | undefined,
    opener: Opener | undefined,
  ) {
    const { clock, metrics } = options
    const isOwn = highWaterPath !== undefined
    this.volume = volume
    this.position = volume.sequence - 1
    this.#options = options
    this.#admission = admission
    this.#opener = opener
    const disk = (this.#disk = new VolumeDisk(volume, { ownsMemtable: isOwn, opener }))
    this.#highWater = isOwn ? this.#openHighWater(highWaterPath) : undefined
    const writer = (this.writer = new GroupWriter({
      volume,
      disk,
      opener,
      limits: options,
      // LevelDB copies what it is given; a caller's database may keep it.
      buffers: new EncodeBuffers({ isReused: isOwn }),
      clock,
      admission,
      highWater: this.#highWater,
      meter: metrics && new WriterMeter(metrics, clock),
      events: {
        committed: (plan) => this.#committed(plan),
        sealed: () => this.#reclaimUnderLoad(),
        refused: () => {
          if (this.#mayFreeMore) this.#reclaimSoon()
        },
        failed: (failure) => this.#failed(failure),
      },
    }))
    this.#reclaimer = new Reclaimer({ volume, writer, disk, admission, clock })
    this.#housekeeping = new Housekeeping({
      clock,
      intervalMs: options.housekeepingIntervalMs,
      logs: () => this.#observers(),
      idle: () => writer.idle,
      hasGarbage: () => this.#hasGarbage,
      reclaim: () => this.#reclaim(policies.periodic),
      onError: (error) => this.report(error),
    })
  }

  /** It has failed, or another opener has outdated it. */
  get refusesWrites(): boolean {
    return this.writer.failure !== undefined || this.#opener?.isOutdated === true
  }

  /** {@link Opener.catchUp}. After a failed write the volume holds plans that were not stored, and is not reloaded. */
  async catchUp(): Promise<void> {
    if (this.writer.failure !== undefined && this.#opener?.isCurrent === false) throw this.writer.failure
    await this.#opener?.catchUp(this.volume)
  }

  /** Frees the space of dropped data now. @throws LOG_DISK_FULL, LOG_CORRUPT, LOG_FAILED, LOG_IO */
  compact(everything: boolean = false): Promise<void> {
    return this.#reclaim(everything ? policies.everything : policies.requested)
  }

  /**
   * Merges the small segments of earlier openings. A process may end before any housekeeping runs, and without closing, so opening
   * calls this once it has found no damage. A caller's database is left alone, because its tables cannot be verified.
   *
   * @returns false if a write has failed. The caller must open the log again, without a merge
   */
  async mergeSmallSegments(verifyTables: VerifyTables | undefined): Promise<boolean> {
    if (verifyTables !== undefined)
      await this.#reclaimer
        .mergeSmall(verifyTables, this.#options.maxChunkBytes)
        .catch((error: Error) => this.#options.onError(error))
    return this.writer.failure === undefined
  }

  /** Passes an error of background work to `onError`. Callers already know that a log has failed or is closed. */
  report(error: unknown): void {
    if (error instanceof LogError && (error.code === 'LOG_CLOSED' || error.code === 'LOG_FAILED')) return
    this.#options.onError(error as Error)
  }

  /** Finishes the writes, seals the active segment and records the last mark. Idempotent. @throws LOG_IO */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    const { volume, writer } = this
    this.#cancelReclaim?.()
    await Promise.all([this.#housekeeping.stop(), this.#reclaimer.stop(), this.#highWater?.stop()])
    await writer.close()
    const needsMark = this.#highWater?.isDirty === true
    const needsSummary = writer.failure === undefined && (volume.segmentBytes > 0 || needsMark)
    const opener = this.#opener
    if (needsSummary && (opener === undefined || (opener.hasWritten && opener.tryLock()))) {
      if (needsMark) volume.mark += 1
      const isLarge = volume.segmentBytes > maxUnflushedBytes
      // All data is durable without the summary: the next opening replays the segment.
      await (isLarge ? this.#disk.seal() : this.#disk.write([volume.putSummary()])).catch((cause: unknown) =>
        this.report(new LogError('LOG_IO', 'cannot write the last segment summary', {}, { cause })),
      )
      opener?.unlock()
    }
    await this.#disk.flushed()
    if (needsMark && writer.failure === undefined && this.#disk.failure === undefined)
      await this.#highWater.record(volume.mark).catch((error: LogError) => {
        // The caller removed the directory before closing, as tests often do. Nothing is left to protect.
        if ((error.cause as NodeJS.ErrnoException).code !== 'ENOENT') throw error
      })
  }

  #openHighWater(path: string): HighWater {
    const { volume } = this
    const { clock, metrics, highWaterIntervalMs } = this.#options
    const votes: [string, HardState][] = []
    for (const [name, { state }] of volume.logs)
      if (state.tail.hardState?.vote !== undefined) votes.push([name, state.tail.hardState])
    return new HighWater({
      path,
      votes,
      clock,
      intervalMs: highWaterIntervalMs,
      putMark: async () => {
        let mark = 0
        await this.writer.exclusive(async () => {
          await this.#disk.write([volume.putMark()])
          mark = volume.mark
        })
        return mark
      },
      onFailure: (error, isFinal) => {
        metrics?.add('log_high_water_failures', 1)
        this.report(error)
        if (isFinal) this.writer.fail(error)
      },
    })
  }

  #committed(plan: WritePlan): void {
    if (plan.operations.length === 0) return
    this.position = plan.position
    this.#highWater?.written()
    if (plan.leavesGarbage) {
      this.#hasGarbage = this.#mayFreeMore = true
      this.#reclaimSoon()
    }
    for (const watcher of this.watchers) watcher.written(plan)
  }

  #failed(failure: Error): void {
    for (const observer of [...this.#observers(), ...this.watchers]) observer.failed(failure)
  }

  #reclaim(policy: ReclaimPolicy): Promise<void> {
    this.#hasGarbage = false
    return this.#reclaimer.reclaim(policy).catch((error: unknown) => {
      this.#hasGarbage = true
      throw error
    })
  }

  #reclaimSoon(): void {
    if (this.#cancelReclaim !== undefined || this.#closing !== undefined) return
    this.#cancelReclaim = this.#options.clock.setTimer(reclaimDelayMs, () => {
      this.#cancelReclaim = undefined
      if (this.#reclaimer.isRunning) return this.#reclaimSoon()
      if (this.#admission?.isFull !== true) return this.#reclaimUnderLoad()
      this.#mayFreeMore = false
      this.#reclaim(policies.requested).catch((error) => this.report(error))
    })
  }

  #reclaimUnderLoad(): void {
    if (!this.#reclaimer.isRunning)
      this.#reclaimer.reclaim(policies.underLoad).catch((error) => this.report(error))
  }

  *#observers(): Generator<LogObserver> {
    for (const { observers } of this.volume.logs.values()) yield* observers
  }
}

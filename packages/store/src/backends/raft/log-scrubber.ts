import { type Clock, errorCode, type Logger, sleep, type Snapshots } from '@quorate/base'
import { guardedMetrics } from '@quorate/base/internal'
import type { Log } from '@quorate/log'
import { bounds, type Trouble } from '../../problems/problem.ts'

/** Dependencies of a {@link LogScrubber}. */
export interface LogScrubberOptions {
  readonly log: Pick<Log, 'scrub'>
  readonly snapshots: Pick<Snapshots, 'all' | 'contents'>
  /** 0 disables it. */
  readonly scrubBytesPerSecond: number
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
}

interface Metrics {
  set(name: 'store_log_damaged', value: number): void
  add(name: 'store_scrubbed_bytes', by: number): void
  record(name: never, value: number): void
}

/** Milliseconds between two checks whether there is old data, and from the end of a pass to the next. */
const idleMs = 1_000
const passIntervalMs = 86_400_000
const remedy = 'Take a backup now, and then replace the directory of this node'

/** Verifies the retained log and the snapshots in the background. Nothing else reads them until a node joins. */
export class LogScrubber {
  readonly #options: LogScrubberOptions
  readonly #metrics: Metrics | undefined
  readonly #closed = new AbortController()
  #running: Promise<void> | undefined
  /** The result of the last pass, or why there is none. */
  #trouble: Trouble | undefined
  #isDamaged = false
  #isUnreadable = false

  constructor(options: LogScrubberOptions) {
    this.#options = options
    this.#metrics = options.metrics && guardedMetrics(options.metrics, options.logger)
  }

  /** Whether the last complete pass found damage, or Raft has. */
  get isDamaged(): boolean {
    return this.#isDamaged || this.#isUnreadable
  }

  get trouble(): Trouble | undefined {
    if (!this.#isUnreadable || this.#isDamaged) return this.#trouble
    return {
      code: 'STORE_LOG_DAMAGED',
      message: `this node could not read its log for a follower. ${remedy}`,
    }
  }

  /** @param isRetained - whether the node retains log that its snapshots cover */
  start(isRetained: () => boolean): void {
    const { scrubBytesPerSecond, logger } = this.#options
    if (scrubBytesPerSecond <= 0) return
    this.#running ??= this.#run(isRetained).catch((err: unknown) => {
      if (this.#closed.signal.aborted) return
      logger.error({ err }, 'the verification of old data has stopped')
      this.#noteFailure(err)
    })
  }

  /** Raft could not read old data for a follower. That needs no scrub to be reported, and no later pass clears it. */
  unreadable(): void {
    if (this.#isUnreadable) return
    this.#isUnreadable = true
    this.#metrics?.set('store_log_damaged', 1)
  }

  async close(): Promise<void> {
    this.#closed.abort()
    await this.#running
  }

  async #run(isRetained: () => boolean): Promise<never> {
    const { clock, logger } = this.#options
    const { signal } = this.#closed
    for (let pauseMs = passIntervalMs; ; await sleep(clock, pauseMs, signal)) {
      do await sleep(clock, idleMs, signal)
      while (!isRetained())
      this.#metrics?.set('store_log_damaged', Number(this.isDamaged))
      pauseMs = passIntervalMs
      try {
        await this.#pass()
        this.#isDamaged = false
        this.#trouble = undefined
      } catch (err) {
        signal.throwIfAborted()
        if (isOfProcess(err)) {
          pauseMs = bounds.stallMs
          this.#noteFailure(err)
          continue
        }
        const message = `old data is damaged: ${(err as Error).message}. ${remedy}`
        this.#isDamaged = true
        this.#trouble = { code: 'STORE_LOG_DAMAGED', message, isLogged: true }
        logger.error({ code: 'STORE_LOG_DAMAGED', err }, message)
      }
      this.#metrics?.set('store_log_damaged', Number(this.isDamaged))
    }
  }

  #noteFailure(err: unknown): void {
    const message = `cannot verify old data: ${(err as Error).message}`
    if (!this.#isDamaged)
      this.#trouble = { code: 'STORE_MAINTENANCE_FAILED', message, details: { task: 'scrub' } }
  }

  async #pass(): Promise<void> {
    const { log, snapshots, clock, scrubBytesPerSecond: bytesPerSecond } = this.#options
    const { signal } = this.#closed
    let verified = 0
    let end = Infinity
    for await (const { stage, bytes, offset, endOffset } of log.scrub({ bytesPerSecond, signal, clock })) {
      this.#metrics?.add('store_scrubbed_bytes', bytes - verified)
      verified = bytes
      // The log may grow faster than it is verified.
      end = Math.min(end, endOffset)
      if (stage === 'batches' && offset >= end) break
    }
    for (const snapshot of snapshots.all) {
      try {
        for await (const { length } of snapshots.contents(snapshot, { signal })) {
          this.#metrics?.add('store_scrubbed_bytes', length)
          await sleep(clock, (1_000 * length) / bytesPerSecond, signal)
        }
      } catch (error) {
        if (errorCode(error) !== 'LOG_SNAPSHOT_NOT_FOUND') throw error
      }
    }
  }
}

/** Whether the process lacks descriptors, memory or permissions, which says nothing about the data. */
function isOfProcess(error: unknown): boolean {
  const codes = [errorCode(error), errorCode((error as Error | undefined)?.cause)]
  return codes.some((code) => ['EMFILE', 'ENFILE', 'ENOMEM', 'EACCES'].includes(code ?? ''))
}

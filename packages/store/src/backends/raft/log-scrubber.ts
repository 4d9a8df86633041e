import { type Clock, errorCode, guardedMetrics, type Logger, sleep, type Snapshots } from '@quorate/base'
import type { Log } from '@quorate/log'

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

/** Verifies the retained log and the snapshots in the background. Nothing else reads them until a node joins. */
export class LogScrubber {
  /** Whether the last pass failed. */
  isDamaged = false
  readonly #options: LogScrubberOptions
  readonly #metrics: Metrics | undefined
  readonly #closed = new AbortController()
  #running: Promise<void> | undefined

  constructor(options: LogScrubberOptions) {
    this.#options = options
    this.#metrics = options.metrics && guardedMetrics(options.metrics, options.logger)
  }

  /** @param isRetained - whether the node retains log that its snapshots cover */
  start(isRetained: () => boolean): void {
    const { scrubBytesPerSecond, logger } = this.#options
    if (scrubBytesPerSecond <= 0) return
    this.#running ??= this.#run(isRetained).catch((err: unknown) => {
      if (!this.#closed.signal.aborted) logger.error({ err }, 'the verification of old data has stopped')
    })
  }

  async close(): Promise<void> {
    this.#closed.abort()
    await this.#running
  }

  async #run(isRetained: () => boolean): Promise<never> {
    const { clock, logger } = this.#options
    const { signal } = this.#closed
    for (; ; await sleep(clock, passIntervalMs, signal)) {
      do await sleep(clock, idleMs, signal)
      while (!isRetained())
      this.#metrics?.set('store_log_damaged', Number(this.isDamaged))
      try {
        await this.#pass()
        this.isDamaged = false
      } catch (err) {
        signal.throwIfAborted()
        this.isDamaged = true
        const advice = 'Take a backup now, and then replace the directory of this node'
        logger.error(
          { code: 'STORE_LOG_DAMAGED', err },
          `old data is damaged: ${(err as Error).message}. ${advice}`,
        )
      }
      this.#metrics?.set('store_log_damaged', Number(this.isDamaged))
    }
  }

  async #pass(): Promise<void> {
    const { log, snapshots, clock, scrubBytesPerSecond: bytesPerSecond } = this.#options
    const { signal } = this.#closed
    let [verified, end] = [0, Infinity]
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

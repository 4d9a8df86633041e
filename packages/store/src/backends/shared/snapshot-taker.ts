import type { Logger } from '@quorate/base'
import type { LogReader } from './log-reader.ts'

/** Saves the snapshots of a shared log, one at a time. */
export class SnapshotTaker {
  readonly #intervalBytes: number
  #current: Promise<void> | undefined

  constructor(intervalBytes: number) {
    this.#intervalBytes = intervalBytes
  }

  /** @returns when it, or the one in progress, is durable */
  take(reader: LogReader): Promise<void> {
    return (this.#current ??= reader.makeSnapshot().finally(() => (this.#current = undefined)))
  }

  takeIfDue(reader: LogReader, logger: Logger): void {
    // A snapshot costs no more than what was written since the last one.
    const isDue = reader.bytesSinceSnapshot >= Math.max(this.#intervalBytes, reader.snapshotBytes)
    if (!isDue || this.#current !== undefined) return
    // A failed snapshot loses no data, because the log is retained.
    this.take(reader).catch((err: unknown) =>
      logger.warn({ err }, 'cannot save a snapshot; retrying after the next snapshot interval'),
    )
  }

  /** Resolves when none is in progress. */
  async idle(): Promise<void> {
    await this.#current?.catch(() => undefined)
  }
}

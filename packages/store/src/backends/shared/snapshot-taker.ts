import { type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import type { Position } from '../../protocol/ordering.ts'
import { entryOf } from './log-pages.ts'
import type { LogReader } from './log-reader.ts'
import type { Trouble } from '../../problems/problem.ts'

const pollMs = 20

/** Saves the snapshots of a shared log, one at a time. */
export class SnapshotTaker {
  /** Why the last snapshot that was due has failed, until one succeeds. */
  trouble: Trouble | undefined
  readonly #intervalBytes: number
  #current: Promise<void> | undefined

  constructor(intervalBytes: number) {
    this.#intervalBytes = intervalBytes
  }

  /** @returns when it, or the one in progress, is durable */
  take(reader: LogReader): Promise<void> {
    return (this.#current ??= reader
      .makeSnapshot()
      .then(() => (this.trouble = undefined))
      .finally(() => (this.#current = undefined)))
  }

  takeIfDue(reader: LogReader, logger: Logger): void {
    // A snapshot costs no more than what was written since the last one.
    const isDue = reader.bytesSinceSnapshot >= Math.max(this.#intervalBytes, reader.snapshotBytes)
    if (!isDue || this.#current !== undefined || !reader.canSnapshot) return
    // A failed snapshot loses no data, because the log is retained.
    this.take(reader).catch((err: unknown) => {
      const code = 'STORE_MAINTENANCE_FAILED'
      const message = 'cannot save a snapshot; retrying after the next snapshot interval'
      this.trouble = {
        code,
        message: `${message}: ${(err as Error).message}`,
        details: { task: 'snapshot' },
        isLogged: true,
      }
      if (errorCode(err) !== 'STORE_CLOSED') logger.warn({ code, err }, message)
    })
  }

  /** See `Ordering.purge`. @param reader - throws once the store is closed */
  async purge(reader: () => LogReader, position: Position, clock: Clock): Promise<boolean> {
    // The last entry is never deleted, and that of the mark may hold earlier batches. A heartbeat follows it at the latest.
    while (reader().last.number <= entryOf(position)) await sleep(clock, pollMs)
    await this.idle()
    await this.take(reader())
    return reader().deleteThrough(entryOf(position))
  }

  /** Resolves when none is in progress. */
  async idle(): Promise<void> {
    await this.#current?.catch(() => undefined)
  }
}

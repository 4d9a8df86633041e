import type { Batch, Offset } from '@quorate/base'
import type { Log, NewBatch } from '../log.ts'
import type { LogLimitOptions } from '../options.ts'

/** One log's share of {@link LogSet.append}. */
export interface SetAppend {
  /** An open log of the set. Each log may appear once in a call. */
  readonly log: Log
  /** May be empty, to make the write depend on `expectedEndOffset` alone. */
  readonly batches: readonly NewBatch[]
  /** The whole write is refused with LOG_CONFLICT unless the log ends here. @default any end */
  readonly expectedEndOffset?: Offset | undefined
}

/** Where a tail of a set begins and ends. */
export interface SetTailOptions {
  /** The `position` of the last batch that was processed. @default 0, the beginning */
  readonly after?: number
  /**
   * The last position to yield. The tail ends there even if that batch was deleted, so `until: set.position` reads up to the
   * present. @default no end
   */
  readonly until?: number
  /** Ends the iteration, also while it waits. */
  readonly signal?: AbortSignal
}

/** A batch in the write order of its set. */
export interface SetBatch {
  /** The name of its log. */
  readonly name: string
  readonly batch: Batch
  /** Ascends in call order across all logs, and stays the same after reopening. Positions may have gaps. */
  readonly position: number
}

/** Many logs in one database. They share its writer, and therefore its syncs. */
export interface LogSet extends AsyncDisposable {
  /** The position of the last durable batch of any log; 0 if there never was one. */
  readonly position: number

  /** The names of all logs, ordered by length and then by bytes. @throws LOG_CLOSED */
  names(): Promise<string[]>

  /**
   * Creates an empty log and resolves when it is on disk. It is not open.
   *
   * @throws LOG_EXISTS, LOG_LOCKED (it is open, or being created or deleted), LOG_CLOSED, LOG_FAILED, TypeError
   */
  create(name: string): Promise<void>

  /**
   * Opens a log and verifies its first and last chunk. Closing it does not affect the others.
   *
   * @param options Limits of this log that differ from the set's. A retention that is explicitly `undefined` has no limit.
   * @throws LOG_NOT_FOUND, LOG_LOCKED (it is open, or being created or deleted), LOG_DAMAGED, LOG_CLOSED, LOG_IO, TypeError
   */
  open(name: string, options?: LogLimitOptions): Promise<Log>

  /**
   * Deletes a log that is not open, atomically, and resolves when that is on disk. Its space is freed later.
   *
   * @throws LOG_NOT_FOUND, LOG_LOCKED, LOG_CLOSED, LOG_FAILED
   */
  delete(name: string): Promise<void>

  /**
   * Appends to several logs atomically: after a refusal or a crash, all of the batches are there or none.
   *
   * @param options.signal Withdraws the call while it waits; it has no effect once the write has started.
   * @returns the base offsets of the batches, for each element of `appends`
   * @throws what `Log.append` throws; TypeError for a log that is listed twice or was not opened by this set
   */
  append(appends: readonly SetAppend[], options?: { readonly signal?: AbortSignal }): Promise<Offset[][]>

  /**
   * Yields the batches of all logs, open or not, in write order: first the stored ones, then each new one when it is
   * durable. To resume, pass the last processed `position` as `after`.
   * The order is that of the calls, and the batches of one `append` are next to each other.
   *
   * Batches that were truncated or deleted before the tail reads them are skipped, and truncations are not reported.
   * The batches of a `replace` count as newly written. The tail holds up to one storage segment (32 MiB) in memory. It
   * ends at `until`, when the signal aborts, or when the set is closed.
   *
   * @throws TypeError for invalid options; while iterating, LOG_OFFSET_OUT_OF_RANGE (`after` is above `position`),
   *   LOG_CORRUPT, LOG_IO, and LOG_FAILED after the last durable batch
   */
  tail(options?: SetTailOptions): AsyncIterable<SetBatch>

  /** Frees the space of deleted and dropped data now. See `Log.compact`. */
  compact(): Promise<void>

  /** Closes every log, and the database if the set opened it. Idempotent. @throws LOG_IO (see `Log.close`) */
  close(): Promise<void>
}

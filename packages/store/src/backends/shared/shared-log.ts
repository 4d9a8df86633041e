import type { Logger } from '@quorate/base'

/** Identifies an entry and the whole history before it: a different history has a different id at this number. */
export interface EntryName {
  /** `open` creates entry 0. Each later entry has the next number. */
  readonly number: number
  /** A random integer below 2^53, chosen by the writer. Entry 0 has id 0. */
  readonly id: number
}

/** The unit of an append. */
export interface LogEntry extends EntryName {
  readonly bytes: Uint8Array
}

/** Consecutive entries, bounded in size. */
export interface LogPage {
  /** The entries, as {@link SharedLog.read} returns them. */
  readonly entries: readonly LogEntry[]
  /** False if the page reaches the end of the log. If true, the page holds an entry after the requested number. */
  readonly hasMore: boolean
}

/** A page as a caller's transaction sees it. */
export interface TransactionPage extends LogPage {
  /** False if the transaction reads from a snapshot that may lack committed entries, as at REPEATABLE READ. */
  readonly isCurrent: boolean
}

/** A complete snapshot. */
export interface StoredSnapshot {
  /** The last entry that the snapshot covers. */
  readonly at: EntryName
  /** The pieces in order, with their original boundaries. They may end early if a newer snapshot replaces this one. */
  readonly pieces: AsyncIterable<Uint8Array>
}

/**
 * A log in an external system, such as a database, that several processes append to conditionally.
 *
 * `sharedOrdering` builds a store's log backend from it. An append must be durable when it resolves, and reads must be
 * linearizable: do not read from a replica that can lag. Every call except `watch` must settle within a deadline.
 */
export interface SharedLog {
  /** The name of the store. Forwarded commands carry it with the id of the leader. @default '' */
  readonly name?: string
  /**
   * A random id that is stored with the log, by which clients notice another store at the same address. It must be known when `open`
   * resolves, be equal in all processes that have one, and change when the log is deleted and created again.
   *
   * @default absent: clients take this store for their own
   */
  readonly storeId?: string | undefined
  /**
   * Maximum size of an entry in bytes. An implementation that learns of a lower limit may reduce it before `append` rejects.
   * The leader then writes the pending commands in smaller entries.
   */
  readonly maxEntryBytes: number
  /** Why the log cannot grow without bound. Permanent history is refused with this reason. @default it can */
  readonly historyRefusal?: string
  /**
   * Whether the last read showed that committed entries may have been lost since the last `acceptRollback` of any process, for
   * example in a failover. Until a read has shown that, `append` must return false; `appendWithin` must until it is accepted.
   *
   * @default false: the system cannot tell
   */
  readonly mayBeRolledBack?: boolean
  /**
   * Estimates the system's clock now, in milliseconds since 1970, without a request. The store only reports a difference from its own.
   *
   * @default absent: the system does not tell its time
   */
  wallTime?(): number | undefined
  /** Durably records that the store has dealt with `mayBeRolledBack`. */
  acceptRollback?(): Promise<void>
  /**
   * Creates the log with entry 0 if it does not exist. Called once, before any other method.
   *
   * @param context - `logger` receives failures that do not fail a call
   */
  open(context?: { readonly logger: Logger }): Promise<void>
  /**
   * Calls `onAppended` with the number of each entry soon after any process appends it. Notifications may be lost. `Infinity`
   * means that entries may have been appended without a notification.
   *
   * @returns when `signal` aborts
   * @throws when the subscription is lost; the store calls `watch` again
   */
  watch(onAppended: (number: number) => void, signal: AbortSignal): Promise<void>
  /**
   * Appends `entry` if `after` is the last entry.
   *
   * @returns false if this call did not append it, also because an uncommitted entry holds its place
   * @throws if the outcome is unknown; the store sends the same entry again
   */
  append(after: EntryName, entry: LogEntry): Promise<boolean>
  /**
   * Like `append`, but inside a caller's transaction, such as a database connection after `BEGIN`. The entry commits or rolls
   * back with that transaction.
   *
   * @default absent: `store.within` throws STORE_TRANSACTION_UNSUPPORTED
   */
  appendWithin?(transaction: object, after: EntryName, entry: LogEntry): Promise<boolean>
  /**
   * Reads a page through a caller's transaction, so the page includes that transaction's uncommitted entries.
   *
   * @param timeoutMs - how long the engine may wait for locks
   * @default absent: each `store.within` handle remembers its own writes and does not notice a rollback
   */
  readWithin?(transaction: object, number: number, timeoutMs: number): Promise<TransactionPage>
  /**
   * Returns `count` entries in order, starting at `number` or at the first retained entry after it. Fewer entries mean that
   * the log ends there. The entry at `number` comes without its bytes: the caller only checks its id.
   */
  read(number: number, count: number): Promise<readonly LogEntry[]>
  /** Returns the newest snapshot, if there is one. */
  newestSnapshot(): Promise<StoredSnapshot | undefined>
  /** Stores a snapshot in place of older ones. It must not be visible before it is complete. A piece has at most 128 KiB. */
  saveSnapshot(at: EntryName, pieces: AsyncIterable<Uint8Array>): Promise<void>
  /** Deletes the entries before `number`, which is at most the number of the last entry. */
  deleteBefore(number: number): Promise<void>
  /**
   * Deletes the entries from `from` up to, but not including, `before` that have at most `maxBytes`: the heartbeats among the
   * entries that a permanent history retains. `append` must keep failing after an entry whose successor was deleted.
   *
   * @default absent: a permanent history keeps its heartbeats
   */
  deleteHeartbeats?(from: number, before: number, maxBytes: number): Promise<void>
  /** Releases resources. Called once, last. */
  close(): Promise<void>
}

/** A {@link SharedLog} that chooses how many entries a read returns, so that it can bound each response by bytes. */
export interface PagedSharedLog extends Omit<SharedLog, 'read'> {
  /** Returns entries as `read` does, but any number of them. */
  readPage(number: number): Promise<LogPage>
}

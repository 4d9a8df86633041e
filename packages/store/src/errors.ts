/** Codes of {@link StoreError}; docs/reference/errors/store.md says what to do about each. */
export type StoreErrorCode =
  | 'STORE_ANSWER_INVALID'
  | 'STORE_BACKUP_INVALID'
  | 'STORE_BACKUP_IO'
  | 'STORE_BATCH_TOO_LARGE'
  | 'STORE_CLOSED'
  | 'STORE_CONDITION_FAILED'
  | 'STORE_COPY_FAILED'
  | 'STORE_COMMAND_ASYNC'
  | 'STORE_COMMAND_FAILED'
  | 'STORE_COMMAND_MISPLACED'
  | 'STORE_COMMAND_UNKNOWN'
  | 'STORE_DEFINITION_CHANGED'
  | 'STORE_DEFINITION_INVALID'
  | 'STORE_DIRECTORY_INVALID'
  | 'STORE_DISK_FULL'
  | 'STORE_ERASURE_FAILED'
  | 'STORE_ERASURE_TOO_LARGE'
  | 'STORE_EVENT_UNREADABLE'
  | 'STORE_FAILED'
  | 'STORE_FOLD_FAILED'
  | 'STORE_HISTORY_DISABLED'
  | 'STORE_HISTORY_GONE'
  | 'STORE_HISTORY_INCOMPLETE'
  | 'STORE_HISTORY_LOST'
  | 'STORE_HISTORY_REPLACED'
  | 'STORE_HISTORY_UNSUPPORTED'
  | 'STORE_IDEMPOTENCY_MISMATCH'
  | 'STORE_INDEX_FAILED'
  | 'STORE_INDEX_PENDING'
  | 'STORE_INPUT_INVALID'
  | 'STORE_LOG_UNAVAILABLE'
  | 'STORE_MEMBERS_FIXED'
  | 'STORE_MEMBERS_REFUSED'
  | 'STORE_MEMORY_FULL'
  | 'STORE_MIGRATION_FAILED'
  | 'STORE_MOVED'
  | 'STORE_NO_LEADER'
  | 'STORE_NOT_AUTHORIZED'
  | 'STORE_NOT_LEADER'
  | 'STORE_OUTCOME_UNKNOWN'
  | 'STORE_OVERLOADED'
  | 'STORE_PROJECTION_FAILED'
  | 'STORE_PURGE_INCOMPLETE'
  | 'STORE_PURGE_UNSUPPORTED'
  | 'STORE_QUERY_INVALID'
  | 'STORE_READ_ONLY'
  | 'STORE_RECORD_INVALID'
  | 'STORE_RECORD_UNREADABLE'
  | 'STORE_REFUSAL_LOST'
  | 'STORE_RESTORE_FAILED'
  | 'STORE_RESTORE_INCOMPLETE'
  | 'STORE_RESULT_PURGED'
  | 'STORE_ROW_MISSING'
  | 'STORE_SNAPSHOT_INVALID'
  | 'STORE_SNAPSHOT_MISSING'
  | 'STORE_STATE_DIVERGED'
  | 'STORE_TAGS_INVALID'
  | 'STORE_TRANSACTION_TOO_LARGE'
  | 'STORE_TRANSACTION_UNSUPPORTED'
  | 'STORE_UNIQUE_VIOLATION'
  | 'STORE_UNREACHABLE'
  | 'STORE_UPGRADE_PENDING'
  | 'STORE_WRITE_MISPLACED'

/** Codes of conditions that a store logs. Without a `logger` they are emitted as process warnings. */
export type StoreWarningCode =
  | 'STORE_CHANGES_ADDED'
  | 'STORE_CLOCK_SKEW'
  | 'STORE_CLUSTER_SPLIT'
  | 'STORE_CONVERSION_INFERRED'
  | 'STORE_FOREIGN_DATA'
  | 'STORE_INDEX_DAMAGED'
  | 'STORE_LOG_DAMAGED'
  | 'STORE_LOG_ROLLED_BACK'
  | 'STORE_MEMORY_LOW'
  | 'STORE_NOT_A_VOTER'
  | 'STORE_REWRITE_BLOCKED'
  | 'STORE_RULE_VIOLATED'
  | 'STORE_STATE_MISMATCH'
  | 'STORE_VERSION_UNDECLARED'

/** An error of a store. `code` is stable, `message` is for people, and `details` is for programs. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
  readonly code: StoreErrorCode
  readonly details: Readonly<Record<string, unknown>>

  constructor(
    code: StoreErrorCode,
    message: string,
    details: Record<string, unknown> = {},
    options?: ErrorOptions,
  ) {
    super(message, options)
    this.code = code
    this.details = details
  }
}

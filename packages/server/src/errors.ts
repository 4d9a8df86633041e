/** Codes of {@link ServerError}; see docs/reference/errors/server.md. */
export type ServerErrorCode =
  | 'BOOTSTRAP_INVALID'
  | 'BOOTSTRAP_UNREACHABLE'
  | 'CLUSTER_ID_INVALID'
  | 'CLUSTER_ID_MISSING'
  | 'CONFIG_INVALID'
  | 'CONFIG_NOT_READABLE'
  | 'DIRECTORY_ALREADY_FORMATTED'
  | 'DIRECTORY_DAMAGED'
  | 'DIRECTORY_FOREIGN'
  | 'DIRECTORY_HALF_FORMATTED'
  | 'DIRECTORY_IN_USE'
  | 'DIRECTORY_NOT_EMPTY'
  | 'DIRECTORY_NOT_FORMATTED'
  | 'DIRECTORY_NOT_WRITABLE'
  | 'DRAIN_INCOMPLETE'
  | 'INTERRUPTED'
  | 'KAFKA_UNREACHABLE'
  | 'MODULE_INVALID'
  | 'NO_SPARE_NODE'
  | 'NODE_CLOSED'
  | 'NODE_FAILED'
  | 'NOT_A_KAFKA_CLUSTER'
  | 'PASSWORD_MISSING'
  | 'REASSIGNMENT_FILE_INVALID'
  | 'REASSIGNMENT_INCOMPLETE'
  | 'RECOVERY_NOT_CONFIRMED'
  | 'STOP_UNSAFE'
  | 'TLS_FILES_INVALID'
  | 'TOPICS_DIFFER'
  | 'TOPICS_FILE_INVALID'
  | 'TOPICS_FILE_NOT_READABLE'
  | 'USAGE'

/**
 * An error of the `quorate` program or of this package.
 *
 * `code` is stable. `message` says what failed and `action` what to do. Neither has a final
 * full stop, so that they can be printed on one line.
 */
export class ServerError extends Error {
  override readonly name = 'ServerError'
  readonly code: ServerErrorCode
  readonly action: string

  constructor(code: ServerErrorCode, message: string, action: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.action = action
  }
}

/** The cluster refused a request. `code` is Kafka's name for the error. */
export class RefusedError extends Error {
  override readonly name = 'RefusedError'
  readonly code: string

  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}

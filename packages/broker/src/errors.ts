import { errorCode } from '@quorate/base'
import { errorMessage, isInstance, propertyOf } from '@quorate/base/internal'

/**
 * The codes of {@link BrokerError}. BROKER_NOT_SERVING and BROKER_FETCH_REJECTED are codes of an `RpcError`.
 * docs/reference/errors/broker.md explains each.
 */
export type BrokerErrorCode =
  | 'BROKER_CATCH_UP_FAILED'
  | 'BROKER_CLOSED'
  | 'BROKER_DELTA_GAP'
  | 'BROKER_DISK_OUTDATED'
  | 'BROKER_FETCH_REJECTED'
  | 'BROKER_LOG_NOT_KEPT'
  | 'BROKER_METADATA_RESTORED'
  | 'BROKER_NOT_ENOUGH_REPLICAS'
  | 'BROKER_NOT_FOLLOWER'
  | 'BROKER_NOT_LEADER'
  | 'BROKER_NOT_SERVING'
  | 'BROKER_OUTCOME_UNKNOWN'
  | 'BROKER_PUBLISH_FAILED'
  | 'BROKER_REGISTRATION_REFUSED'
  | 'BROKER_REGISTRATION_TIMEOUT'
  | 'BROKER_REPLICA_RESUMED'
  | 'BROKER_SESSION_MISMATCH'
  | 'BROKER_SHARD_BUSY'
  | 'BROKER_STORAGE_FAILED'
  | 'BROKER_STORAGE_MISMATCH'
  | 'BROKER_STORAGE_NEW'
  | 'BROKER_STORE_FAILED'

/** An error of the broker. `code` is stable, and `details` holds the values that the message names. */
export class BrokerError extends Error {
  override readonly name = 'BrokerError'
  readonly code: BrokerErrorCode
  readonly details: Readonly<Record<string, unknown>>

  constructor(
    code: BrokerErrorCode,
    message: string,
    details: Record<string, unknown> = {},
    options?: ErrorOptions,
  ) {
    super(message, options)
    this.code = code
    this.details = details
  }
}

/** The error that stops a broker whose partition storage has failed. */
export function storageFailed(log: string, cause: unknown): BrokerError {
  const remedy = remedyFor(cause) ?? 'repair or replace the disk'
  const reason = errorMessage(cause)
  const message = `partition storage failed for ${log}: ${reason.replace(`; ${remedy}`, '')}; ${remedy}, then restart the broker`
  return new BrokerError('BROKER_STORAGE_FAILED', message, { log }, { cause })
}

const permissions =
  "give the broker's user the ownership of its data directory, and permission to read and write all of it"
const remedies: Readonly<Record<string, string>> = {
  EACCES: permissions,
  EPERM: permissions,
  EROFS: 'mount the file system for writing',
  EMFILE: 'raise the limit on open files (ulimit -n)',
  ENFILE: "raise the system's limit on open files",
  ENOMEM: 'give the process more memory',
  ENOSPC: 'free some space or inodes, or delete old data',
  EDQUOT: 'raise the disk quota, or delete old data',
}

/** What to do about an error, or one of its causes, that comes from the environment and not from a bad disk. */
export function remedyFor(error: unknown): string | undefined {
  return (
    remedies[errorCode(error) ?? ''] ??
    (isInstance(error, Error) ? remedyFor(propertyOf(error, 'cause')) : undefined)
  )
}

/** Whether a storage error says that one log has lost data, while the others keep working. */
export function isDamage(error: unknown): boolean {
  const code = errorCode(error)
  return code === 'LOG_DAMAGED' || code === 'LOG_CORRUPT'
}

/** Whether a storage lacked space, file descriptors or memory, and has changed nothing. */
export function isRefusal(error: unknown): boolean {
  const code = errorCode(error)
  return (
    code === 'LOG_DISK_FULL' ||
    (code === 'LOG_IO' && /^E(MFILE|NFILE|NOMEM)$/.test(errorCode((error as Error).cause) ?? ''))
  )
}

/** For `catch`: a refusal gives `false`. */
export function unlessRefused(error: unknown): false {
  if (isRefusal(error)) return false
  throw error
}

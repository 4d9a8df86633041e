import { errorCode, isInstance } from '@quorate/base'

/**
 * The codes of {@link BrokerError}. BROKER_NOT_SERVING and BROKER_FETCH_REJECTED are codes of an `RpcError`.
 * docs/reference/errors/broker.md explains each.
 */
export type BrokerErrorCode =
  | 'BROKER_CLOSED'
  | 'BROKER_DELTA_GAP'
  | 'BROKER_FETCH_REJECTED'
  | 'BROKER_LOG_NOT_KEPT'
  | 'BROKER_NOT_SERVING'
  | 'BROKER_PUBLISH_FAILED'
  | 'BROKER_REGISTRATION_REFUSED'
  | 'BROKER_REGISTRATION_TIMEOUT'
  | 'BROKER_STORAGE_FAILED'
  | 'BROKER_STORAGE_MISMATCH'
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
  const message = `partition storage failed for ${log}: ${errorMessage(cause)}; repair or replace the disk, then restart the broker`
  return new BrokerError('BROKER_STORAGE_FAILED', message, { log }, { cause })
}

/** Whether a storage error says that one log has lost data, while the others keep working. */
export function isDamage(error: unknown): boolean {
  const code = errorCode(error)
  return code === 'LOG_DAMAGED' || code === 'LOG_CORRUPT'
}

/** The message of any thrown value. */
export function errorMessage(error: unknown): string {
  return isInstance(error, Error) ? error.message : String(error)
}

import type { ErrorCode } from '../src/errors.ts'

export type { ErrorCode }

/**
 * Code of an `RpcError`: leadership was lost while the write was under way, so it may or may not be committed. Kafka
 * answers REQUEST_TIMED_OUT or NOT_CONTROLLER then, which do not say so.
 */
export const OUTCOME_UNKNOWN = 'OUTCOME_UNKNOWN'

/**
 * An operation refused a request; nothing was written for it. `code` is stable, `message` says what was wrong and what
 * to do. It reaches callers over the network as an `RpcError` with the same code.
 */
export class ControllerError extends Error {
  override readonly name = 'ControllerError'
  readonly code: ErrorCode
  readonly details: Readonly<Record<string, unknown>>

  constructor(code: ErrorCode, message: string, details: Record<string, unknown> = {}) {
    super(message)
    this.code = code
    this.details = details
  }
}

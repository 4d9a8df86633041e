/** Codes of {@link CoordinationError}; docs/reference/errors/coordination.md says what to do about each. */
export type CoordinationErrorCode =
  | 'COORDINATION_CLOSED'
  | 'COORDINATION_CONFIG_CHANGED'
  | 'COORDINATION_CONFIG_INVALID'
  | 'COORDINATION_LIMIT_EXCEEDED'
  | 'COORDINATION_LOCK_HELD'
  | 'COORDINATION_LOCK_NESTED'
  | 'COORDINATION_MEMBER_EXISTS'
  | 'COORDINATION_NAME_INVALID'
  | 'COORDINATION_SESSION_LOST'
  | 'COORDINATION_UNIT_REVOKED'
  | 'COORDINATION_UNREACHABLE'

/** An error of a cluster or a fleet. `code` is stable, `message` is for people, and `details` is for programs. */
export class CoordinationError extends Error {
  override readonly name = 'CoordinationError'
  readonly code: CoordinationErrorCode
  readonly details: Readonly<Record<string, unknown>>

  constructor(
    code: CoordinationErrorCode,
    message: string,
    details: Record<string, unknown> = {},
    options?: ErrorOptions,
  ) {
    super(message, options)
    this.code = code
    this.details = details
  }
}

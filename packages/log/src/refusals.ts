import { LogError } from './errors.ts'
import type { RecoveryReport } from './recovery-report.ts'

/** For the write that failed, for those that waited for it, and for all that come later. */
export function failedError(cause: unknown, isCallersDatabase: boolean = false): LogError {
  const message =
    'a write failed and the log accepts no more: reopen it to find out whether the writes in flight were stored'
  const advice = isCallersDatabase ? '. Close and reopen its database first' : ''
  return new LogError('LOG_FAILED', message + advice, {}, { cause })
}

/** The error of an opener that has missed a write of another opener in the same database. */
export function outdatedError(): LogError {
  const message =
    'another opener has changed this log in the same database: close this one, and open the log again'
  return new LogError('LOG_FAILED', message, { outdated: true })
}

/** The error for any call after `close`. */
export function closedError(what = 'the log'): LogError {
  return new LogError('LOG_CLOSED', `${what} is closed`)
}

/** For writes to a log that was opened to be read, or that is damaged. */
export function readOnlyError({ state }: RecoveryReport): LogError {
  const why = state === 'damaged' ? 'it is damaged' : 'it was opened with readOnly'
  return new LogError('LOG_READ_ONLY', `the log accepts no writes: ${why}`, { state })
}

/** An invalid request is refused alone. A log that cannot be read where it must change has failed. */
export function isRefusal(error: unknown): boolean {
  return error instanceof LogError && error.code !== 'LOG_CORRUPT' && error.code !== 'LOG_IO'
}

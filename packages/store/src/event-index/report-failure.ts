import { errorCode, type Logger } from '@quorate/base'
import { StoreError } from '../errors.ts'
import { IndexDamagedError } from './storage.ts'

/**
 * Logs why an index was closed.
 *
 * @param failures - how often that has happened in a row
 * @returns the error for calls that need the index; undefined if they should wait for its repair
 */
export function reportFailure(error: unknown, failures: number, logger: Logger): StoreError | undefined {
  const { message } = error as Error
  // Damage is repaired without failing any call, unless it keeps coming back.
  if (error instanceof IndexDamagedError && failures < 3) {
    const fields = { code: 'STORE_INDEX_DAMAGED', err: error }
    logger.warn(fields, `the event index is damaged, and is rebuilt from the log: ${message}`)
    return undefined
  }
  const failure =
    errorCode(error) === 'STORE_HISTORY_INCOMPLETE'
      ? (error as StoreError)
      : new StoreError(
          'STORE_INDEX_FAILED',
          `the event index is unavailable: ${message}`,
          {},
          { cause: error },
        )
  logger.error({ code: failure.code, err: error }, failure.message)
  return failure
}

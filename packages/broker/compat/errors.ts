import { isInstance } from '@quorate/base'

export { BrokerError, type BrokerErrorCode } from '../src/errors.ts'

/** The stable code of `error`, or its name if it has none; `undefined` for what is not an error. */
export function errorCode(error: unknown): string | undefined {
  if (!isInstance(error, Error)) return undefined
  return 'code' in error && typeof error.code === 'string' ? error.code : error.name
}

/** What `error` says. */
export function errorMessage(error: unknown): string {
  return isInstance(error, Error) ? error.message : String(error)
}

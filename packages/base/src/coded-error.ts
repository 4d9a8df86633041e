import { isInstance } from './is-instance.ts'

/** The stable code of `error`, or its name if it has none; `undefined` if it is not an error. */
export function errorCode(error: unknown): string | undefined {
  if (!isInstance(error, Error)) return undefined
  return 'code' in error && typeof error.code === 'string' ? error.code : error.name
}

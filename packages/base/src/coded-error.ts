import { isInstance } from './is-instance.ts'
import { propertyOf } from './thrown-text.ts'

/** The stable code of `error`, or its name if it has none; `undefined` if it is not an error. */
export function errorCode(error: unknown): string | undefined {
  if (!isInstance(error, Error)) return undefined
  const code = propertyOf(error, 'code')
  if (typeof code === 'string') return code
  const name = propertyOf(error, 'name')
  return typeof name === 'string' ? name : 'Error'
}

/**
 * Turns what a user's code has thrown into text. These functions never throw: they run while a failure is reported, and a second
 * error would replace that report. `String` throws for an object without a prototype, and any property may be a getter that throws.
 */
import { inspect, type InspectOptions } from 'node:util'

/** The `message` of `thrown` if that is a string, and otherwise {@link errorText}. */
export function errorMessage(thrown: unknown): string {
  const message = propertyOf(thrown, 'message')
  return typeof message === 'string' ? message : errorText(thrown)
}

/** Like `String(thrown)`, which begins with an error's name. */
export function errorText(thrown: unknown): string {
  try {
    return String(thrown)
  } catch {
    // An error would be inspected with its stack, and this text may go to a remote caller.
    return inspected(thrown, { depth: 1, breakLength: Infinity }).split('\n', 1)[0]!
  }
}

/** Like `util.inspect`. */
export function inspected(thrown: unknown, options?: InspectOptions): string {
  try {
    return inspect(thrown, options)
  } catch {
    return 'a value that cannot be printed'
  }
}

/** A property of `thrown`, or `undefined` if it cannot be read. */
export function propertyOf(thrown: unknown, name: string): unknown {
  try {
    return Reflect.get(Object(thrown) as object, name)
  } catch {
    return undefined
  }
}

import { isInstance, kindOf } from '@quorate/base/internal'
import { Marked } from '../definition/marked.ts'

/** A value cannot be stored, or its schema rejects it. `path` leads to it. */
export class ValueError extends Error {
  override readonly name = 'ValueError'
  readonly path: (string | number)[] = []
}

export const protoFault = "'__proto__' is not allowed as a property name"

/** `error`, found inside `step`. */
export function inside(step: string | number, error: unknown): unknown {
  if (error instanceof ValueError) error.path.unshift(step)
  return error
}

/** `value` is not a `kind`. */
export function expected(kind: string, value: unknown): ValueError {
  if (value instanceof Marked) return cannotStore(value)
  return new ValueError(`expected ${kind}, not ${kindOf(value)}`)
}

/** `value` has a type that would not be read back unchanged. */
export function cannotStore(value: unknown): ValueError {
  if (value instanceof Marked) {
    const name = value.kind === 'input' ? 'asInput' : 'asStored'
    return new ValueError(`${name}() applies only where a command or a migration could run a transform`)
  }
  const isInvalid = isInstance(value, Date) && Number.isNaN(value.getTime())
  return new ValueError(`${isInvalid ? 'an invalid date' : kindOf(value)} cannot be stored`)
}

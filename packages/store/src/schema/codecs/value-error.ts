import { Marked } from '../definition/marked.ts'

/** A value cannot be stored, or its schema rejects it. `path` leads to it. */
export class ValueError extends Error {
  override readonly name = 'ValueError'
  readonly path: (string | number)[] = []
}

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
  return new ValueError(`${kindOf(value)} cannot be stored`)
}

/** The type of a value, for a message. */
export function kindOf(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'an array'
  if (typeof value === 'number' || typeof value === 'bigint' || typeof value === 'boolean') return `${value}`
  if (typeof value !== 'object') return value === undefined ? 'undefined' : `a ${typeof value}`
  if (Symbol.iterator in value && 'next' in value) return 'an iterator'
  const { name } = (value.constructor ?? Object) as { name?: unknown }
  return typeof name === 'string' && name !== 'Object' && name !== '' ? name : 'an object'
}

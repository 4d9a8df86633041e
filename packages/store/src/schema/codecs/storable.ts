/** The rule of stores and shards: a value is stored and found exactly, or refused with its field's name. */
import { isInstance, isPlainObject, kindOf } from '@quorate/base/internal'
import { maxDepth } from '../bytes/byte-reader.ts'
import { Marked } from '../definition/marked.ts'
import { cannotStore, expected, inside, ValueError } from './value-error.ts'

/** `value` is not a plain object. */
export function notPlain(value: unknown): ValueError {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || value instanceof Marked)
    return expected('an object', value)
  const remedy = 'spread an instance of your own class, and convert any other to plain data'
  return new ValueError(`expected an object, not ${kindOf(value)}; ${remedy}`)
}

/** The first part of `value` that no stored value can equal. Its contents are invisible, or it is an invalid date. */
export function unstorableIn(value: unknown, depth = 0): ValueError | undefined {
  if (typeof value === 'function' || typeof value === 'symbol') return cannotStore(value)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return undefined
  if (depth > maxDepth) return new ValueError(`it is nested more than ${maxDepth} deep, or holds itself`)
  if (isPlainObject(value)) {
    for (const name of Object.keys(value)) {
      const error = unstorableIn(value[name], depth + 1)
      if (error !== undefined) return inside(name, error) as ValueError
    }
  } else if (Array.isArray(value) || isInstance(value, Set) || isInstance(value, Map)) {
    for (const item of value) {
      const error = unstorableIn(item, depth + 1)
      if (error !== undefined) return error
    }
  } else if (!isInstance(value, Date) || Number.isNaN(value.getTime())) return cannotStore(value)
  return undefined
}

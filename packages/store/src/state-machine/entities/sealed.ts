import { isInstance } from '@quorate/base/internal'
import { immutableDate, immutableMap, immutableSet } from '../../schema/bytes/immutable.ts'

const known = new WeakSet<object>()

/** Makes `value` deeply read-only, so that no reader can change a cached state. It visits each object once. @throws TypeError */
export function sealed<T>(value: T): T {
  if (typeof value !== 'object' || value === null || known.has(value)) return value
  if (ArrayBuffer.isView(value) || isInstance(value, ArrayBuffer))
    throw new TypeError(
      "an entity's state cannot have bytes, which cannot be frozen; use a string or an array",
    )
  known.add(value)
  try {
    return frozen(value)
  } catch (error) {
    known.delete(value)
    throw error
  }
}

function frozen<T extends object>(value: T): T {
  if (isInstance(value, Date)) return immutableDate(value)
  if (isInstance(value, Map) || isInstance(value, Set)) {
    value.forEach((item: unknown, key: unknown) => [sealed(item), sealed(key)])
    return isInstance(value, Map) ? immutableMap(value) : immutableSet(value)
  }
  for (const item of Array.isArray(value) ? value : Object.values(value)) sealed(item)
  return Object.freeze(value)
}

import { isInstance } from '@quorate/base/internal'

/** Whether two values from an image are equal, all the way down. */
export function isSame(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (isInstance(a, Date) || isInstance(b, Date))
    return isInstance(a, Date) && isInstance(b, Date) && a.getTime() === b.getTime()
  if (a instanceof Uint8Array || b instanceof Uint8Array) {
    return a instanceof Uint8Array && b instanceof Uint8Array && Buffer.compare(a, b) === 0
  }
  if (isInstance(a, Set) || isInstance(a, Map)) return isSameCollection(a, b)
  if (isInstance(b, Set) || isInstance(b, Map)) return false
  if (Array.isArray(a) !== Array.isArray(b)) return false
  // Fields that only newer definitions know are stored under a symbol.
  const names = Reflect.ownKeys(a)
  return (
    names.length === Reflect.ownKeys(b).length &&
    names.every((name) => Object.hasOwn(b, name) && isSame(Reflect.get(a, name), Reflect.get(b, name)))
  )
}

/** The order of the entries counts, as it is stored. */
function isSameCollection(a: Set<unknown> | Map<unknown, unknown>, b: object): boolean {
  return (
    (isInstance(b, Set) || isInstance(b, Map)) &&
    isInstance(a, Set) === isInstance(b, Set) &&
    isSame([...a], [...b])
  )
}

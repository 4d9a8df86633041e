import { isInstance } from '@quorate/base/internal'
import { maxDepth } from '../../schema/bytes/byte-reader.ts'
import type { Layout } from './row-indexes.ts'

/** A value of at least this size is weighed once: images share their unchanged parts. */
const largeBytes = 4096
const maxIndexGap = 1024
const largeValues = new WeakMap<object, number>()

/**
 * Estimates the heap bytes of an immutable value, on 64-bit V8. Shared strings count for each use. The contents of a typed array
 * are outside the heap, and do not count.
 */
export function sizeOf(value: unknown, ancestors: object[] = []): number {
  if (typeof value === 'string')
    return 24 + value.length * (Buffer.byteLength(value) === value.length ? 1 : 2)
  if (typeof value === 'number') return (value | 0) === value ? 0 : 16
  if (typeof value === 'bigint') return 32
  if (typeof value !== 'object' || value === null) return 0
  if (isInstance(value, Date)) return 112
  if (ArrayBuffer.isView(value)) return 256
  // The image of a fold may contain itself.
  if (ancestors.length > 2 * maxDepth || ancestors.includes(value)) return 0
  const known = largeValues.get(value)
  if (known !== undefined) return known
  ancestors.push(value)
  const bytes = containerSize(value, ancestors)
  ancestors.pop()
  if (bytes >= largeBytes) largeValues.set(value, bytes)
  return bytes
}

/** The bytes that a row takes in the trees of its table, without the row itself. */
export function entrySize({ key, indexes }: Layout): number {
  // An entry with its share of the nodes. Only a key of one field is stored.
  const withKey = 40
  const withoutKey = 32
  return (typeof key === 'string' ? withKey : withoutKey) + indexes.length * withoutKey
}

function containerSize(value: object, ancestors: object[]): number {
  let bytes = 48
  if (Array.isArray(value)) for (const item of value) bytes += 8 + sizeOf(item, ancestors)
  else if (isInstance(value, Set) || isInstance(value, Map)) {
    bytes += 256
    for (const [key, item] of value.entries())
      bytes += 48 + sizeOf(item, ancestors) + (isInstance(value, Map) ? sizeOf(key, ancestors) : 0)
  } else {
    const names = Object.keys(value)
    // V8 turns an object with many properties into a hash table, and those of a record have names of their own.
    const isTable = names.length > 16
    let lastIndex = -1
    for (const name of names) {
      bytes += (isTable ? 56 + sizeOf(name) : 12) + sizeOf(Reflect.get(value, name), ancestors)
      const index = name.charCodeAt(0) <= 0x39 ? Number(name) : NaN
      if (index <= lastIndex + maxIndexGap) lastIndex = Math.max(lastIndex, index)
      else if (index > 0) bytes += 160
    }
    // Names that are integers are kept in an array, half as long again as the largest, unless they are far apart.
    if (lastIndex >= 0) bytes += 160 + 12 * lastIndex
  }
  return bytes
}

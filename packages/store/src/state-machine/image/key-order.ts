import { isInstance } from '@quorate/base/internal'
import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import type { Range } from '../../schema/definition/tables.ts'

export const listOf = (key: Key): readonly KeyPart[] => (typeof key === 'object' ? key : [key])

/** Numbers by size, before strings by UTF-16 code unit. Equal on every machine, unlike what knows languages. */
function isBelow(a: KeyPart, b: KeyPart): boolean {
  if (typeof a === 'string') return typeof b === 'string' && a < b
  return typeof b === 'string' || a < b
}

/** Where absent values sort in an index: first. */
export const absent = -Infinity
/** Where values without an order sort in an index: together, after the numbers. */
export const unordered = Infinity

/** The position of a field's value in an index. */
export function indexPart(value: unknown): KeyPart {
  if (typeof value === 'string') return value
  if (typeof value === 'number') return Number.isNaN(value) ? unordered : value
  if (value === undefined || value === null) return absent
  if (typeof value === 'boolean') return value ? 1 : 0
  // `<` compares a bigint with a number, but `===` does not, so each integer gets one form.
  if (typeof value === 'bigint') {
    const number = Number(value)
    return Number.isFinite(number) && BigInt(number) === value ? number : (value as unknown as number)
  }
  return isInstance(value, Date) ? indexPart(value.getTime()) : unordered
}

/** The same for the bound of a query: one value, or the values of the first fields. */
export function indexBound(bound: unknown): Key {
  return Array.isArray(bound) ? bound.map(indexPart) : indexPart(bound)
}

export function compareParts(a: KeyPart, b: KeyPart): number {
  // To see that they differ costs less than to see how.
  if (a === b) return 0
  return isBelow(a, b) ? -1 : 1
}

/** Keys of several fields by their first difference; one that ends before it comes first. */
export function compareKeys(a: Key, b: Key): number {
  if (typeof a !== 'object' && typeof b !== 'object') return compareParts(a, b)
  const left = listOf(a)
  const right = listOf(b)
  const length = Math.min(left.length, right.length)
  for (let i = 0; i < length; i++) {
    const order = compareParts(left[i] as KeyPart, right[i] as KeyPart)
    if (order !== 0) return order
  }
  return left.length - right.length
}

/** Whether the first fields of `key` are those of `prefix`; if that is one string, whether the first begins with it. */
export function begins(key: Key, prefix: Key): boolean {
  const parts = listOf(key)
  if (typeof prefix !== 'string') return listOf(prefix).every((part, i) => parts[i] === part)
  return typeof parts[0] === 'string' && parts[0].startsWith(prefix)
}

/** A position between two keys: false for all keys before it, and true for all after it. */
export type Edge = (key: Key) => boolean

/** The entries between two places, or up to an end, in one of two directions. */
export interface Span {
  readonly start?: Edge | undefined
  readonly end?: Edge | undefined
  readonly reverse?: boolean | undefined
}

/** The keys that begin with `prefix`. With `text`, those whose first fields equal `prefix` and whose next one starts with `text`. */
export function spanOfPrefix(prefix: Key, text?: string): Span {
  if (text !== undefined) return spanOfText(listOf(prefix), text)
  return {
    start: (key) => compareKeys(key, prefix) >= 0,
    end: (key) => compareKeys(key, prefix) > 0 && !begins(key, prefix),
  }
}

function spanOfText(fields: readonly KeyPart[], text: string): Span {
  const lowest = [...fields, text]
  const hasText = (key: Key): boolean => begins(key, fields) && begins(listOf(key).slice(fields.length), text)
  return {
    start: (key) => compareKeys(key, lowest) >= 0,
    end: (key) => compareKeys(key, lowest) > 0 && !hasText(key),
  }
}

/** The keys that `range` speaks of. */
export function spanOfRange({ from, to, after, reverse }: Range<Key>): Span {
  const isFrom: Edge | undefined = from === undefined ? undefined : (key) => compareKeys(key, from) >= 0
  const isTo: Edge | undefined = to === undefined ? undefined : (key) => compareKeys(key, to) >= 0
  if (after === undefined) return { start: isFrom, end: isTo, reverse }
  if (reverse)
    return { start: isFrom, end: (key) => compareKeys(key, after) >= 0 || isTo?.(key) === true, reverse }
  return { start: (key) => compareKeys(key, after) > 0 && isFrom?.(key) !== false, end: isTo, reverse }
}

/** Refuses the values of a query that would select the wrong rows. */
import { isInstance, isPlainObject, kindOf } from '@quorate/base/internal'
import { notPlain, unstorableIn } from '../../schema/codecs/storable.ts'
import type { FieldNames } from '../../schema/definition/parts.ts'

/**
 * While the `changes` of an event run, a refusal waits here. The leader throws it afterwards, and a replay ignores it: a committed
 * event is never refused, and `changes` that caught the error would take another path on each.
 */
export const postponed: { depth: number; refusal: Error | undefined } = { depth: 0, refusal: undefined }

/** @throws `error`, unless it is {@link postponed} */
export function refuse(error: Error): void {
  if (postponed.depth === 0) throw error
  postponed.refusal ??= error
}

/** Checks a key or a prefix: one value, or those of the first of `names`. @throws TypeError */
export function checkKey(names: FieldNames, key: unknown, faultOf = unstorable): void {
  if (typeof key === 'string') return
  if (!Array.isArray(key)) return checkPart(names, 0, faultOf(key))
  for (let i = 0; i < key.length; i++) checkPart(names, i, faultOf(key[i]))
}

/** Checks `from` or `to`. A value without an order would sort after all numbers and dates. @throws TypeError */
export function checkBound(names: FieldNames, bound: unknown, takesDates: boolean): void {
  checkKey(names, bound, (part) => {
    const isOrdered =
      typeof part === 'object' ? part === null || (takesDates && isInstance(part, Date)) : !Number.isNaN(part)
    return unstorable(part) ?? (isOrdered ? undefined : `a range cannot end at ${kindOf(part)}`)
  })
}

/** Checks the argument of `where`. @throws TypeError */
export function checkFilter(fields: unknown): void {
  const error = isPlainObject(fields) ? unstorableIn(fields) : notPlain(fields)
  if (error !== undefined) refuse(invalid(error.path.join('.') || 'where', error.message))
}

function unstorable(part: unknown): string | undefined {
  return unstorableIn(part)?.message
}

function checkPart(names: FieldNames, index: number, fault: string | undefined): void {
  if (fault !== undefined) refuse(invalid(typeof names === 'string' ? names : (names[index] ?? 'key'), fault))
}

function invalid(field: string, fault: string): TypeError {
  return new TypeError(`invalid query by ${field}: ${fault}`)
}

import { z } from 'zod'
import { stepsOf } from '../../schema/zod/conversions.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { isSame } from '../image/same.ts'
import type { Output } from './tracked.ts'

/** What a conversion makes of a value; undefined if it rejects it. Only writes that are in doubt run a conversion like this. */
export function attempt(conversion: Schema, value: unknown): { readonly data: unknown } | undefined {
  try {
    const result = z.safeParse(conversion, value)
    return result.success ? result : undefined
  } catch {
    // The write itself reports what a transform throws.
    return undefined
  }
}

/** Whether converting `value` gives the same result whether or not it was converted before. */
export function isIdempotent(conversion: Schema, value: unknown): boolean {
  const once = attempt(conversion, value)
  const twice = once && attempt(conversion, once.data)
  return twice !== undefined && isSame(once?.data, twice.data)
}

/**
 * Whether `target` is the conversion that produced an output. A schema that is written out twice counts as the same if the text
 * and the result agree. If only one of them does, as for `scaled(10)` and `scaled(100)`, it is unclear.
 */
export function compare({ value, conversion }: Output, target: Schema): 'same' | 'other' | 'unclear' {
  if (conversion === target) return 'same'
  const from = stepsOf(conversion)
  const to = stepsOf(target)
  if (from.text === to.text && from.functions.every((step, i) => step === to.functions[i])) return 'same'
  const again = attempt(conversion, value)
  const next = attempt(target, value)
  const agree = isSame(again?.data, next?.data)
  if (from.text === to.text) return agree ? 'same' : 'unclear'
  if (again === undefined || isSame(again.data, value)) return 'other'
  return agree || from.functions.some((step) => to.functions.includes(step)) ? 'unclear' : 'other'
}

import { z } from 'zod'
import { inside, ValueError } from '../codecs/value-error.ts'
import type { Schema } from './walk.ts'

/** @returns zod's output for `value` @throws ValueError with the message and the path of the first issue */
export function parse(schema: Schema, value: unknown): unknown {
  const result = safeParse(schema, value)
  if (result.success) return result.data
  const [issue] = result.error.issues as [z.core.$ZodIssue]
  const isUnknownKey = issue.code === 'unrecognized_keys'
  const error = new ValueError(isUnknownKey ? 'there is no such field' : issue.message)
  const path = isUnknownKey ? [...issue.path, issue.keys[0] ?? ''] : issue.path
  for (const step of path.toReversed()) inside(typeof step === 'number' ? step : String(step), error)
  throw error
}

function safeParse(schema: Schema, value: unknown): z.ZodSafeParseResult<unknown> {
  try {
    return z.safeParse(schema, value)
  } catch (cause) {
    if (!(cause instanceof z.core.$ZodAsyncError)) throw cause
    throw new ValueError('refinements and transforms must be synchronous', { cause })
  }
}

/** Why `schema` rejects a stored value, in words that continue the value's name. Undefined if it accepts it. */
export function violationOf(schema: Schema, value: unknown): string | undefined {
  try {
    parse(schema, value)
    return undefined
  } catch (error) {
    if (!(error instanceof ValueError)) throw error
    return `${error.path.map((step) => `.${step}`).join('')} has a stored value that the schema rejects: ${error.message}`
  }
}

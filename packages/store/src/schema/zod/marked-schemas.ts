import { z } from 'zod'
import { hasMarks, Marked } from '../definition/marked.ts'
import { hasConversions, lastOverwriteOf } from './conversions.ts'
import { isGuarded } from './plain-guard.ts'
import {
  copy,
  guardedCopy,
  mappedChildren,
  type Mapper,
  memoized,
  outputsOf,
  storedSchema,
  strictSchema,
} from './variants.ts'
import { defOf, type Schema } from './walk.ts'

type Run = Schema['_zod']['run']

/** Parses input, in which any part may be wrapped in `asStored`. */
export const inputSchema: Mapper = (schema) => takingMarks(strictSchema(schema))

const takingMarks: Mapper = memoized((schema) => {
  const def = defOf(schema)
  const base = copy(
    schema,
    def.type === 'pipe'
      ? { in: takingMarks(def.in), out: takingMarks(def.out) }
      : mappedChildren(schema, takingMarks),
  )
  return runAs(base, (payload, context) => {
    const { value } = payload
    if (!(value instanceof Marked)) return base._zod.run(payload, context)
    payload.value = value.value
    const variant = value.kind === 'input' ? takingMarks(schema) : outputSchema(schema)
    return variant._zod.run(payload, context)
  })
})

/**
 * Checks an output, in which any part may be wrapped in `asInput`. A value that is left out gets what zod gives it, such as its
 * default. Unknown keys are rejected.
 */
export const outputSchema: Mapper = memoized((schema) => {
  const base = strictOutputsOf(schema)
  const { optin, optout } = schema._zod
  const isRequired = optin === undefined && optout === undefined && hasConversions(schema)
  const taking = runAs(base, (payload, context) => {
    const { value } = payload
    if (value instanceof Marked) {
      payload.value = value.value
      const variant = value.kind === 'input' ? inputSchema(schema) : value.value === undefined ? base : taking
      return variant._zod.run(payload, context)
    }
    if (value === undefined && optin !== undefined) return inputSchema(schema)._zod.run(payload, context)
    // The output of a transform has no declared type, so `base` would accept a forgotten field.
    if (value === undefined && isRequired) {
      payload.issues.push({ code: 'custom', message: missing, input: value })
      return payload
    }
    const result = base._zod.run(payload, context)
    if (!('issues' in result) || result.issues.length > 0) return result
    // A nested `trim` or the like must not change what the overwrite has returned.
    if (lastOverwriteOf(schema) >= 0 && !hasMarks(value)) result.value = value
    else if (isGuarded(base)) copySymbols(value as object, result.value as object)
    return result
  })
  // The enclosing object or tuple reads these to decide what an absent value means.
  Object.defineProperties(taking._zod, { optin: { value: optin }, optout: { value: optout } })
  return taking
})

const missing = 'it is missing; if its transform can return undefined, declare the field .optional()'

function strictOutputsOf(schema: Schema): Schema {
  const outputs = outputsOf(schema, outputSchema)
  const given = defOf(schema)
  // A property name cannot be wrapped.
  if (given.type === 'record') return guardedCopy(outputs, { keyType: storedSchema(given.keyType) })
  return given.type === 'object'
    ? guardedCopy(outputs, given.catchall ? {} : { catchall: z.never() })
    : outputs
}

/** A schema that describes itself as `base`. A union with `z.instanceof(Marked)` would replace the error messages by its own. */
function runAs(base: Schema, run: Run): Schema {
  const schema = copy(base, {})
  schema._zod.run = run
  return schema
}

/** zod drops symbols, and an object holds the fields of newer definitions under one. */
function copySymbols(from: object, to: object): void {
  for (const symbol of Object.getOwnPropertySymbols(from)) Reflect.set(to, symbol, Reflect.get(from, symbol))
}

import { isPlainObject } from '@quorate/base/internal'
import { z } from 'zod'
import { notPlain } from '../codecs/storable.ts'
import { protoFault } from '../codecs/value-error.ts'
import { defOf, type Schema } from './walk.ts'

const guard = z.any().check(({ value: input, issues }) => {
  // zod has its own message for these.
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return
  if (!isPlainObject(input)) issues.push({ code: 'custom', message: notPlain(input).message, input })
  else if (Object.hasOwn(input, '__proto__')) issues.push({ code: 'custom', message: protoFault, input })
})

/** Refuses what zod would lose when it copies an object: an instance of a class, and the property `__proto__`. */
export function guarded(schema: Schema): Schema {
  return z.pipe(guard, schema as z.ZodType)
}

/** Whether a schema is a result of {@link guarded}, or a copy of one. */
export function isGuarded(schema: Schema): boolean {
  const def = defOf(schema)
  return def.type === 'pipe' && defOf(def.in).type === 'any' && defOf(def.in).checks === defOf(guard).checks
}

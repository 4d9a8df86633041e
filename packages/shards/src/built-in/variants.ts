/** The forms of a table's schema that check a new value and a stored one. */
import { copySchema, defOf, eachNested, mappedChildren, memoized, type Schema } from '@quorate/store/internal'
import { z } from 'zod'
import { defaultOf } from './defaults.ts'

type Variant = (schema: Schema) => Schema

/** @param isLarge - the value may have so many invalid items that their issues would exhaust the heap. Its check is slower */
export type Variants = (schema: Schema, isLarge: boolean) => Schema

/** For a new value. */
export const writing: Variants = bySize(() => true)

/** For a stored value. It fills in the defaults that `keepsDefault` accepts. */
export function readingWith(keepsDefault: (schema: Schema) => boolean): Variants {
  const filling = bySize(keepsDefault)
  return (schema, isLarge) => withoutNamedFormats(filling(schema, isLarge))
}

function bySize(keepsDefault: (schema: Schema) => boolean): Variants {
  const small = variant(keepsDefault, (item) => item)
  const large = variant(keepsDefault, aborting)
  return (schema, isLarge) => (isLarge ? large : small)(schema)
}

/** Refuses unknown fields, which zod would drop. Unlike zod, it also checks a default, because the next read would. */
function variant(keepsDefault: (schema: Schema) => boolean, ofItem: Variant): Variant {
  const map: Variant = memoized((schema) => {
    const def = defOf(schema)
    if (def.type === 'default' || def.type === 'prefault') {
      const inner = map(def.innerType)
      const filled = keepsDefault(schema) ? z.prefault(inner as z.ZodType, () => defaultOf(schema)) : inner
      return copySchema(filled, { checks: [...(defOf(filled).checks ?? []), ...(def.checks ?? [])] })
    }
    const changes = mappedChildren(schema, map)
    if (def.type === 'array') changes['element'] = ofItem(changes['element'] as Schema)
    if (takesAnyKey(schema)) return refusingProto(copySchema(schema, changes))
    if (def.type === 'object') changes['catchall'] ??= z.never()
    return Object.keys(changes).length === 0 ? schema : copySchema(schema, changes)
  })
  return map
}

const abortAtIssue = z.check(({ issues }) => {
  if (issues.length > 0) Object.assign(issues[0]!, { continue: false })
})

/** zod continues with the next item after a failed check such as `min`. */
function aborting(item: Schema): Schema {
  const copy = copySchema(item, { checks: [...(defOf(item).checks ?? []), abortAtIssue] })
  return takesAnyKey(item) ? refusingProto(copy) : copy
}

function takesAnyKey(schema: Schema): boolean {
  const def = defOf(schema)
  return (
    def.type === 'record' ||
    (def.type === 'object' && def.catchall !== undefined && defOf(def.catchall).type !== 'never')
  )
}

/** Changes a copy of a schema that takes any key. zod would drop `__proto__`, which cannot be stored. */
function refusingProto(schema: Schema): Schema {
  const run = schema._zod.run.bind(schema._zod)
  schema._zod.run = (payload, context) => {
    const input: unknown = payload.value
    if (typeof input !== 'object' || input === null || !Object.hasOwn(input, '__proto__'))
      return run(payload, context)
    payload.issues.push({ code: 'custom', message: "'__proto__' is not allowed as a property name", input })
    return payload
  }
  return schema
}

/** The definition states these itself. */
const ownFormats: ReadonlySet<unknown> = new Set(['regex', 'starts_with', 'ends_with', 'includes'])

/** zod defines what a URL or an address is, and tightens that in minor releases. A stored row must stay readable, and `z.url` would trim it. */
const withoutNamedFormats: Variant = memoized((schema) => {
  const def = defOf(schema)
  const isNamed = (check: object): boolean => 'format' in check && !ownFormats.has(check.format)
  if (def.type === 'string')
    return copySchema(z.string(), { checks: def.checks?.filter((check) => !isNamed(check._zod.def)) })
  const changes = mappedChildren(schema, withoutNamedFormats)
  if (def.type === 'template_literal')
    changes['parts'] = def.parts.map((part) =>
      typeof part === 'object' && part !== null ? withoutNamedFormats(part) : part,
    )
  // The formats may be what selects the keys that a loose record checks, or an option of a union, and with it the defaults.
  if (def.type === 'record' && def.mode === 'loose') delete changes['keyType']
  if (def.type === 'union' && !('discriminator' in def)) {
    const options = changes['options'] as Schema[]
    if (hasDefaults(schema)) return copySchema(z.union([...def.options, ...options]), { checks: def.checks })
    if (def.inclusive === false) return copySchema(z.union(options), { checks: def.checks })
  }
  return Object.keys(changes).length === 0 ? schema : copySchema(schema, changes)
})

/** Of a variant, in which they are prefaults. */
function hasDefaults(schema: Schema): boolean {
  let found = false
  eachNested(schema, (nested) => (found ||= defOf(nested).type === 'prefault'))
  return found
}

/**
 * The whole output type of a schema as plain data. Its checksum is in the log, and members announce it, so that a leader can apply
 * another member's check. It adds to {@link typeTableOf} what the recorded packed types omit, whose format is fixed.
 */
import { isPlainObject } from '@quorate/base/internal'
import { z } from 'zod'
import { hasConstantDefault, isPacked } from '../codecs/schema.ts'
import { isConstantDefault } from '../zod/constant-default.ts'
import { hasConversions, lastOverwriteOf, normalizersOf, normalizes } from '../zod/conversions.ts'
import { copy, mappedChildren, type Mapper, memoized } from '../zod/variants.ts'
import { classOf, defOf, eachNested, type Schema } from '../zod/walk.ts'
import { checkOf, normalizers } from './value-check.ts'
import { type Describe, recordOf, type TypeTable, typeTableOf } from './value-type.ts'

/** Describes the outputs of a schema, without its refinements. It calls defaults and fallbacks, and no other function on a value. */
export function outputTypeOf(schema: Schema): TypeTable {
  return typeTableOf(schema, describe)
}

const implied =
  /^(string|number|boolean|bigint|date|any|unknown|never|optional|nullable|readonly|array|object|default|record)$/

/** Whether every value that the layout of a compiled schema can read has its output type. */
export function isImpliedByLayout(root: Schema): boolean {
  const isImplied = (schema: Schema): boolean => {
    const { type } = defOf(schema)
    if (type === 'default' && !hasConstantDefault(schema)) return false
    const isPlain = implied.test(type) || classOf(schema) === Uint8Array
    return isPlain && !isPacked(schema) && normalizersOf(schema).length === 0
  }
  let result = isImplied(root) && !hasConversions(root)
  eachNested(root, (nested) => void (result &&= isImplied(nested)))
  return result
}

const describe: Describe = (schema, inner) => {
  const def = defOf(schema)
  if (def.type !== 'string' && lastOverwriteOf(schema) >= 0) return inner(withAnyText(schema))
  switch (def.type) {
    case 'string':
      return [textOf(schema)]
    case 'template_literal':
      return [`pattern:${schema._zod.pattern!.source}`]
    case 'pipe':
      return inner(def.out).map((option) =>
        typeof option === 'string' && /^(string$|text:)/.test(option) && textOf(schema) !== 'string'
          ? textOf(schema)
          : option,
      )
    case 'default':
    case 'prefault':
    case 'catch':
      return inner(withFallback(schema))
    case 'nonoptional':
      return inner(def.innerType)
        .filter((option) => option !== 'undefined')
        .map((option) => (option === 'undeclared' ? 'any' : option))
    case 'record': {
      const { restKeys, ...record } = recordOf(def)
      const required = def.partial === true ? [] : requiredKeysOf(def.keyType, record.fields)
      const fields = record.fields.map((field) =>
        required.includes(field.name) ? { ...field, type: [def.valueType] } : field,
      )
      if (restKeys !== undefined && rejectsKeys(def.keyType))
        return [{ ...record, fields, restKeys, isLoose: true }]
      const hasText =
        record.rest &&
        inner(def.keyType).every((key) => typeof key === 'string' && /^(text|pattern):/.test(key))
      return [{ ...record, fields, key: hasText ? [def.keyType] : undefined }]
    }
    default:
      return undefined
  }
}

/** Each normalizer gives another result for it. zod does not name them. */
const probe = ' Aa\u00e9e\u0301\ufb01'

function textOf(schema: Schema): string {
  const names = ownNormalizersOf(schema).map(
    (run) => Object.keys(normalizers).find((name) => normalizers[name]!(probe) === run(probe)) ?? '',
  )
  // NFKC and NFKD produce capitals and spaces, and so undo the earlier ones.
  const last = names.slice(
    Math.max(
      names.findLastIndex((name) => name === '' || name.startsWith('NFK')),
      0,
    ),
  )
  const known = last.filter((name) => name !== '')
  return known.length === 0 ? 'string' : `text:${known.join()}`
}

/** The normalizers that a schema applies last, also on the input side of a pipe that passes their result on. */
function ownNormalizersOf(schema: Schema): ((text: string) => string)[] {
  const def = defOf(schema)
  if (def.type === 'string') return mayAssign(schema) ? [] : normalizersOf(schema)
  if (def.type !== 'pipe' || 'transform' in def || hasConversions(def.out) || def.checks?.length) return []
  const passesOn = defOf(def.out).type === 'string' && !mayAssign(def.out) && !normalizes(def.out)
  return [...(passesOn ? ownNormalizersOf(def.in) : []), ...ownNormalizersOf(def.out)]
}

/** Unlike a refinement, which has `fn`, an application's `check` may assign to the value. */
function mayAssign(schema: Schema): boolean {
  return defOf(schema).checks?.some(({ _zod: { def } }) => def.check === 'custom' && !('fn' in def)) === true
}

/** The same outputs, but with any text in the place of each string. An `overwrite` or a computed default can produce those. */
const withAnyText: Mapper = memoized((schema) => {
  const def = defOf(schema)
  if (def.type === 'string' || def.type === 'template_literal') return z.string()
  if (def.type === 'pipe') return withAnyText(def.out)
  const Class = classOf(schema)
  return Class
    ? z.instanceof(Class as typeof Set)
    : copy(schema, { ...mappedChildren(schema, withAnyText), checks: [] })
})

const fallbacks = new WeakMap<Schema, Schema>()

/** A schema for the outputs of a default or a `catch`. zod does not hold the fallback to the inner schema. */
function withFallback(schema: Schema): Schema {
  const def = defOf(schema) as z.core.$ZodDefaultDef | z.core.$ZodPrefaultDef | z.core.$ZodCatchDef
  if (fallbacks.has(schema)) return fallbacks.get(schema)!
  const inner = def.type === 'catch' ? def.innerType : z.nonoptional(def.innerType)
  // A recursive schema comes back here.
  fallbacks.set(schema, inner)
  const make = (): unknown =>
    def.type === 'catch'
      ? def.catchValue({ value: undefined, input: undefined, issues: [], error: { issues: [] } })
      : def.type === 'default'
        ? def.defaultValue
        : z.parse(schema, undefined)
  try {
    const value = make()
    if (checkOf(outputTypeOf(inner))(value) !== undefined)
      fallbacks.set(schema, isConstantDefault(make) ? z.union([inner, exactly(value)]) : withAnyText(inner))
  } catch {
    // A fallback that throws writes nothing.
  }
  return fallbacks.get(schema)!
}

function exactly(value: unknown): Schema {
  if (typeof value !== 'object' || value === null) return z.literal(value as z.core.util.Literal)
  if (Array.isArray(value)) return z.tuple(value.map(exactly) as [])
  if (!isPlainObject(value)) return z.instanceof(value.constructor as typeof Set)
  return z.object(Object.fromEntries(Object.entries(value).map(([name, item]) => [name, exactly(item)])))
}

/** zod requires each input of a record's key, and stores its output. */
function requiredKeysOf(key: Schema, fields: readonly unknown[]): string[] {
  if (defOf(key).type !== 'pipe' || fields.length === 0) return []
  return Array.from(key._zod.values ?? [], (input) => String(z.safeParse(key, input).data))
}

function rejectsKeys(key: Schema): boolean {
  const def = defOf(key)
  return def.type !== 'string' || 'format' in def || (def.checks?.length ?? 0) > normalizersOf(key).length
}

import { isInstance } from '@quorate/base/internal'
import { z } from 'zod'
import { defOf, eachNested, resolved, type Schema } from './walk.ts'

/** A value that a conversion has produced already. The schemas of `writtenSchema` unwrap it and do not convert it. */
export class Converted {
  readonly value: unknown

  constructor(value: unknown) {
    this.value = value
  }
}

/** zod's own overwrites are idempotent, so they may run any number of times. */
const idempotent = new Set(
  [z.trim(), z.toLowerCase(), z.toUpperCase(), z.normalize()].map(({ _zod }) =>
    String(Reflect.get(_zod.def, 'tx')),
  ),
)

/** The function of an `overwrite` check that the application wrote. */
function overwriteOf({ _zod }: z.core.$ZodCheck): unknown {
  const { tx } = _zod.def as Partial<z.core.$ZodCheckOverwriteDef>
  return tx === undefined || idempotent.has(String(tx)) ? undefined : tx
}

/** The whole text of zod's own overwrites, in any build. zod marks them in no other way. */
const normalizer = /^\(?([\w$]+)\)?\s*=>\s*\1\.(?:(?:trim|toLowerCase|toUpperCase)\(\)|normalize\([\w$]+\))$/

/** The position of the last `overwrite` check that may change an output; -1 if there is none. */
export function lastOverwriteOf(schema: Schema): number {
  const changesOutput = (tx: unknown): boolean => typeof tx === 'function' && !normalizer.test(String(tx))
  return defOf(schema).checks?.findLastIndex((check) => changesOutput(overwriteOf(check))) ?? -1
}

/** The functions of `trim` and the like that a string has passed last. */
export function normalizersOf(schema: Schema): ((text: string) => string)[] {
  const checks = defOf(schema).checks?.slice(lastOverwriteOf(schema) + 1) ?? []
  const defs = checks.map(({ _zod }) => _zod.def as { tx?: (text: string) => string; normalize?: boolean })
  // The check of a URL with `normalize` rewrites the text, as with escapes in capitals.
  return defs.slice(defs.findLastIndex((def) => def.normalize) + 1).flatMap(({ tx }) => tx ?? [])
}

function overwrites(schema: Schema): boolean {
  return defOf(schema).checks?.some((check) => overwriteOf(check) !== undefined) === true
}

/** Whether parsing an output of this schema may change it again. Coercions, defaults and fallbacks do not. */
export function isConversion(schema: Schema): boolean {
  const def = defOf(schema)
  // A property name cannot be wrapped in `Converted`, so such a record counts as one value.
  if (def.type === 'record' && hasConversions(def.keyType)) return true
  return ['pipe', 'transform', 'success'].includes(def.type) || overwrites(schema)
}

const converting = new WeakMap<Schema, boolean>()

/** Whether a schema is a conversion or contains one. */
export function hasConversions(schema: Schema): boolean {
  let found = converting.get(schema)
  if (found !== undefined) return found
  found = isConversion(schema)
  eachNested(schema, (nested) => {
    found ||= isConversion(nested)
  })
  converting.set(schema, found)
  return found
}

/** What a conversion runs, to compare it with another. */
export interface Steps {
  readonly functions: readonly unknown[]
  /** The source text of the functions, or the types that it connects if it has none. */
  readonly text: string
}

const steps = new WeakMap<Schema, Steps>()

/** The functions of a conversion, including those of nested schemas. */
export function stepsOf(conversion: Schema): Steps {
  const known = steps.get(conversion)
  if (known !== undefined) return known
  const functions: unknown[] = []
  const types: string[] = []
  const seen = new Set<Schema>()
  const visit = (schema: Schema): void => {
    if (seen.has(schema)) return
    seen.add(schema)
    const def = defOf(schema)
    types.push(def.type)
    if (def.type === 'pipe') visit(def.in)
    if ('transform' in def) functions.push(def.transform)
    eachNested(schema, visit)
    functions.push(...(def.checks ?? []).map(overwriteOf).filter((tx) => tx !== undefined))
  }
  visit(conversion)
  const made = { functions, text: (functions.length > 0 ? functions : types).map(String).join('\n') }
  steps.set(conversion, made)
  return made
}

/** The conversions, and the containers with conversions, that may apply to `value`, without wrappers and unions. */
export function placesOf(schemas: readonly Schema[], value: unknown): Schema[] {
  return schemas.flatMap((schema) => {
    if (!hasConversions(schema)) return []
    if (isConversion(schema)) return [schema]
    const def = defOf(schema)
    if (def.type === 'lazy') return placesOf([resolved(schema)], value)
    if (def.type === 'intersection') return placesOf([def.left, def.right], value)
    if (def.type === 'union') return placesOf(def.options, value).filter((option) => hasTags(option, value))
    if (!('innerType' in def)) return [schema]
    const isAbsent = def.type === 'nullable' ? value === null : value === undefined && def.type !== 'readonly'
    return isAbsent ? [] : placesOf([def.innerType], value)
  })
}

/** False if `option` is an object whose literal fields rule `value` out. */
function hasTags(option: Schema, value: unknown): boolean {
  const def = defOf(option)
  if (def.type !== 'object' || typeof value !== 'object' || value === null) return true
  return Object.entries(def.shape).every(
    ([name, field]) =>
      hasConversions(field) || field._zod.values?.has(Reflect.get(value, name) as never) !== false,
  )
}

/** The schemas with conversions of a property, an index or the `'element'`s of a set, in `containers`. */
export function schemasAt(containers: readonly Schema[], step: string | number): Schema[] {
  return containers.flatMap((container) => {
    const nested = nestedAt(defOf(container), step)
    return nested && hasConversions(nested) ? [nested] : []
  })
}

function nestedAt(def: ReturnType<typeof defOf>, step: string | number): Schema | null | undefined {
  switch (def.type) {
    case 'object':
      return Object.hasOwn(def.shape, step) ? def.shape[step] : def.catchall
    case 'array':
      return def.element
    case 'tuple':
      return def.items[step as number] ?? def.rest
    case 'map':
      return step === 'key' ? def.keyType : def.valueType
    case 'record':
    case 'set':
      return def.valueType
    default:
      return undefined
  }
}

/** A copy of an array, a set or a map with each element mapped; undefined for any other value. */
export function mapElements(
  value: unknown,
  containers: readonly Schema[],
  map: (element: unknown, schemas: readonly Schema[], index: number) => unknown,
): unknown[] | Set<unknown> | Map<unknown, unknown> | undefined {
  const at = (element: unknown, step: string | number, index: number): unknown =>
    map(element, schemasAt(containers, step), index)
  if (Array.isArray(value)) return value.map((element, i) => at(element, i, i))
  if (isInstance(value, Set)) return new Set([...value].map((element, i) => at(element, 'element', i)))
  if (!isInstance(value, Map)) return undefined
  return new Map([...value].map(([key, element], i) => [at(key, 'key', i), at(element, 'element', i)]))
}

/** The fields of a row, an event or an input as one schema. */
export function objectOf(fields: Readonly<Record<string, Schema>>): Schema {
  return z.object(fields)
}

/** The same, if a field has conversions. */
export function convertingObjectOf(fields: Readonly<Record<string, Schema>>): Schema | undefined {
  return Object.values(fields).some(hasConversions) ? objectOf(fields) : undefined
}

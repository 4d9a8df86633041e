/** The defaults of schemas. zod copies only one level of a default, so a call that edits its value would change all later ones. */
import { isInstance, isPlainObject } from '@quorate/base/internal'
import {
  copySchema,
  defOf,
  isConstantDefault,
  mappedChildren,
  memoized,
  type Schema,
} from '@quorate/store/internal'

const constants = new WeakMap<Schema, boolean>()

/** Whether a read fills in this schema's default. A computed one would give an old row another value on each read. */
export function hasConstantDefault(schema: Schema): boolean {
  const def = defOf(schema)
  if (def.type !== 'default') return false
  if (!constants.has(schema))
    constants.set(
      schema,
      isConstantDefault(() => def.defaultValue),
    )
  return constants.get(schema)!
}

/** A copy of the default, or of the prefault. */
export function defaultOf(schema: Schema): unknown {
  return copyOf((defOf(schema) as { readonly defaultValue?: unknown }).defaultValue)
}

/** A schema whose defaults and fallbacks are new values in each parse. */
export const withOwnDefaults: (schema: Schema) => Schema = memoized((schema) => {
  const def = defOf(schema)
  if (def.type === 'pipe')
    return copySchema(schema, { in: withOwnDefaults(def.in), out: withOwnDefaults(def.out) })
  const changes = mappedChildren(schema, withOwnDefaults)
  if (def.type === 'default' || def.type === 'prefault')
    Object.defineProperty(changes, 'defaultValue', { get: () => defaultOf(schema), enumerable: true })
  if (def.type === 'catch')
    changes['catchValue'] = (...given: Parameters<typeof def.catchValue>): unknown =>
      copyOf(def.catchValue(...given))
  return Object.keys(changes).length === 0 ? schema : copySchema(schema, changes)
})

/** Copies plain data at every depth. An instance of the user's own class, which only an input can have, stays as it is. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value)
  const prototype = Object.getPrototypeOf(value) as object | null
  if (isPlainObject(value)) {
    const fields = Object.entries(value).map(([name, item]) => [name, copyOf(item)])
    return Object.setPrototypeOf(Object.fromEntries(fields), prototype)
  }
  if (Array.isArray(value)) return value.map(copyOf)
  // A subclass has a longer chain of prototypes.
  if (!isPlainObject(prototype)) return value
  if (isInstance(value, Date)) return new Date(value)
  if (isInstance(value, Set)) return new Set(Array.from(value, copyOf))
  if (isInstance(value, Map)) return new Map(Array.from(value, ([key, item]) => [copyOf(key), copyOf(item)]))
  return value
}

import type { z } from 'zod'
import { maxDepth } from '../bytes/byte-reader.ts'
import { inside, ValueError } from '../codecs/value-error.ts'

/** Any zod 4 schema, classic or mini. */
export type Schema = z.core.$ZodType

/** The definition of a schema, as a union that `type` discriminates. */
export function defOf(schema: Schema): z.core.$ZodTypes['_zod']['def'] {
  return (schema as z.core.$ZodTypes)._zod.def
}

/** The schema that a `z.lazy()` resolves to. zod caches it, so it is the same object on every call. */
export function resolved(lazy: Schema): Schema {
  return (lazy as z.core.$ZodLazy)._zod.innerType
}

/** The class of a `z.instanceof()`. */
export function classOf(schema: Schema): { readonly name: string } | undefined {
  return schema._zod.bag['Class'] as { readonly name: string } | undefined
}

/** A nested schema, and its step in an error path if it has one. */
export type Child = readonly [step: string | number | undefined, schema: Schema]

/** The schemas that describe the parts of a schema's output. */
export function childrenOf(schema: Schema): readonly Child[] {
  const def = defOf(schema)
  switch (def.type) {
    case 'object':
      return [...Object.entries(def.shape), ...(def.catchall ? [['{}', def.catchall] as const] : [])]
    case 'array':
      return [['[]', def.element]]
    case 'set':
      return [['[]', def.valueType]]
    case 'tuple':
      return [...def.items.entries(), ...(def.rest ? [['...', def.rest] as const] : [])]
    case 'record':
    case 'map':
      return [
        ['key', def.keyType],
        ['{}', def.valueType],
      ]
    case 'union':
      return def.options.map((option, i) => [`option ${i + 1}`, option])
    case 'intersection':
      return [
        [undefined, def.left],
        [undefined, def.right],
      ]
    case 'pipe':
      return [[undefined, def.out]]
    case 'lazy':
      return [[undefined, resolved(schema)]]
    default:
      return 'innerType' in def ? [[undefined, def.innerType]] : []
  }
}

/**
 * Calls `visit` once for each schema nested in `root`, depth first. `root` itself is visited only if it is recursive.
 *
 * @throws ValueError with the path: from `visit`, or because the schema has no end
 */
export function eachNested(root: Schema, visit: (schema: Schema) => void): void {
  const seen = new Set<Schema>()
  const walk = (schema: Schema, depth: number): void => {
    for (const [step, child] of childrenOf(schema)) {
      if (seen.has(child)) continue
      seen.add(child)
      within(step, () => {
        if (depth > 4 * maxDepth) throw new ValueError(endless)
        visit(child)
        walk(child, depth + 1)
      })
    }
  }
  try {
    walk(root, 0)
  } catch (error) {
    if (error instanceof ValueError && error.message === endless) error.path.length = 0
    throw error
  }
}

const endless = 'the schema is infinite; a recursive schema must refer to itself, not create a new schema'

/** Whether a schema contains itself. Copies made by `describe` and `meta` share their definition. */
export function isRecursive(schema: Schema): boolean {
  let found = false
  eachNested(schema, (nested) => {
    found ||= defOf(nested) === defOf(schema)
  })
  return found
}

/** Runs `make`, and adds `step` to the path of a ValueError that it throws. */
export function within<T>(step: string | number | undefined, make: () => T): T {
  try {
    return make()
  } catch (error) {
    throw step === undefined ? error : inside(step, error)
  }
}

/** Defaults rely on the values that `_zod.optin` has since zod 4.5. An application may have its own, older copy. @throws ValueError */
export function assertCurrentZod({ _zod: { version } }: Schema): void {
  const { major, minor, patch } = version
  if (major > 4 || minor >= 5) return
  throw new ValueError(
    `it is from zod ${major}.${minor}.${patch}, whose defaults would be lost; install zod 4.5 or later`,
  )
}

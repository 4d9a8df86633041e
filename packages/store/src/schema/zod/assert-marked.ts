import { isInstance } from '@quorate/base/internal'
import type { z } from 'zod'
import { ValueError } from '../codecs/value-error.ts'
import { Marked } from '../definition/marked.ts'
import { hasTransforms, isTransform } from './conversions.ts'
import { childrenOf, defOf, type Schema, within } from './walk.ts'

const unmarked =
  'it has a transform, which may have run already; wrap the value in asStored() if it is converted, or in asInput() if it is not'

/**
 * Checks that no transform of `schema` can meet a part of `value` that is outside `asInput` and `asStored`. A
 * value of the wrong shape passes, because parsing reports it.
 *
 * @throws ValueError with the path of the first such part
 */
export function assertMarked(schema: Schema, value: unknown): void {
  if (value instanceof Marked || !hasTransforms(schema)) return
  if (isTransform(schema)) throw new ValueError(unmarked)
  const def = defOf(schema)
  const at = (step: string | number, nested: Schema | null | undefined, part: unknown): void => {
    if (nested) within(step, () => assertMarked(nested, part))
  }
  switch (def.type) {
    case 'object':
      for (const [name, part] of entriesOf(value))
        at(name, Object.hasOwn(def.shape, name) ? def.shape[name] : def.catchall, part)
      return
    case 'record':
      for (const [name, part] of entriesOf(value)) at(name, def.valueType, part)
      return
    case 'array':
      for (const [i, part] of elementsOf(value)) at(i, def.element, part)
      return
    case 'tuple':
      for (const [i, part] of elementsOf(value)) at(i, def.items[i] ?? def.rest, part)
      return
    case 'set':
      for (const [i, part] of elementsOf(value)) at(i, def.valueType, part)
      return
    case 'map':
      for (const [i, [key, part]] of isInstance(value, Map) ? [...value].entries() : []) {
        at(i, def.keyType, key)
        at(i, def.valueType, part)
      }
      return
    case 'union':
      for (const option of optionsFor(def, value)) assertMarked(option, value)
      return
    default:
      if (def.type === 'nullable' && value === null) return
      if (['optional', 'default', 'prefault'].includes(def.type) && value === undefined) return
      for (const [, nested] of childrenOf(schema)) assertMarked(nested, value)
  }
}

/** The option that a discriminator selects, or else all. */
function optionsFor(def: z.core.$ZodUnionDef, value: unknown): readonly Schema[] {
  const { discriminator } = def as Partial<z.core.$ZodDiscriminatedUnionDef>
  if (discriminator === undefined) return def.options
  const tag = (value as Record<string, z.core.util.Primitive> | null | undefined)?.[discriminator]
  const selected = def.options.filter(({ _zod }) => _zod.propValues?.[discriminator]?.has(tag))
  return selected.length > 0 ? selected : def.options
}

function entriesOf(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : []
}

function elementsOf(value: unknown): Iterable<[number, unknown]> {
  return Array.isArray(value) || isInstance(value, Set) ? [...value].entries() : []
}

/** The forms of a table's schema that check a new value and a stored one. */
import {
  copySchema,
  defOf,
  eachNested,
  guardedCopy,
  mappedChildren,
  memoized,
  type Schema,
} from '@quorate/store/internal'
import { z } from 'zod'
import { parsed, safeParse } from '../server/inputs.ts'
import { defaultOf } from './defaults.ts'

type Variant = (schema: Schema) => Schema

/** @param isLarge - the value may have so many invalid items that their issues would exhaust the heap. Its check is slower */
type Variants = (schema: Schema, isLarge: boolean) => Schema

type Copy = typeof guardedCopy

/** Checks a stored value. @throws an Error that lists the first issues */
export type Reader = (schema: Schema, isLarge: boolean, value: unknown) => unknown

/** For a new value. */
export const writing: Variants = bySize(() => true, guardedCopy)

/** It fills in the defaults that `keepsDefault` accepts. */
export function readerWith(keepsDefault: (schema: Schema) => boolean): Reader {
  const filling = bySize(keepsDefault, copySchema)
  return (schema, isLarge, value) => {
    const strict = filling(schema, isLarge)
    const result = formatsMayChoose(strict) ? safeParse(strict, value) : undefined
    return result?.success === true ? result.data : parsed(withoutNamedFormats(strict), value)
  }
}

function bySize(keepsDefault: (schema: Schema) => boolean, copy: Copy): Variants {
  const small = variant(keepsDefault, copy, (item) => item)
  const large = variant(keepsDefault, copy, aborting)
  return (schema, isLarge) => (isLarge ? large : small)(schema)
}

/** Refuses unknown fields, which zod would drop. Unlike zod, it also checks a default, because the next read would. */
function variant(keepsDefault: (schema: Schema) => boolean, copy: Copy, ofItem: Variant): Variant {
  const map: Variant = memoized((schema) => {
    const def = defOf(schema)
    if (def.type === 'default' || def.type === 'prefault') {
      const inner = map(def.innerType)
      const filled = keepsDefault(schema) ? z.prefault(inner as z.ZodType, () => defaultOf(schema)) : inner
      return copySchema(filled, { checks: [...(defOf(filled).checks ?? []), ...(def.checks ?? [])] })
    }
    const changes = mappedChildren(schema, map)
    if (def.type === 'array') changes['element'] = ofItem(changes['element'] as Schema)
    if (def.type === 'object') changes['catchall'] ??= z.never()
    return Object.keys(changes).length === 0 ? schema : copy(schema, changes)
  })
  return map
}

const abortAtIssue = z.check(({ issues }) => {
  if (issues.length > 0) Object.assign(issues[0]!, { continue: false })
})

/** zod continues with the next item after a failed check such as `min`. */
function aborting(item: Schema): Schema {
  return copySchema(item, { checks: [...(defOf(item).checks ?? []), abortAtIssue] })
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
  // The formats may be what selects the keys that a loose record checks, or tells the options of a `z.xor` apart.
  if (def.type === 'record' && def.mode === 'loose') delete changes['keyType']
  if (def.type === 'union' && def.inclusive === false && !('discriminator' in def))
    return copySchema(z.union(changes['options'] as Schema[]), { checks: def.checks })
  return Object.keys(changes).length === 0 ? schema : copySchema(schema, changes)
})

const choosing = new WeakMap<Schema, boolean>()

/** Whether a named format may choose an option of a union, and with it the defaults. In a variant, those are prefaults. */
function formatsMayChoose(root: Schema): boolean {
  const isChoice = (schema: Schema): boolean =>
    defOf(schema).type === 'union' &&
    !('discriminator' in defOf(schema)) &&
    hasPart(schema, (part) => defOf(part).type === 'prefault')
  return choosing.getOrInsertComputed(root, () => hasPart(root, isChoice))
}

function hasPart(root: Schema, test: (schema: Schema) => boolean): boolean {
  let found = test(root)
  eachNested(root, (nested) => (found ||= test(nested)))
  return found
}

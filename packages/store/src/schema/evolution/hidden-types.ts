/**
 * An outline describes a layout, and one layout can hold several types. It lacks the keys that a record requires, `trim` and the
 * like, the form of a template literal, the limits of `z.json()`, and a computed default on a type that may be undefined.
 */
import { crc32 } from 'node:zlib'
import { isJson, isPacked } from '../codecs/schema.ts'
import { ownNormalizersOf, restrictsText } from '../zod/text-rules.ts'
import { childrenOf, classOf, defOf, type Schema } from '../zod/walk.ts'

/** What a compiled schema says beyond its layout: the required `keys` of a record that is not packed, `other` things, or nothing. */
export function hiddenIn(root: Schema): 'keys' | 'other' | undefined {
  let hidden: 'keys' | 'other' | undefined
  const seen = new Set<Schema>()
  const visit = (schema: Schema, isInPacked: boolean): void => {
    if (seen.has(schema)) return
    seen.add(schema)
    const hasRecordedType = isInPacked || isPacked(schema)
    if (!hasRecordedType && requiresKeys(schema)) hidden = 'keys'
    else if (restrictsText(schema) || (!hasRecordedType && narrowsLayout(schema))) hidden ??= 'other'
    for (const [, child] of childrenOf(schema)) visit(child, hasRecordedType)
  }
  visit(root, false)
  return hidden
}

/** Each of zod's normalizers gives another result for it. The form of `normalize` is not visible otherwise. */
const probe = ' Aa\u00e9e\u0301\ufb01'

/** Identifies the output type of a schema, with all that {@link hiddenIn} finds. Rules and the values of defaults do not count. */
export function typeChecksumOf(root: Schema): string {
  const numbers = new Map([[root, 0]])
  let checksum = 0
  for (const schema of numbers.keys()) {
    const def = defOf(schema)
    const children = childrenOf(schema).map(([step, child]) => {
      return [step, numbers.getOrInsert(child, numbers.size)]
    })
    const own = [
      Array.from(schema._zod.values ?? [], (value) => `${typeof value} ${String(value)}`),
      def.type === 'record' && [def.partial, def.mode],
      def.type === 'template_literal' && String(schema._zod.pattern),
      ownNormalizersOf(schema).map((normalize) => normalize(probe)),
      classOf(schema)?.name,
    ]
    checksum = crc32(JSON.stringify([def.type, own, children]), checksum)
  }
  return checksum.toString(36)
}

function requiresKeys(schema: Schema): boolean {
  const def = defOf(schema)
  return def.type === 'record' && def.partial !== true && def.keyType._zod.values !== undefined
}

function narrowsLayout(schema: Schema): boolean {
  const def = defOf(schema)
  if (def.type === 'lazy') return isJson(schema)
  const excludesUndefined = def.type === 'default' || def.type === 'prefault' || def.type === 'nonoptional'
  return excludesUndefined && mayBeUndefined(def.innerType)
}

function mayBeUndefined(schema: Schema, outer: readonly Schema[] = []): boolean {
  const { type } = defOf(schema)
  if (['optional', 'any', 'unknown', 'void'].includes(type) || schema._zod.values?.has(undefined)) return true
  if (outer.includes(schema)) return false
  return childrenOf(schema).some(
    ([step, child]) => (type === 'union' || step === undefined) && mayBeUndefined(child, [...outer, schema]),
  )
}

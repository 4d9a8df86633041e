import { crc32 } from 'node:zlib'
import { isInstance } from '@quorate/base/internal'
import { childrenOf, defOf, eachNested, type Schema } from './walk.ts'

/** Entries of zod's definitions that restrict values. Messages and other metadata do not. */
const restricting = [
  'type',
  'check',
  'format',
  'pattern',
  'minimum',
  'maximum',
  'length',
  'size',
  'value',
  'inclusive',
  'includes',
  'prefix',
  'suffix',
  'protocol',
  'hostname',
  'values',
  'entries',
  'fn',
] as const

/**
 * A checksum of everything that a schema requires of its output. When it changes, stored values are validated again.
 * A refinement contributes its source text, but not the variables that it refers to.
 */
export function fingerprintOf(schema: Schema): string {
  const parts = [describe(schema)]
  eachNested(schema, (nested) => parts.push(describe(nested)))
  return crc32(parts.join('\n')).toString(36)
}

function describe(schema: Schema): string {
  const def = defOf(schema)
  const checks = (def.checks ?? []).map(({ _zod }) => restrictionsOf(_zod.def))
  const children = childrenOf(schema).map(([step, child]) => [step, defOf(child).type])
  return JSON.stringify([restrictionsOf(def), checks, children, schema._zod.pattern], (_, value: unknown) =>
    typeof value === 'function' || typeof value === 'bigint' || isInstance(value, RegExp)
      ? String(value).replaceAll(/\s+/g, ' ')
      : value,
  )
}

function restrictionsOf(def: object): unknown[] {
  return restricting.map((name) => Reflect.get(def, name) as unknown)
}

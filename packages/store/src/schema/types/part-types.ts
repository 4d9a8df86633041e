import { crc32 } from 'node:zlib'
import type { Field } from '../codecs/codec.ts'
import { childrenOf, defOf, type Schema } from '../zod/walk.ts'
import { isImpliedByLayout, outputTypeOf } from './output-type.ts'
import { checkOf, type ValueCheck } from './value-check.ts'
import type { TypeTable } from './value-type.ts'

/** A field of a row, an event or a fold. The only field of a `value` has no name. */
export interface TypedField extends Field {
  readonly schema: Schema
  /** Undefined if its layout alone ensures it. */
  readonly type: TypeTable | undefined
  /** Identifies its type, its layout, and where it has pipes, which read a second layout. */
  readonly checksum: string
  readonly hasPipe: boolean
  /** By path: a checksum of the source text of each transform whose output no `.pipe(...)` declares. */
  readonly transforms: Readonly<Record<string, string>>
}

/** The output types of one version of a part. */
export class PartTypes {
  readonly fields: readonly TypedField[]
  /** Checks a decoded row, event or value. Undefined if the layout leaves nothing to check. */
  readonly check: ValueCheck | undefined

  constructor(fields: readonly Field[]) {
    this.fields = fields.map((field) => {
      const schema = field.schema!
      const type = isImpliedByLayout(schema) ? undefined : outputTypeOf(schema)
      const { pipes, transforms } = conversionsIn(schema)
      const checksum = checksumOf(JSON.stringify([type, field.codec.shape, pipes]))
      return { ...field, schema, type, checksum, hasPipe: pipes.length > 0, transforms }
    })
    this.check = recordCheckOf(this.fields.flatMap(({ name, type }) => (type ? [[name, checkOf(type)]] : [])))
  }
}

/** Combines the checks of some fields. Undefined if there are none. */
export function recordCheckOf(
  checks: readonly (readonly [name: string, ValueCheck])[],
): ValueCheck | undefined {
  if (checks.length === 0) return undefined
  return (record) => {
    for (const [name, check] of checks) {
      const problem = check(name === '' ? record : (record as Readonly<Record<string, unknown>>)[name])
      if (problem !== undefined) return name === '' ? problem : `.${name}${problem}`
    }
    return undefined
  }
}

/** A short text that identifies a long one. */
export function checksumOf(text: string): string {
  return crc32(Buffer.from(text)).toString(36)
}

function conversionsIn(root: Schema): {
  readonly pipes: string[]
  readonly transforms: Record<string, string>
} {
  const found = { pipes: [] as string[], transforms: {} as Record<string, string> }
  const seen = new Set<Schema>()
  /** @param keys - the required keys of the records around it, for each of which a stored record has an output */
  const visit = (schema: Schema, path: string, keys: string): void => {
    const def = defOf(schema)
    if (def.type === 'transform')
      found.transforms[path] = checksumOf(String(def.transform).replaceAll(/\s+/g, '') + keys)
    else if (def.type === 'pipe' && defOf(def.out).type !== 'transform') found.pipes.push(path)
    if (seen.has(schema)) return
    seen.add(schema)
    const isComplete = def.type === 'record' && def.partial !== true
    const inputs = isComplete ? keys + [...(def.keyType._zod.values ?? [])].join() : keys
    for (const [step, child] of childrenOf(schema))
      visit(child, step === undefined ? path : `${path}.${step}`, inputs)
  }
  visit(root, '', '')
  return found
}

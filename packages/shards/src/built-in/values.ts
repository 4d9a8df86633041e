/** Between a table's schema and its stored values. A value passes its schema on every read, so no schema may transform it. */
import { isDeepStrictEqual } from 'node:util'
import { errorMessage } from '@quorate/broker/internal'
import {
  copySchema,
  defOf,
  eachNested,
  isConversion,
  mappedChildren,
  memoized,
  packValue,
  packWithin,
  type Schema,
  TooLargeError,
  unpackValue,
} from '@quorate/store/internal'
import { z } from 'zod'
import { ShardError } from '../errors.ts'
import { parsed, safeParse } from '../server/inputs.ts'
import { defaultOf, hasConstantDefault } from './defaults.ts'
import { tooLarge } from './transaction.ts'

type Variant = (schema: Schema) => Schema

/** Refuses unknown fields, which zod would drop. Unlike zod, it also checks a default, because the next read would. */
function variant(keepsDefault: (schema: Schema) => boolean): Variant {
  const map: Variant = memoized((schema) => {
    const def = defOf(schema)
    if (def.type === 'default' || def.type === 'prefault') {
      const inner = map(def.innerType)
      const filled = keepsDefault(schema) ? z.prefault(inner as z.ZodType, () => defaultOf(schema)) : inner
      return copySchema(filled, { checks: [...(defOf(filled).checks ?? []), ...(def.checks ?? [])] })
    }
    const changes = mappedChildren(schema, map)
    if (def.type === 'array') changes['element'] = aborting(changes['element'] as Schema)
    if (takesAnyKey(schema)) return refusingProto(copySchema(schema, changes))
    if (def.type === 'object') changes['catchall'] ??= z.never()
    return Object.keys(changes).length === 0 ? schema : copySchema(schema, changes)
  })
  return map
}

const abortAtIssue = z.check(({ issues }) => {
  if (issues.length > 0) Object.assign(issues[0]!, { continue: false })
})

/** zod continues after a failed check such as `min`, and a value has no limit in elements. A million issues would exhaust the heap. */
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

function readingWith(keepsDefault: (schema: Schema) => boolean): Variant {
  const filling = variant(keepsDefault)
  return memoized((schema) => withoutNamedFormats(filling(schema)))
}

const writing = variant(() => true)
const reading = readingWith(hasConstantDefault)

/** @throws TypeError */
export function checkValueSchema(table: string, root: Schema): void {
  const check = (schema: Schema): void => {
    const def = defOf(schema)
    // Even `trim` would change what is read once it is added, and could break an earlier check.
    const overwrites = def.checks?.some((one) => one._zod.def.check === 'overwrite') === true
    if (isConversion(schema) || overwrites || def.type === 'catch' || ('coerce' in def && def.coerce))
      throw new Error("it converts values, which belongs into a command's input")
  }
  const checkDefault = (schema: Schema): void => {
    if (!hasConstantDefault(schema)) return
    if (!safeParse(writing(schema), undefined).success)
      throw new Error('a default does not fit its own schema')
    // A server records it.
    packValue(defaultOf(schema))
  }
  try {
    for (const visit of [check, checkDefault]) {
      visit(root)
      eachNested(root, visit)
    }
  } catch (cause) {
    throw new TypeError(`shardTable: the schema of ${table} is not supported: ${errorMessage(cause)}`, {
      cause,
    })
  }
}

/** @throws SHARD_VALUE_INVALID; SHARD_LIMIT_EXCEEDED for a value that is far larger than `maxBytes` */
export function encodeValue(
  table: string,
  key: string,
  schema: Schema,
  value: unknown,
  maxBytes = Infinity,
): Uint8Array {
  try {
    return packWithin(parsed(writing(schema), value), maxBytes)
  } catch (cause) {
    if (cause instanceof TooLargeError) throw tooLarge(maxBytes)
    throw invalid(`the new value of ${JSON.stringify(key)} in ${table}`, cause)
  }
}

/** @throws SHARD_VALUE_INVALID */
export function decodeValue(table: string, key: string, schema: Schema, bytes: Uint8Array): unknown {
  try {
    return parsed(reading(schema), unpackValue(bytes))
  } catch (cause) {
    throw invalid(`the stored value of ${JSON.stringify(key)} in ${table}`, cause)
  }
}

/** @returns whether a read of a stored value fills in one of these defaults */
export function fillsAnyOf(schema: Schema, defaults: ReadonlySet<Schema>): (bytes: Uint8Array) => boolean {
  const without = readingWith((nested) => hasConstantDefault(nested) && !defaults.has(nested))
  // A value that fails under both variants fails each call that reads it, so it is no silent change.
  const outcomeOf = (kind: Variant, value: unknown): unknown[] => {
    try {
      return [parsed(kind(schema), value)]
    } catch {
      return []
    }
  }
  return (bytes) => {
    const value = unpackValue(bytes)
    return !isDeepStrictEqual(outcomeOf(reading, value), outcomeOf(without, value))
  }
}

function invalid(what: string, cause: unknown): ShardError {
  return new ShardError('SHARD_VALUE_INVALID', `${what} does not fit its schema: ${errorMessage(cause)}`, {
    cause,
  })
}

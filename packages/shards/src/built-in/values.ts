/** Between a table's schema and its stored values. A value passes its schema on every read, so no schema may transform it. */
import { errorMessage } from '@quorate/broker/internal'
import {
  copySchema,
  defOf,
  eachNested,
  isConstantDefault,
  isConversion,
  mappedChildren,
  memoized,
  packValue,
  type Schema,
  unpackValue,
} from '@quorate/store/internal'
import { z } from 'zod'
import { ShardError } from '../errors.ts'
import { safeParse } from '../server/inputs.ts'

type Variant = (schema: Schema) => Schema

/** Refuses unknown fields, which zod would drop. Unlike zod, it also checks a default, because the next read would. */
function variant(keepsDefault: (schema: Schema) => boolean): Variant {
  const map: Variant = memoized((schema) => {
    const def = defOf(schema)
    if (def.type === 'default' || def.type === 'prefault') {
      const inner = map(def.innerType)
      const filled = keepsDefault(schema) ? z.prefault(inner as z.ZodType, () => def.defaultValue) : inner
      return copySchema(filled, { checks: [...(defOf(filled).checks ?? []), ...(def.checks ?? [])] })
    }
    const changes = mappedChildren(schema, map)
    if (def.type === 'record' || 'catchall' in changes) return refusingProto(copySchema(schema, changes))
    if (def.type === 'object') changes['catchall'] = z.never()
    return Object.keys(changes).length === 0 ? schema : copySchema(schema, changes)
  })
  return map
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

const constants = new WeakSet<Schema>()
const writing = variant(() => true)
/** A computed default would give an old row another value on each read. */
const reading = variant((schema) => constants.has(schema))

/** @throws TypeError */
export function checkValueSchema(table: string, root: Schema): void {
  const check = (schema: Schema): void => {
    const def = defOf(schema)
    // Even `trim` would change what is read once it is added, and could break an earlier check.
    const overwrites = def.checks?.some((one) => one._zod.def.check === 'overwrite') === true
    if (isConversion(schema) || overwrites || def.type === 'catch' || ('coerce' in def && def.coerce))
      throw new Error("it converts values, which belongs into a command's input")
    if (def.type !== 'default') return
    if (isConstantDefault(() => def.defaultValue)) constants.add(schema)
  }
  const checkDefault = (schema: Schema): void => {
    if (constants.has(schema) && !safeParse(writing(schema) as z.ZodType, undefined).success)
      throw new Error('a default does not fit its own schema')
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

/** @throws SHARD_VALUE_INVALID */
export function encodeValue(table: string, key: string, schema: Schema, value: unknown): Uint8Array {
  try {
    return packValue(parsed(writing(schema), value))
  } catch (cause) {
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

/** @throws an Error that lists the issues */
export function parsed(schema: Schema, value: unknown): unknown {
  const result = safeParse(schema as z.ZodType, value)
  if (result.success) return result.data
  throw new Error(z.prettifyError(result.error))
}

function invalid(what: string, cause: unknown): ShardError {
  return new ShardError('SHARD_VALUE_INVALID', `${what} does not fit its schema: ${errorMessage(cause)}`, {
    cause,
  })
}

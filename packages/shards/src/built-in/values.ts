/** Between the schema of a table or an event, and its stored values. A value passes its schema on every read, so no schema may transform it. */
import { isDeepStrictEqual } from 'node:util'
import { errorMessage, isInstance } from '@quorate/base/internal'
import {
  assertCurrentZod,
  defOf,
  eachNested,
  isConversion,
  packValue,
  packWithin,
  type Schema,
  TooLargeError,
  unpackValue,
} from '@quorate/store/internal'
import { ShardError } from '../errors.ts'
import { maxInputElements, parsed, safeParse } from '../server/inputs.ts'
import { defaultOf, hasConstantDefault } from './defaults.ts'
import { tooLarge } from './transaction.ts'
import { type Reader, readerWith, writing } from './variants.ts'

const reading = readerWith(hasConstantDefault)

/** @throws TypeError */
export function checkValueSchema(caller: string, name: string, root: Schema): void {
  const check = (schema: Schema): void => {
    const def = defOf(schema)
    // Even `trim` would change what is read once it is added, and could break an earlier check.
    const overwrites = def.checks?.some((one) => one._zod.def.check === 'overwrite') === true
    if (isConversion(schema) || overwrites || def.type === 'catch' || ('coerce' in def && def.coerce))
      throw new Error("it converts values, which belongs into a command's input")
  }
  const checkDefault = (schema: Schema): void => {
    if (!hasConstantDefault(schema)) return
    if (!safeParse(writing(schema, false), undefined).success)
      throw new Error('a default does not fit its own schema')
    // A server records it.
    packValue(defaultOf(schema))
  }
  try {
    for (const visit of [assertCurrentZod, check, checkDefault]) {
      visit(root)
      eachNested(root, visit)
    }
  } catch (cause) {
    throw new TypeError(`${caller}: the schema of ${name} is not supported: ${errorMessage(cause)}`, {
      cause,
    })
  }
}

/**
 * @param key - undefined for an event
 * @throws SHARD_VALUE_INVALID; SHARD_LIMIT_EXCEEDED for a value that is far larger than `maxBytes`
 */
export function encodeValue(
  name: string,
  key: string | undefined,
  schema: Schema,
  value: unknown,
  maxBytes = Infinity,
): Uint8Array {
  try {
    return packWithin(parsed(writing(schema, isLarge(value)), value), maxBytes)
  } catch (cause) {
    if (cause instanceof TooLargeError) throw tooLarge(maxBytes)
    throw invalid(
      key === undefined ? `the event ${name}` : `the new value of ${JSON.stringify(key)} in ${name}`,
      cause,
    )
  }
}

/** @throws SHARD_VALUE_INVALID */
export function decodeValue(table: string, key: string, schema: Schema, bytes: Uint8Array): unknown {
  try {
    return readValue(schema, bytes)
  } catch (cause) {
    throw invalid(`the stored value of ${JSON.stringify(key)} in ${table}`, cause)
  }
}

/** @throws an Error that lists the first issues */
export function readValue(schema: Schema, bytes: Uint8Array): unknown {
  return read(reading, schema, bytes)
}

/** @returns whether a read of a stored value fills in one of these defaults */
export function fillsAnyOf(schema: Schema, defaults: ReadonlySet<Schema>): (bytes: Uint8Array) => boolean {
  const without = readerWith((nested) => hasConstantDefault(nested) && !defaults.has(nested))
  // A value that fails with and without them fails each call that reads it, so it is no silent change.
  const outcomeOf = (reader: Reader, bytes: Uint8Array): unknown[] => {
    try {
      return [read(reader, schema, bytes)]
    } catch {
      return []
    }
  }
  return (bytes) => !isDeepStrictEqual(outcomeOf(reading, bytes), outcomeOf(without, bytes))
}

function read(reader: Reader, schema: Schema, bytes: Uint8Array): unknown {
  const value = unpackValue(bytes)
  // Each element takes a byte.
  return reader(schema, bytes.length > maxInputElements && isLarge(value), value)
}

/** Whether a value has more elements than an input may have. */
function isLarge(root: unknown): boolean {
  let elements = 0
  for (const values = [root]; values.length > 0;) {
    const value = values.pop()
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) continue
    const isCollection = isInstance(value, Map) || isInstance(value, Set)
    const items: unknown[] = Array.isArray(value) ? value : isCollection ? [...value] : Object.values(value)
    if ((elements += items.length) > maxInputElements) return true
    for (const item of items) if (typeof item === 'object') values.push(item)
  }
  return false
}

function invalid(what: string, cause: unknown): ShardError {
  return new ShardError('SHARD_VALUE_INVALID', `${what} does not fit its schema: ${errorMessage(cause)}`, {
    cause,
  })
}

import { z } from 'zod'
import type { Declared } from '../definition/fields.ts'
import { formerNamesOf } from '../definition/migration.ts'
import { hasConversions } from '../zod/conversions.ts'
import { isConstantDefault } from '../zod/constant-default.ts'
import {
  assertCurrentZod,
  childrenOf,
  classOf,
  defOf,
  eachNested,
  isRecursive,
  resolved,
  type Schema,
  within,
} from '../zod/walk.ts'
import {
  bigintCodec,
  booleanCodec,
  bytesCodec,
  type Codec,
  dateCodec,
  integerCodec,
  numberCodec,
  plainCodec,
  stringCodec,
  valuesCodec,
} from './codec.ts'
import {
  arrayCodec,
  defaultCodec,
  nullableCodec,
  objectCodec,
  optionalCodec,
  recordCodec,
  tupleCodec,
} from './composite-codecs.ts'
import { declaredCodec, undeclaredCodec } from './declared-codec.ts'
import { FieldsCodec } from './fields.ts'
import { packedCodec } from './packed-codec.ts'
import { convertingCodec, limitedCodec, parsedCodec } from './parsed-codec.ts'
import { canTellApart, unionCodec } from './union-codec.ts'
import { expected, ValueError } from './value-error.ts'

/**
 * How values of `schema` are validated and stored.
 *
 * In general zod parses a value and msgpackr serializes the output. Where the type of the output is known, it is stored by
 * position instead. Where that type is all that the schema checks, writing it is the validation, and zod does not run.
 *
 * @throws ValueError with the path of the first nested schema whose values cannot be stored
 */
export function codecOf(schema: Schema): Codec {
  assertStorable(schema)
  eachNested(schema, assertStorable)
  return compile(schema)
}

/** The codec of a row, an event or an input: the fields in `first`, then the others in their declared order. */
export function fieldsCodecOf({ fields, object }: Declared, first: readonly string[] = []): FieldsCodec {
  if (object === undefined) return compileFields(fields, first, codecOf)
  if (!(object instanceof z.core.$ZodType)) throw notASchema(object)
  const def = defOf(object)
  if (def.type !== 'object' || isLoose(def)) {
    throw new ValueError(
      'expected z.object() or a plain object of schemas; put transforms and extra keys inside a field',
    )
  }
  const refinement = def.checks?.length
    ? z.any().check(...(def.checks as z.core.$ZodCheck<unknown>[]))
    : undefined
  return compileFields(fields, first, codecOf, refinement)
}

function compileFields(
  fields: Readonly<Record<string, Schema>>,
  first: readonly string[],
  make: (schema: Schema) => Codec,
  refinement?: Schema,
): FieldsCodec {
  const names = [...new Set([...first, ...Object.keys(fields)])]
  const compiled = names.map((name) =>
    within(name, () => {
      // JavaScript moves such names to the front, so a new field would take the position of an old one.
      if (/^\d+$/.test(name)) throw new ValueError('a number is not allowed as a field name')
      if (name in Object.prototype) throw new ValueError('every object has this property; use another name')
      const schema = fields[name] as Schema
      return { name, codec: make(schema), schema, formerNames: formerNamesOf(schema) }
    }),
  )
  return new FieldsCodec(compiled, refinement)
}

const packedSchemas = new WeakSet<Schema>()

/** Whether a schema was compiled to the general codec. Compiling it again to find out would call its defaults again. */
export function isPacked(schema: Schema): boolean {
  return packedSchemas.has(schema)
}

const constantDefaults = new WeakSet<Schema>()

/** Whether compiling a schema has shown that its default is constant. The defaults inside a packed value are not sampled. */
export function hasConstantDefault(schema: Schema): boolean {
  return constantDefaults.has(schema)
}

function compile(schema: Schema): Codec {
  const def = defOf(schema)
  const nested: Codec[] = []
  const positional = layoutOf(schema, (child) => {
    const codec = compile(child)
    nested.push(codec)
    return codec
  })
  if (positional === undefined) {
    packedSchemas.add(schema)
    return convertingCodec(def.type === 'transform' ? undeclaredCodec : packedCodec(def.type), schema)
  }
  const isComputed = def.type === 'default' && !hasOwnDefault(positional, nested)
  if (def.type === 'default' && !isComputed) constantDefaults.add(schema)
  if (isComputed || convertsItself(schema) || nested.some((codec) => codec.converts && !codec.keepsLayout))
    return convertingCodec(positional, schema)
  if (hasConversions(schema)) return convertingCodec(positional, schema, true)
  const layout = nested.some(({ hasChecks }) => hasChecks) ? { ...positional, hasChecks: true } : positional
  if (needsZod(schema)) return parsedCodec(layout, schema)
  return def.checks?.length ? limitedCodec(layout, schema) : layout
}

/** The positional layout of a schema's output, or undefined if only the general codec can store it. */
function layoutOf(schema: Schema, inner: (schema: Schema) => Codec): Codec | undefined {
  const def = defOf(schema)
  const children = (): Codec[] => childrenOf(schema).map(([step, child]) => within(step, () => inner(child)))
  switch (def.type) {
    case 'string':
    case 'template_literal':
      return stringCodec
    case 'number':
      return 'format' in def && def.format === 'safeint' ? integerCodec : numberCodec
    case 'boolean':
    case 'success':
      return booleanCodec
    case 'bigint':
      return bigintCodec
    case 'date':
      return dateCodec
    case 'null':
    case 'literal':
    case 'enum':
      return valuesCodec(new Set(schema._zod.values))
    case 'any':
    case 'unknown':
      return optionalCodec(plainCodec)
    case 'optional':
      return optionalCodec(inner(def.innerType))
    case 'nullable':
      return nullableCodec(inner(def.innerType))
    case 'nonoptional': {
      const innerDef = defOf(def.innerType)
      return inner(innerDef.type === 'optional' ? innerDef.innerType : def.innerType)
    }
    case 'readonly':
    case 'catch':
    case 'prefault':
      return inner(def.innerType)
    case 'pipe':
      return declaredCodec(inner(def.out))
    case 'default': {
      const make = (): unknown => def.defaultValue
      const codec = inner(def.innerType)
      return isConstantDefault(make) ? defaultCodec(codec, make) : codec
    }
    case 'array':
      return arrayCodec(children()[0] as Codec)
    case 'tuple': {
      const items = children()
      return tupleCodec(items.slice(0, def.items.length), items[def.items.length])
    }
    case 'record':
      return def.mode === 'loose' ? undefined : recordCodec(children()[1] as Codec)
    case 'object':
      if (isLoose(def) || isRecursive(schema)) return undefined
      return objectCodec(compileFields(def.shape, [], inner))
    case 'union': {
      const options = children()
      if (!canTellApart(options)) return undefined
      const codec = unionCodec(options, schema._zod.traits.has('$ZodXor'))
      // An undeclared output among its options has made it packed.
      return hasConversions(schema) ? declaredCodec(codec) : codec
    }
    case 'lazy':
      if (isJson(schema)) return plainCodec
      return isRecursive(schema) ? undefined : inner(resolved(schema))
    case 'custom':
      return classOf(schema) === Uint8Array ? bytesCodec : undefined
    default:
      return undefined
  }
}

/** A computed default has the layout of its inner schema. */
function hasOwnDefault(layout: Codec, [inner]: readonly Codec[]): boolean {
  return layout !== inner
}

function convertsItself(schema: Schema): boolean {
  const def = defOf(schema)
  return ['pipe', 'catch', 'prefault', 'success'].includes(def.type) || ('coerce' in def && def.coerce)
}

/** Whether a schema does more than its layout checks, apart from the checks attached to it. */
function needsZod(schema: Schema): boolean {
  const def = defOf(schema)
  switch (def.type) {
    case 'record':
      return (
        defOf(def.keyType).type !== 'string' || needsZod(def.keyType) || !!defOf(def.keyType).checks?.length
      )
    case 'optional':
      // zod applies a default inside an optional.
      return def.innerType._zod.optin === 'defaulted'
    case 'tuple':
      // zod appends the defaults of elements that are left out.
      return def.items.some((item) => item._zod.optin === 'defaulted')
    case 'template_literal':
    case 'lazy':
    case 'nonoptional':
      return true
    case 'custom':
      return false
    default:
      // A format such as z.email() is a check itself. The layout covers z.int().
      return schema._zod.traits.has('$ZodCheck') && !('format' in def && def.format === 'safeint')
  }
}

const storableClasses: ReadonlySet<unknown> = new Set([undefined, Uint8Array, Buffer, Date, Set, Map])

function assertStorable(schema: Schema): void {
  if (!(schema instanceof z.core.$ZodType)) throw notASchema(schema)
  assertCurrentZod(schema)
  const { type } = defOf(schema)
  if (['symbol', 'function', 'promise', 'file'].includes(type))
    throw new ValueError(`a ${type} cannot be stored`)
  const Class = classOf(schema)
  if (storableClasses.has(Class)) return
  throw new ValueError(`an instance of ${Class?.name} cannot be stored; transform it to plain data`)
}

function notASchema(value: unknown): ValueError {
  return typeof value === 'object' && value !== null && '_def' in value
    ? new ValueError('this is a zod 3 schema; use zod 4')
    : expected('a zod schema', value)
}

function isLoose({ catchall }: z.core.$ZodObjectDef): boolean {
  return catchall !== undefined && defOf(catchall).type !== 'never'
}

/** Whether a lazy schema is z.json(): strings, numbers, booleans, null, and arrays and records of itself. */
export function isJson(lazy: Schema): boolean {
  const def = defOf(resolved(lazy))
  if (def.type !== 'union') return false
  const options = def.options.map(defOf)
  if (options.map(({ type }) => type).join() !== 'string,number,boolean,null,array,record') return false
  const isSelf = (item: Schema): boolean => defOf(item).type === 'lazy' && defOf(resolved(item)) === def
  const [array, record] = options.slice(4) as [z.core.$ZodArrayDef, z.core.$ZodRecordDef]
  return isSelf(array.element) && isSelf(record.valueType)
}

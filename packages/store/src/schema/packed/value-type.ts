import { z } from 'zod'
import { formerNamesOf } from '../definition/migration.ts'
import { childrenOf, classOf, defOf, resolved, type Schema } from '../zod/walk.ts'

/**
 * The output type of a schema as plain data, without its refinements. The first entry is the type of the whole value. Types
 * refer to entries by index, so that a recursive schema has a finite description.
 */
export type TypeTable = readonly (readonly Option[])[]

/** An index into the {@link TypeTable}, or the options themselves if none of them is a container. */
export type TypeRef = number | readonly string[]

/**
 * One alternative of a type. A string is a primitive (`number`), a literal (`number:1`), `any`, or `undeclared` for the output
 * of a transform or of `z.custom()`.
 */
export type Option<Ref = TypeRef> = string | Container<Ref>

/** A value that holds other values. A record is an object, and a tuple is an array whose fields are named by position. */
export interface Container<Ref = TypeRef> {
  readonly kind: 'object' | 'array' | 'set' | 'map'
  readonly fields: readonly NamedField<Ref>[]
  /** The type of the entries that `fields` does not name. */
  readonly rest?: Ref | undefined
  /** The type of the keys of a map. */
  readonly key?: Ref | undefined
  /** `rest` is that of a record that restricts its keys, so a given name may never have had this type. */
  readonly hasKeyRule?: true | undefined
  /** In a loose record, `rest` applies only to the keys that this schema accepts. A function, so that JSON omits it. */
  readonly restKeys?: (() => Schema) | undefined
  /** The schema of the keys of any record that is not made of `fields` alone. JSON omits it too. */
  readonly keys?: (() => Schema) | undefined
}

/** A field of a {@link Container}. */
export interface NamedField<Ref = TypeRef> {
  readonly name: string
  readonly type: Ref
  readonly formerNames?: readonly string[] | undefined
  /** A default is stored with each value. The flag tells a definition that adds one from a rollback to a required field. */
  readonly hasDefault?: true | undefined
  /** The field is an optional input of a transform, so a stored value may lack it although its type does not say so. */
  readonly mayBeAbsent?: true | undefined
  /** Whether its output for an absent input is `undefined`. It runs the transform, so call it only before a refusal. JSON omits it. */
  readonly staysAbsent?: (() => boolean) | undefined
}

/** The schemas that one value satisfies: several within an intersection. */
type AllOf = readonly Schema[]

/** Options of {@link typeTableOf}. */
interface TableOptions {
  /** Receives the schemas with a default or a `catch`, by type. zod does not hold their values to that type. */
  readonly fallbacks?: Map<TypeRef, readonly Schema[]>
  /** Receives the schemas that each type describes, where that type has strings. */
  readonly texts?: Map<TypeRef, readonly Schema[]> | undefined
  /** Gives the table that release 0.10 computed, for its checksum. It has an entry for each schema, and takes defaults from `optin`. */
  readonly isLegacy?: boolean
}

/** Describes the outputs of a schema. It calls no default, transform or refinement. */
export function typeTableOf(
  root: Schema,
  { fallbacks, texts, isLegacy = false }: TableOptions = {},
): TypeTable {
  const table: (readonly Option[])[] = []
  const ids = new Map<Schema, number>()
  const indexes = new Map<string, number>()

  function idOf(schemas: AllOf = []): string {
    const targets = schemas.map((each) => (!isLegacy && defOf(each).type === 'lazy' ? resolved(each) : each))
    for (const schema of targets) ids.getOrInsert(schema, ids.size)
    return targets.map((schema) => ids.get(schema)).join()
  }

  function contentOf(option: Option<AllOf>): unknown {
    if (typeof option === 'string') return option
    return {
      ...option,
      fields: option.fields.map((field) => ({ ...field, type: idOf(field.type) })),
      rest: idOf(option.rest),
      key: idOf(option.key),
      restKeys: option.restKeys && idOf([option.restKeys()]),
      keys: texts && option.keys && idOf([option.keys()]),
    }
  }

  function refOf(given: AllOf): TypeRef {
    const schemas = [...new Set(given)]
    const id = idOf(schemas)
    const known = indexes.get(id)
    if (known !== undefined) return known
    const found: Schema[] = []
    const options = [...new Set(schemas.map((schema) => optionsOf(schema, [], found)).reduce(intersect))]
    const hasText = texts !== undefined && options.includes('string')
    if (table.length > 0 && options.every((option) => typeof option === 'string')) {
      fallbacks?.set(options, found)
      if (hasText) texts.set(options, schemas)
      return options
    }
    // Each `Node.optional()` is another schema. An entry for each would repeat every option of `Node`.
    const content =
      isLegacy || hasText ? id : JSON.stringify([options.map(contentOf), fallbacks && idOf(found)])
    const same = indexes.get(content)
    const index = same ?? table.push([]) - 1
    indexes.set(id, index).set(content, index)
    if (same !== undefined) return same
    fallbacks?.set(index, found)
    if (hasText) texts.set(index, schemas)
    table[index] = options.map((option) => (typeof option === 'string' ? option : linked(option)))
    return index
  }

  function linked(container: Container<AllOf>): Container {
    return {
      ...container,
      fields: container.fields.map(linkedField),
      rest: container.rest && refOf(container.rest),
      key: container.key && refOf(container.key),
    }
  }

  function linkedField(field: NamedField<AllOf>): NamedField {
    const type = refOf(field.type)
    const inputs = field.type.map((schema) => schema._zod.optin)
    const hasDefault = isLegacy && !inputs.includes('defaulted') ? undefined : field.hasDefault
    const isOptional = !hasDefault && inputs.every((input) => input === 'optional')
    const isUndeclared = typeof type !== 'number' && type.includes('undeclared')
    let staysAbsent: boolean | undefined
    return {
      ...field,
      type,
      hasDefault,
      mayBeAbsent: (isOptional && isUndeclared) || undefined,
      staysAbsent: isOptional ? () => (staysAbsent ??= field.type.every(keepsUndefined)) : undefined,
    }
  }

  refOf([root])
  return table
}

function keepsUndefined(schema: Schema): boolean {
  try {
    return z.parse(schema, undefined) === undefined
  } catch {
    // The caller reports the field as required.
    return false
  }
}

/** The options of the type that `ref` stands for. */
export function optionsAt(table: TypeTable, ref: TypeRef): readonly Option[] {
  return typeof ref === 'number' ? table[ref]! : ref
}

/** Whether a stored value that lacks `field` is read correctly. The transform of a recorded type cannot be asked. */
export function mayLack(table: TypeTable, { type, staysAbsent, mayBeAbsent }: NamedField): boolean {
  return optionsAt(table, type).includes('undefined') || (staysAbsent?.() ?? mayBeAbsent ?? false)
}

/** The option that has only this primitive value. */
export function literalOf(value: z.core.util.Primitive): string {
  return value === null || value === undefined ? String(value) : `${typeof value}:${String(value)}`
}

/** An option without its contents or its literal value. */
export function kindOf(option: Option<unknown>): string {
  return typeof option === 'string' ? option.split(':', 1)[0]! : option.kind
}

/** Whether `wide` is no container, and has every value of `narrow`. */
export function includes(wide: Option<unknown>, narrow: Option<unknown>): boolean {
  if (wide === 'any') return narrow !== 'undefined'
  if (wide === 'bytes' && narrow === 'buffer') return true
  return wide === 'undeclared' || (typeof wide === 'string' && (wide === narrow || wide === kindOf(narrow)))
}

/** A type as messages show it. */
export function typeName(options: readonly Option[]): string {
  const names = options.map((option) =>
    typeof option === 'string' ? option.replace(/^\w+:(.*)/s, '"$1"') : option.kind,
  )
  return [...new Set(names)].join(' | ') || 'never'
}

const classKinds = new Map<unknown, string>([
  [Uint8Array, 'bytes'],
  [Buffer, 'buffer'],
  [Date, 'date'],
  [Set, 'set'],
  [Map, 'map'],
])

function optionsOf(schema: Schema, outer: readonly Schema[], fallbacks: Schema[]): Option<AllOf>[] {
  // A union that has itself as an option gains no values from that.
  if (outer.includes(schema)) return []
  const inner = (nested: Schema): Option<AllOf>[] => optionsOf(nested, [...outer, schema], fallbacks)
  const def = defOf(schema)
  if (def.type === 'default' || def.type === 'prefault' || def.type === 'catch') fallbacks.push(schema)
  switch (def.type) {
    case 'string':
    case 'number':
    case 'boolean':
    case 'bigint':
    case 'date':
    case 'null':
    case 'undefined':
      return [def.type]
    case 'template_literal':
      return ['string']
    case 'nan':
      return ['number']
    case 'success':
      return ['boolean']
    case 'void':
      return ['undefined']
    case 'never':
      return []
    case 'literal':
    case 'enum':
      return valuesOf(schema).map(literalOf)
    case 'any':
    case 'unknown':
      return ['any', 'undefined']
    case 'optional':
      return [...inner(def.innerType), 'undefined']
    case 'nullable':
      return [...inner(def.innerType), 'null']
    case 'default':
    case 'prefault':
    case 'nonoptional':
      return inner(def.innerType).filter((option) => option !== 'undefined')
    case 'readonly':
    case 'catch':
      return inner(def.innerType)
    case 'pipe':
      return inner(def.out)
    case 'lazy':
      return inner(resolved(schema))
    case 'union':
      return def.options.flatMap(inner)
    case 'intersection':
      return intersect(inner(def.left), inner(def.right))
    case 'array':
      return [{ kind: 'array', fields: [], rest: [def.element] }]
    case 'tuple':
      return [{ kind: 'array', fields: Object.entries(def.items).map(fieldOf), rest: restOf(def.rest) }]
    case 'set':
      return [{ kind: 'set', fields: [], rest: [def.valueType] }]
    case 'map':
      return [{ kind: 'map', fields: [], rest: [def.valueType], key: [def.keyType] }]
    case 'object':
      return [{ kind: 'object', fields: fieldsOf(def), rest: restOf(def.catchall) }]
    case 'record':
      return [recordOf(def)]
    default:
      return [classKinds.get(classOf(schema)) ?? 'undeclared']
  }
}

/** Before zod 4.5, `z.partialRecord` removes the values from its copy of the key schema. */
function valuesOf(schema: Schema): z.core.util.Primitive[] {
  return [...(schema._zod.values ?? z.core.clone(schema)._zod.values!)]
}

const objectFields = new WeakMap<object, readonly NamedField<AllOf>[]>()

/** zod 4.0 calls the getters of a shape on every access, and recursion is recognized by identity. */
function fieldsOf(def: z.core.$ZodObjectDef): readonly NamedField<AllOf>[] {
  return objectFields.getOrInsertComputed(def, () => Object.entries(def.shape).map(fieldOf))
}

/** Before zod 4.5, `optin` is 'optional' for a default too. A type must not change with the version of zod. */
function isDefaulted(schema: Schema, outer: readonly Schema[] = []): boolean {
  if (schema._zod.optin !== 'optional' || outer.includes(schema)) return schema._zod.optin === 'defaulted'
  const def = defOf(schema)
  if (def.type === 'default' || def.type === 'prefault') return true
  const inputs = def.type === 'pipe' ? [def.in] : childrenOf(schema).map(([, child]) => child)
  return inputs.some((input) => isDefaulted(input, [...outer, schema]))
}

function fieldOf([name, schema]: readonly [string, Schema]): NamedField<AllOf> {
  const formerNames = formerNamesOf(schema)
  return {
    name,
    type: [schema],
    formerNames: formerNames.length > 0 ? formerNames : undefined,
    hasDefault: isDefaulted(schema) || undefined,
  }
}

function restOf(schema: Schema | null | undefined): AllOf | undefined {
  return schema && defOf(schema).type !== 'never' ? [schema] : undefined
}

const absent = z.undefined()
const untyped = z.unknown()
const unions = new WeakMap<Schema, WeakMap<Schema, Schema>>()

/** Always the same union for the same schemas, because recursion is recognized by identity. */
function eitherOf(one: Schema, other: Schema): Schema {
  return unions
    .getOrInsertComputed(one, () => new WeakMap())
    .getOrInsertComputed(other, () => z.union([one, other]))
}

function recordOf({ keyType, valueType, mode, partial }: z.core.$ZodRecordDef): Container<AllOf> {
  // A record whose keys are an enum has a field for each. The values of a pipe are its inputs, which are not stored.
  const keys = optionsOf(keyType, [], [])
  const names = keys.every((key) => key !== kindOf(key)) && keyType._zod.values ? (keys as string[]) : []
  const isComplete = partial !== true && defOf(keyType).type !== 'pipe'
  const fields = names
    .map((key) => key.slice(key.indexOf(':') + 1))
    .map((name) => (isComplete ? fieldOf([name, valueType]) : { name, type: [eitherOf(valueType, absent)] }))
  const keySchema = (): Schema => keyType
  if (mode === 'loose')
    return {
      kind: 'object',
      fields,
      rest: [valueType],
      hasKeyRule: true,
      restKeys: keySchema,
      keys: keySchema,
    }
  if (fields.length > 0) return { kind: 'object', fields }
  const def = defOf(keyType)
  const hasKeyRule = def.type !== 'string' || 'format' in def || Boolean(def.checks?.length)
  return { kind: 'object', fields, rest: [valueType], hasKeyRule: hasKeyRule || undefined, keys: keySchema }
}

function intersect(left: readonly Option<AllOf>[], right: readonly Option<AllOf>[]): Option<AllOf>[] {
  return left.flatMap((one) =>
    right.flatMap((other): Option<AllOf>[] => {
      // zod merges the output of a transform into the other side, with whatever keys it has.
      const declared = one === 'undeclared' ? other : other === 'undeclared' ? one : undefined
      if (typeof declared === 'object' && declared.kind === 'object')
        return [{ ...declared, rest: [untyped] }]
      if (includes(one, other)) return [other]
      if (includes(other, one)) return [one]
      if (typeof one === 'string' || typeof other === 'string' || one.kind !== other.kind) return []
      return [merged(one, other)]
    }),
  )
}

function merged(one: Container<AllOf>, other: Container<AllOf>): Container<AllOf> {
  const byName = Map.groupBy([...one.fields, ...other.fields], ({ name }) => name)
  // A side whose type applies to only some keys says nothing about the keys of the other side.
  const limited = [one, other].find(({ restKeys }) => restKeys !== undefined)
  const hasKeyRule = one.hasKeyRule ?? other.hasKeyRule
  return {
    kind: one.kind,
    fields: Array.from(byName, ([name, fields]) => ({
      name,
      type: fields.flatMap(({ type }) => type),
      formerNames: both(fields[0]?.formerNames, fields[1]?.formerNames),
      hasDefault: fields.some(({ hasDefault }) => hasDefault) || undefined,
    })),
    rest:
      hasKeyRule && one.rest && other.rest
        ? [eitherOf(one.rest[0]!, other.rest[0]!)]
        : both(one.rest, other.rest),
    hasKeyRule,
    key: both(one.key, other.key),
    restKeys: limited?.restKeys,
  }
}

function both<T>(one: readonly T[] | undefined, other: readonly T[] | undefined): readonly T[] | undefined {
  return one && other ? [...one, ...other] : (one ?? other)
}

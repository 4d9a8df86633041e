import { z } from 'zod'
import { formerNamesOf } from '../definition/migration.ts'
import { classOf, defOf, resolved, type Schema } from '../zod/walk.ts'

/**
 * The output type of a schema as plain data, without its refinements. The first entry is the type of the whole value. Types
 * refer to entries by index, so that a recursive schema has a finite description.
 */
export type TypeTable = readonly (readonly Option[])[]

/** An index into the {@link TypeTable}, or the options themselves if none of them is a container. */
export type TypeRef = number | readonly string[]

/**
 * One alternative of a type. A string is a primitive (`number`), a literal (`number:1`), `any`, or `undeclared` for the output
 * of a transform or of `z.custom()`. `text:trim,lower` is a string that these normalizers leave as it is, and `pattern:` one that matches.
 */
export type Option<Ref = TypeRef> = string | Container<Ref>

/** A value that holds other values. A record is an object, and a tuple is an array whose fields are named by position. */
export interface Container<Ref = TypeRef> {
  readonly kind: 'object' | 'array' | 'set' | 'map'
  readonly fields: readonly NamedField<Ref>[]
  /** The type of the entries that `fields` does not name. */
  readonly rest?: Ref | undefined
  /** The type of the keys of a map, or of a record that normalizes them. */
  readonly key?: Ref | undefined
  /** `rest` is that of a record that restricts its keys, so a given name may never have had this type. */
  readonly hasKeyRule?: true | undefined
  /** In a loose record, `rest` applies only to the keys that this schema accepts. A function, so that JSON omits it. */
  readonly restKeys?: (() => Schema) | undefined
  /** Tells a reader of the JSON that there is such a schema. */
  readonly isLoose?: true | undefined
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

/** Describes some schemas more exactly. @param inner - describes a schema that stands for the same value @returns undefined for the others */
export type Describe = (
  schema: Schema,
  inner: (nested: Schema) => Option<AllOf>[],
) => Option<AllOf>[] | undefined

/** Describes the outputs of a schema. By itself, it calls no default, transform or refinement. */
export function typeTableOf(root: Schema, describe?: Describe): TypeTable {
  const table: (readonly Option[])[] = []
  const ids = new Map<Schema, number>()
  const indexes = new Map<string, number>()

  function idOf(schemas: AllOf = []): string {
    const targets = schemas.map((each) => (defOf(each).type === 'lazy' ? resolved(each) : each))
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
    }
  }

  function refOf(given: AllOf): TypeRef {
    const schemas = [...new Set(given)]
    const id = idOf(schemas)
    const known = indexes.get(id)
    if (known !== undefined) return known
    const options = [...new Set(schemas.map((schema) => optionsOf(schema, [], describe)).reduce(intersect))]
    if (table.length > 0 && options.every((option) => typeof option === 'string')) return options
    // Each `Node.optional()` is another schema. An entry for each would repeat every option of `Node`.
    const content = JSON.stringify(options.map(contentOf))
    const same = indexes.get(content)
    const index = same ?? table.push([]) - 1
    indexes.set(id, index).set(content, index)
    if (same !== undefined) return same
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
    const isOptional = !field.hasDefault && field.type.every((schema) => schema._zod.optin === 'optional')
    const isUnknown = typeof type !== 'number' && type.includes('undeclared')
    let staysAbsent: boolean | undefined
    return {
      ...field,
      type,
      mayBeAbsent: (isOptional && isUnknown) || undefined,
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
  if (typeof option !== 'string') return option.kind
  return isTextRule(option) ? 'string' : option.split(':', 1)[0]!
}

function isTextRule(option: Option<unknown>): boolean {
  return typeof option === 'string' && /^(text|pattern):/.test(option)
}

/** Whether a type says nothing about its values. */
export function isUndeclared(table: TypeTable): boolean {
  return table[0]!.every((option) => option === 'undeclared')
}

/** Identifies a container across type tables, by the names of its fields. */
export function signatureOf({ fields }: Container): string {
  return JSON.stringify(fields.map(({ name }) => name).toSorted())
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
    typeof option === 'string' && !isTextRule(option) ? option.replace(/^\w+:(.*)/s, '"$1"') : kindOf(option),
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

function optionsOf(schema: Schema, outer: readonly Schema[], describe?: Describe): Option<AllOf>[] {
  // A union that has itself as an option gains no values from that.
  if (outer.includes(schema)) return []
  const inner = (nested: Schema): Option<AllOf>[] => optionsOf(nested, [...outer, schema], describe)
  const described = describe?.(schema, inner)
  if (described !== undefined) return described
  const def = defOf(schema)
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
      return Array.from(schema._zod.values!, literalOf)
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
      return [{ kind: 'object', fields: Object.entries(def.shape).map(fieldOf), rest: restOf(def.catchall) }]
    case 'record':
      return [recordOf(def)]
    default:
      return [classKinds.get(classOf(schema)) ?? 'undeclared']
  }
}

function fieldOf([name, schema]: readonly [string, Schema]): NamedField<AllOf> {
  const formerNames = formerNamesOf(schema)
  return {
    name,
    type: [schema],
    formerNames: formerNames.length > 0 ? formerNames : undefined,
    hasDefault: schema._zod.optin === 'defaulted' || undefined,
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

/** A record as an object. */
export function recordOf({ keyType, valueType, mode, partial }: z.core.$ZodRecordDef): Container<AllOf> {
  // A record whose keys are an enum has a field for each. The values of a pipe are its inputs, which are not stored.
  const keys = optionsOf(keyType, [])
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
    }
  if (fields.length > 0) return { kind: 'object', fields }
  const def = defOf(keyType)
  const hasKeyRule = def.type !== 'string' || 'format' in def || Boolean(def.checks?.length)
  return { kind: 'object', fields, rest: [valueType], hasKeyRule: hasKeyRule || undefined }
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
      // One rule of two is enough to describe every such value.
      if (kindOf(one) === kindOf(other) && (isTextRule(one) || isTextRule(other)))
        return [isTextRule(one) ? other : one]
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
    key: one.kind === 'map' ? both(one.key, other.key) : undefined,
    restKeys: limited?.restKeys,
    isLoose: limited?.isLoose,
  }
}

function both<T>(one: readonly T[] | undefined, other: readonly T[] | undefined): readonly T[] | undefined {
  return one && other ? [...one, ...other] : (one ?? other)
}

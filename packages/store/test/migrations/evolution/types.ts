/** Schemas as plain data, so that a test can change one at any depth, and judge a value without zod and without the store's codecs. */
import type { SeededRandom } from '@quorate/base/testing'
import { z } from 'zod'

export type Primitive = string | number | boolean | bigint | null

export interface Field {
  readonly name: string
  readonly type: Type
  readonly former?: string
}

export interface ObjectType {
  readonly kind: 'object'
  readonly fields: readonly Field[]
  /** A recursive object has the further field `next`. */
  readonly form?: 'loose' | 'recursive' | 'partial' | 'required' | undefined
  readonly rest?: Type | undefined
}

export const fallbacks = ['default', 'computed', 'prefault', 'catch'] as const
type Fallback = (typeof fallbacks)[number]

export type Type =
  | { readonly kind: 'leaf'; readonly name: LeafName }
  | { readonly kind: 'enum'; readonly values: readonly Primitive[] }
  | ObjectType
  | { readonly kind: 'array' | 'set' | 'optional' | 'nullable' | 'readonly' | 'lazy'; readonly of: Type }
  | { readonly kind: Fallback; readonly of: Type; readonly input: unknown }
  | {
      readonly kind: 'map' | 'record' | 'partialRecord' | 'looseRecord'
      readonly key: Type
      readonly of: Type
    }
  | { readonly kind: 'tuple'; readonly items: readonly Type[]; readonly rest?: Type | undefined }
  | { readonly kind: 'union' | 'discriminated' | 'intersection'; readonly options: readonly Type[] }

interface Leaf {
  readonly schema: () => z.ZodType
  readonly inputs: readonly unknown[]
  /** Whether a value has its output type. A rule such as a length is not part of that. */
  readonly has: (value: unknown) => boolean
  /** The leaves that tighten it, or that a careless change may put in its place. */
  readonly tighter?: readonly string[]
}

const of = (type: string) => (value: unknown) => typeof value === type
const unchangedBy = (change: (text: string) => string) => (value: unknown) =>
  typeof value === 'string' && change(value) === value
const isLower = unchangedBy((text) => text.toLowerCase())
const texts = ['a', 'b', 'Ann', ' pad ', 'e\u0301', 'id-1', 'ann@example.com']
const json = [1, 'a', null, [true], { k: { n: 1.5 } }]

export function isPlain(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}

function isJson(value: unknown): boolean {
  if (Array.isArray(value) || isPlain(value)) return Object.values(value).every(isJson)
  return value === null || ['string', 'number', 'boolean'].includes(typeof value)
}

export const normalizers = ['lower', 'upper', 'trim', 'normalize', 'lowerThenPipe'] as const

const table = {
  string: {
    schema: () => z.string(),
    inputs: texts,
    has: of('string'),
    tighter: ['short', 'email', 'refined', 'template', ...normalizers],
  },
  short: { schema: () => z.string().max(3), inputs: ['a', 'Ann'], has: of('string') },
  email: { schema: () => z.email(), inputs: ['Ann@example.com', 'b@example.com'], has: of('string') },
  refined: { schema: () => z.string().refine((text) => text !== 'b'), inputs: ['a'], has: of('string') },
  branded: { schema: () => z.string().brand('id'), inputs: texts, has: of('string') },
  lower: { schema: () => z.string().toLowerCase(), inputs: texts, has: isLower, tighter: ['upper', 'trim'] },
  upper: { schema: () => z.string().toUpperCase(), inputs: texts, has: unchangedBy((s) => s.toUpperCase()) },
  trim: {
    schema: () => z.string().trim(),
    inputs: texts,
    has: unchangedBy((s) => s.trim()),
    tighter: ['lower'],
  },
  normalize: { schema: () => z.string().normalize(), inputs: texts, has: unchangedBy((s) => s.normalize()) },
  piped: {
    schema: () => z.string().pipe(z.string()),
    inputs: texts,
    has: of('string'),
    tighter: ['lowerThenPipe'],
  },
  lowerThenPipe: { schema: () => z.string().toLowerCase().pipe(z.string()), inputs: texts, has: isLower },
  template: {
    schema: () => z.templateLiteral(['id-', z.int()]),
    inputs: ['id-1', 'id-22'],
    has: (value) => typeof value === 'string' && /^id-\d+$/.test(value),
  },
  overwrite: { schema: () => z.string().overwrite((text) => `${text}!`), inputs: texts, has: of('string') },
  number: {
    schema: () => z.number(),
    inputs: [0, 1, -2, 1.5],
    has: of('number'),
    tighter: ['int', 'positive'],
  },
  int: { schema: () => z.int(), inputs: [0, 1, -2], has: of('number'), tighter: ['positive'] },
  positive: { schema: () => z.int().min(1), inputs: [1, 7], has: of('number') },
  bigint: { schema: () => z.bigint(), inputs: [1n, 2n ** 70n], has: of('bigint') },
  boolean: { schema: () => z.boolean(), inputs: [true, false], has: of('boolean') },
  date: { schema: () => z.date(), inputs: [new Date(3)], has: (value) => value instanceof Date },
  null: { schema: () => z.null(), inputs: [null], has: (value) => value === null },
  bytes: {
    schema: () => z.instanceof(Uint8Array),
    inputs: [Uint8Array.of(1), Buffer.of(2)],
    has: (value) => value instanceof Uint8Array,
    tighter: ['buffer'],
  },
  buffer: {
    schema: () => z.instanceof(Buffer),
    inputs: [Buffer.of(2)],
    has: (value) => Buffer.isBuffer(value),
  },
  json: { schema: () => z.json(), inputs: json, has: isJson },
  optionalJson: {
    schema: () => z.json().optional(),
    inputs: [...json, undefined],
    has: (value) => value === undefined || isJson(value),
  },
  unknown: {
    schema: () => z.unknown(),
    inputs: [...json, new Date(3), 1n, { k: Uint8Array.of(1) }],
    has: () => true,
    tighter: ['json', 'optionalJson'],
  },
  any: { schema: () => z.any(), inputs: json, has: () => true },
  coerced: { schema: () => z.coerce.number(), inputs: ['4', 5], has: of('number') },
  preprocessed: { schema: () => z.preprocess(String, z.string()), inputs: [1, 'a'], has: of('string') },
  codec: {
    schema: () => z.codec(z.int(), z.date(), { decode: (ms) => new Date(ms), encode: Number }),
    inputs: [3],
    has: (value) => value instanceof Date,
  },
  length: {
    schema: () =>
      z
        .string()
        .transform((text) => text.length)
        .pipe(z.int()),
    inputs: texts,
    has: of('number'),
  },
  undeclaredNumber: {
    schema: () => z.string().transform((text) => text.length),
    inputs: texts,
    has: of('number'),
    tighter: ['undeclaredList', 'length'],
  },
  undeclaredList: { schema: () => z.string().transform((text) => [text]), inputs: texts, has: Array.isArray },
} satisfies Record<string, Leaf>

export type LeafName = keyof typeof table
export const leaves: Readonly<Record<LeafName, Leaf>> = table

export const leaf = (name: LeafName): Type => ({ kind: 'leaf', name })
export const words = ['a', 'b', 'eu', 'us', 'ap'] as const
export const literals: readonly Primitive[] = [...words, 1, 2, true, null, 1n]

/** The fields of an object as its outputs have them. */
export function outputFields({ fields, form }: ObjectType): readonly Field[] {
  if (form === 'partial')
    return fields.map((field) => ({ ...field, type: { kind: 'optional', of: field.type } }))
  if (form !== 'required') return fields
  return fields.map((field) => (field.type.kind === 'optional' ? { ...field, type: field.type.of } : field))
}

const wrappers = {
  array: z.array,
  set: z.set,
  optional: z.optional,
  nullable: z.nullable,
  readonly: z.readonly,
}
const keyed = { map: z.map, record: z.record, partialRecord: z.partialRecord, looseRecord: z.looseRecord }

/** Each release has its own `renamedFrom`. */
export type Rename = (former: string, schema: z.ZodType) => z.ZodType

export function shapeOf(fields: readonly Field[], rename: Rename): Record<string, z.ZodType> {
  const schemaFor = ({ type, former }: Field): z.ZodType =>
    former === undefined ? schemaOf(type, rename) : rename(former, schemaOf(type, rename))
  return Object.fromEntries(fields.map((field) => [field.name, schemaFor(field)]))
}

export function schemaOf(type: Type, rename: Rename = (_, schema) => schema): z.ZodType {
  const inner = (nested: Type): never => schemaOf(nested, rename) as never
  switch (type.kind) {
    case 'leaf':
      return leaves[type.name].schema()
    case 'enum':
      return type.values.every((value) => typeof value === 'string')
        ? z.enum(type.values)
        : z.literal(type.values)
    case 'object':
      return objectOf(type, rename)
    case 'array':
    case 'set':
    case 'optional':
    case 'nullable':
    case 'readonly':
      return wrappers[type.kind as 'array'](inner(type.of))
    case 'lazy': {
      const target = inner(type.of)
      return z.lazy(() => target)
    }
    case 'prefault':
      return z.prefault(inner(type.of), type.input as never)
    case 'default':
    case 'catch':
    case 'computed': {
      const schema: z.ZodType = inner(type.of)
      const output = schemaOf(type.of).parse(type.input)
      if (type.kind === 'catch') return schema.catch(output)
      // Reading the clock makes a default a computed one.
      return schema.default(type.kind === 'default' ? () => output : () => (Date.now(), output))
    }
    case 'map':
    case 'record':
    case 'partialRecord':
    case 'looseRecord':
      return keyed[type.kind as 'map'](inner(type.key), inner(type.of))
    case 'tuple':
      return type.rest
        ? z.tuple(type.items.map(inner) as never, inner(type.rest))
        : z.tuple(type.items.map(inner) as never)
    case 'union':
      return z.union(type.options.map(inner))
    case 'discriminated':
      return z.discriminatedUnion('is', type.options.map(inner) as never)
    default:
      return z.intersection(inner(type.options[0]!), inner(type.options[1]!))
  }
}

function objectOf({ fields, form, rest }: ObjectType, rename: Rename): z.ZodType {
  const next = form === 'recursive' && { next: z.lazy(() => object).optional() }
  const plain = z.object({ ...shapeOf(fields, rename), ...next })
  const object: z.ZodObject = rest
    ? plain.catchall(schemaOf(rest, rename))
    : form === 'loose'
      ? plain.loose()
      : plain
  return form === 'partial' || form === 'required' ? object[form]() : object
}

/** An input that the schema of `type` probably accepts. */
export function inputOf(type: Type, random: SeededRandom): unknown {
  const inner = (nested: Type): unknown => inputOf(nested, random)
  const some = <T>(make: () => T): T[] => Array.from({ length: random.pick([0, 1, 1, 2]) }, make)
  switch (type.kind) {
    case 'leaf':
      return random.pick(leaves[type.name].inputs)
    case 'enum':
      return random.pick(type.values)
    case 'object': {
      const entries = outputFields(type).map(({ name, type: field }) => [name, inner(field)])
      if (type.form === 'recursive' && random.chance(0.3)) entries.push(['next', inner(type)])
      // A later change may add a field with this name.
      if ((type.rest ?? type.form === 'loose') && !type.fields.some(({ name }) => name === 'added'))
        entries.push([random.pick(['extra', 'added']), inner(type.rest ?? leaf('json'))])
      return Object.fromEntries(entries.filter(([, value]) => value !== undefined))
    }
    case 'array':
      return some(() => inner(type.of))
    case 'set':
      return new Set(some(() => inner(type.of)))
    case 'map':
      return new Map(some(() => [inner(type.key), inner(type.of)]))
    case 'record':
    case 'partialRecord':
    case 'looseRecord': {
      const { key, kind } = type
      const keys = key.kind === 'enum' && kind !== 'partialRecord' ? key.values : some(() => inner(key))
      return Object.fromEntries(keys.map((name) => [name, inner(type.of)]))
    }
    case 'tuple':
      return [...type.items.map(inner), ...(type.rest ? some(() => inner(type.rest!)) : [])]
    case 'union':
    case 'discriminated':
      return inner(random.pick(type.options))
    case 'intersection':
      return Object.assign({}, ...type.options.map(inner))
    case 'nullable':
      return random.chance(0.3) ? null : inner(type.of)
    case 'readonly':
    case 'lazy':
    case 'catch':
      return inner(type.of)
    default:
      return random.chance(0.3) ? undefined : inner(type.of)
  }
}

/** The types directly inside `type`, each replaced by what `map` returns. */
export function mapNested(type: Type, map: (nested: Type) => Type): Type {
  return {
    ...type,
    ...('key' in type && { key: map(type.key) }),
    ...('of' in type && { of: map(type.of) }),
    ...('fields' in type && { fields: type.fields.map((field) => ({ ...field, type: map(field.type) })) }),
    ...('items' in type && { items: type.items.map(map) }),
    ...('options' in type && { options: type.options.map(map) }),
    ...('rest' in type && type.rest && { rest: map(type.rest) }),
  }
}

/** `type` and every type inside it, outermost first. */
export function typesIn(type: Type): Type[] {
  const all = [type]
  mapNested(type, (nested) => (all.push(...typesIn(nested)), nested))
  return all
}

export function hasLeaf(type: Type, name: RegExp): boolean {
  return typesIn(type).some((each) => each.kind === 'leaf' && name.test(each.name))
}

export const hasUndeclared = (type: Type): boolean => hasLeaf(type, /^undeclared/)

export function textOf(type: Type): string {
  if (type.kind === 'leaf') return type.name
  if (type.kind === 'enum')
    return type.values
      .map((value) => (typeof value === 'bigint' ? '1n' : value))
      .map(String)
      .join('|')
  const nested: string[] = []
  mapNested(type, (each) => (nested.push(textOf(each)), each))
  if (type.kind !== 'object') return `${type.kind}(${nested.join(', ')})`
  const names = [...type.fields.map(({ name, former }) => (former ? `${name} (was ${former})` : name)), '*']
  return `${type.form ?? ''}{ ${nested.map((text, i) => `${names[i]}: ${text}`).join(', ')} }`
}

/** Draws the schemas of docs/reference/schemas.md, and the changes of docs/reference/migrations.md. */
import type { SeededRandom } from '@quorate/base/testing'
import { lieIn } from './judge.ts'
import {
  fallbacks,
  type Field,
  inputOf,
  leaf,
  type LeafName,
  leaves,
  literals,
  mapNested,
  type ObjectType,
  schemaOf,
  type Type,
  typesIn,
  words,
} from './types.ts'

const leafNames = Object.keys(leaves) as LeafName[]
const keyLeaves: readonly LeafName[] = ['string', 'string', 'lower', 'trim']

function enumOf(random: SeededRandom, from = random.chance(0.7) ? words : literals): Type {
  return { kind: 'enum', values: random.shuffled(from).slice(0, 1 + random.upTo(3)) }
}

export function objectOf(random: SeededRandom, depth: number, names = ['p', 'q', 'r']): ObjectType {
  const fields = names.slice(0, 1 + random.upTo(2)).map((name) => ({ name, type: typeOf(random, depth - 1) }))
  return { kind: 'object', fields }
}

function tagged(tag: string, object: ObjectType): Type {
  return { ...object, fields: [{ name: 'is', type: { kind: 'enum', values: [tag] } }, ...object.fields] }
}

function withFallback(kind: (typeof fallbacks)[number], of: Type, random: SeededRandom): Type {
  return { kind, of, input: inputOf(of, random) }
}

function typeOf(random: SeededRandom, depth: number): Type {
  if (depth <= 0 || random.chance(0.2))
    return random.chance(0.25) ? enumOf(random) : leaf(random.chance(0.2) ? 'string' : random.pick(leafNames))
  const inner = (): Type => typeOf(random, depth - 1)
  const object = (names?: string[]): ObjectType => objectOf(random, depth, names)
  const key = (): Type => (random.chance(0.6) ? enumOf(random, words) : leaf(random.pick(keyLeaves)))
  return random.pick<() => Type>([
    () => object(),
    () => ({ ...object(), form: random.pick(['loose', 'recursive', 'partial', 'required'] as const) }),
    () => ({ ...object(), rest: leaf(random.pick(['json', 'unknown'] as const)) }),
    () => ({ kind: 'object', fields: [], rest: inner() }),
    () => ({ kind: random.pick(['array', 'set'] as const), of: inner() }),
    () => ({ kind: random.pick(['optional', 'nullable'] as const), of: inner() }),
    () => ({ kind: random.pick(['optional', 'readonly', 'lazy'] as const), of: inner() }),
    () => withFallback(random.pick(['default', ...fallbacks]), inner(), random),
    () => ({ kind: 'map', key: random.chance(0.7) ? key() : inner(), of: inner() }),
    () => ({ kind: 'record', key: key(), of: inner() }),
    () => ({
      kind: random.pick(['record', 'partialRecord', 'partialRecord', 'looseRecord'] as const),
      key: key(),
      of: inner(),
    }),
    () => ({
      kind: 'tuple',
      items: [inner(), inner()].slice(random.upTo(2)),
      rest: random.chance(0.3) ? inner() : undefined,
    }),
    () => ({ kind: 'union', options: random.chance(0.5) ? [inner(), inner()] : [object(), object()] }),
    () => ({ kind: 'discriminated', options: [tagged('x', object()), tagged('y', object())] }),
    () => ({ kind: 'intersection', options: [object(), object(['s', 't'])] }),
  ])()
}

/** Returns undefined where it does not apply. */
type Change = (type: Type, random: SeededRandom) => Type | undefined | false

function ofFields(
  change: (fields: readonly Field[], at: number, random: SeededRandom) => Field[] | false,
): Change {
  return (type, random) => {
    if (type.kind !== 'object') return undefined
    const fields = change(type.fields, random.upTo(type.fields.length), random)
    return fields && new Set(fields.map(({ name }) => name)).size === fields.length && { ...type, fields }
  }
}

const adding = (wrap: (type: Type, random: SeededRandom) => Type): Change =>
  ofFields((fields, _, random) => [...fields, { name: 'added', type: wrap(typeOf(random, 1), random) }])
const renaming = (isDeclared: boolean): Change =>
  ofFields(
    (fields, at) =>
      at in fields &&
      fields.with(at, {
        name: 'renamed',
        type: fields[at]!.type,
        ...(isDeclared && { former: fields[at]!.name }),
      }),
  )
const without = <T>(items: readonly T[], random: SeededRandom): T[] =>
  items.toSpliced(random.upTo(items.length), 1)
const isUnion = (type: Type): type is Type & { options: readonly Type[] } =>
  type.kind === 'union' || type.kind === 'discriminated'

/** The rows of both tables in docs/reference/migrations.md. Those about whole parts, keys and indexes are in trial.ts. */
const changes: Readonly<Record<string, Change>> = {
  'add an optional field': adding((of) => ({ kind: 'optional', of })),
  'add a field with a default': adding((of, random) => withFallback('default', of, random)),
  'add a field with a computed default': adding((of, random) => withFallback('computed', of, random)),
  'add a required field': adding((type) => type),
  'make optional': (of) => ({ kind: 'optional', of }),
  'make nullable': (of) => ({ kind: 'nullable', of }),
  'add an enum value': (type, random) =>
    type.kind === 'enum' && { ...type, values: [...new Set([...type.values, random.pick(words)])] },
  'append a union option': (type, random) =>
    isUnion(type) && {
      ...type,
      options: [
        ...type.options,
        type.kind === 'union' ? typeOf(random, 1) : tagged('z', objectOf(random, 1)),
      ],
    },
  'turn into a union': (type, random) => ({
    kind: 'union',
    options: random.shuffled([type, typeOf(random, 1)]),
  }),
  'tighten a rule': (type, random) =>
    type.kind === 'leaf' &&
    leaves[type.name].tighter &&
    leaf(random.pick(leaves[type.name].tighter!) as LeafName),
  'restrict a string to an enum': (type, random) =>
    type.kind === 'leaf' && type.name === 'string' && enumOf(random, words),
  'remove an enum value': (type, random) =>
    type.kind === 'enum' && type.values.length > 1 && { ...type, values: without(type.values, random) },
  'remove a union option': (type, random) =>
    isUnion(type) && { ...type, options: without(type.options, random) },
  'make required': (type) => (type.kind === 'optional' || type.kind === 'nullable') && type.of,
  'make a record complete or partial': (type) =>
    (type.kind === 'record' || type.kind === 'partialRecord') && {
      ...type,
      kind: type.kind === 'record' ? 'partialRecord' : 'record',
    },
  'rename a field': renaming(false),
  'rename a field with renamedFrom': renaming(true),
  'drop a field': ofFields((fields, at) => fields.length > 0 && fields.toSpliced(at, 1)),
  'reorder fields': ofFields((fields) => fields.length > 1 && fields.toReversed()),
  'retype a field': (_, random) => typeOf(random, random.upTo(2)),
  'change the form of an object': (type, random) =>
    type.kind === 'object' && {
      ...type,
      rest: undefined,
      form: random.pick([undefined, 'loose', 'partial', 'required'] as const),
    },
  'change the length of a tuple': (type, random) =>
    type.kind === 'tuple' &&
    random.pick<Type>([
      { ...type, items: [...type.items, { kind: 'optional', of: typeOf(random, 0) }] },
      { ...type, items: type.items.slice(0, 1), rest: undefined },
      { ...type, rest: typeOf(random, 0) },
    ]),
  'add a default': (type, random) =>
    withFallback(random.pick(['default', ...fallbacks]), type.kind === 'optional' ? type.of : type, random),
  'change a default': (type, random) => 'input' in type && withFallback(type.kind, type.of, random),
  'remove a default': (type, random) =>
    'input' in type && (random.chance(0.5) ? type.of : { kind: 'optional', of: type.of }),
}

/** Whether the compiler and zod would accept a type: its defaults have their fields' types, and its keys and discriminators are such. */
export function isSound(root: Type): boolean {
  return typesIn(root)
    .toReversed()
    .every((type) => {
      // zod cannot freeze bytes, and tries to in each option of a union.
      const isFrozen =
        type.kind === 'readonly' ||
        (type.kind === 'union' && typesIn(type).some(({ kind }) => kind === 'readonly'))
      if (
        isFrozen &&
        typesIn(type).some((each) => each.kind === 'leaf' && ['bytes', 'buffer'].includes(each.name))
      )
        return false
      if ('input' in type) {
        const { success, data } = schemaOf(type.of).safeParse(type.input)
        return success && data !== undefined && type.input !== undefined && lieIn(type.of, data) === undefined
      }
      if (type.kind === 'record' || type.kind === 'partialRecord' || type.kind === 'looseRecord') {
        const { key } = type
        if (key.kind === 'enum') return key.values.every((value) => typeof value === 'string')
        return key.kind === 'leaf' && ['string', 'lower', 'upper', 'trim', 'normalize'].includes(key.name)
      }
      if (!('options' in type) || type.kind === 'union')
        return !('options' in type) || type.options.length > 0
      const objects = type.options.filter((option) => option.kind === 'object')
      if (objects.length < type.options.length || objects.length === 0) return false
      if (type.kind === 'intersection') return objects.every(({ form, rest }) => form !== 'loose' && !rest)
      const tags = objects.flatMap(({ fields, form }): readonly unknown[] => {
        const tag = fields.find(({ name }) => name === 'is')?.type
        return tag?.kind === 'enum' && form !== 'partial' ? tag.values : [undefined]
      })
      return !tags.includes(undefined) && new Set(tags).size === tags.length
    })
}

/** Applies a drawn change at a drawn depth. The outermost type stays a plain object. */
export function changed(root: ObjectType, random: SeededRandom): { name: string; root: ObjectType } {
  for (;;) {
    const name = random.pick(Object.keys(changes))
    for (const target of random.shuffled(typesIn(root))) {
      const replacement = changes[name]!(target, random)
      if (!replacement) continue
      const replace = (type: Type): Type => (type === target ? replacement : mapNested(type, replace))
      const next = replace(root)
      if (next.kind === 'object' && next.form === undefined && isSound(next)) return { name, root: next }
    }
  }
}

/** The oracle: it knows the output type of a drawn schema from its description alone. */
import { isPlain, leaves, type ObjectType, outputFields, type Type } from './types.ts'

/** The innermost type that a value contradicts. */
export interface Lie {
  readonly type: Type
  readonly how: string
}

/** As in TypeScript, an object may have keys that its type does not name. Undefined if `value` has the output type. */
export function lieIn(type: Type, value: unknown): Lie | undefined {
  const unless = (isRight: boolean, how = 'another type'): Lie | undefined =>
    isRight ? undefined : { type, how: value === undefined ? 'a missing value' : how }
  const inAll = (items: Iterable<unknown>, of: Type): Lie | undefined =>
    [...items].map((item) => lieIn(of, item)).find(Boolean)
  switch (type.kind) {
    case 'leaf': {
      const isText = typeof value === 'string' && typeof leaves[type.name].inputs[0] === 'string'
      return unless(
        leaves[type.name].has(value),
        isText ? 'a text that the schema cannot produce' : undefined,
      )
    }
    case 'enum':
      return unless(type.values.includes(value as never), 'a value outside an enum')
    case 'object':
      return isPlain(value) ? lieInObject(type, value) : unless(false)
    case 'array':
      return Array.isArray(value) ? inAll(value, type.of) : unless(false)
    case 'set':
      return value instanceof Set ? inAll(value, type.of) : unless(false)
    case 'map':
      return value instanceof Map
        ? (inAll(value.keys(), type.key) ?? inAll(value.values(), type.of))
        : unless(false)
    case 'record':
    case 'partialRecord':
    case 'looseRecord': {
      if (!isPlain(value)) return unless(false)
      if (type.key.kind !== 'enum')
        return inAll(Object.keys(value), type.key) ?? inAll(Object.values(value), type.of)
      const keys = type.key.values.map(String)
      const present = keys.filter((key) => Object.hasOwn(value, key))
      const mayLack = type.kind === 'partialRecord' || lieIn(type.of, undefined) === undefined
      const items = present.map((key) => value[key]).filter((item) => !mayLack || item !== undefined)
      return (
        unless(mayLack || present.length === keys.length, 'a record without a key') ?? inAll(items, type.of)
      )
    }
    case 'tuple': {
      if (!Array.isArray(value)) return unless(false)
      const further = value.slice(type.items.length)
      const lie = type.items.map((item, i) => lieIn(item, value[i])).find(Boolean)
      return lie ?? (type.rest ? inAll(further, type.rest) : unless(further.length === 0, 'a longer tuple'))
    }
    case 'union':
    case 'discriminated': {
      const lies = type.options.map((option) => lieIn(option, value))
      return lies.includes(undefined) ? undefined : { type, how: 'no option of a union' }
    }
    case 'intersection':
      return type.options.map((option) => lieIn(option, value)).find(Boolean)
    case 'optional':
      return value === undefined ? undefined : lieIn(type.of, value)
    case 'nullable':
      return value === null ? undefined : lieIn(type.of, value)
    case 'default':
    case 'computed':
    case 'prefault':
      return unless(value !== undefined) ?? lieIn(type.of, value)
    default:
      return lieIn(type.of, value)
  }
}

function lieInObject(type: ObjectType, value: Record<string, unknown>): Lie | undefined {
  const lies = outputFields(type).map(({ name, type: field }) =>
    type.form === 'required' && value[name] === undefined
      ? { type, how: 'a missing value' }
      : lieIn(field, value[name]),
  )
  for (const [name, item] of Object.entries(value)) {
    if (type.fields.some((field) => field.name === name)) continue
    if (name === 'next' && type.form === 'recursive') lies.push(lieIn({ kind: 'optional', of: type }, item))
    else if (type.rest) lies.push(lieIn(type.rest, item))
  }
  return lies.find(Boolean)
}

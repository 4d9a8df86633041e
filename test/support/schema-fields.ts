/** One field of an object, for a page of the reference. */
export interface Field {
  /** With the way to it: `topics[].name`. */
  readonly name: string
  readonly type: string
  readonly isOptional: boolean
  /** What stands for it where it is left out. */
  readonly fallback?: unknown
}

/** As much of JSON Schema as the reference needs. */
interface Schema {
  readonly type?: string | readonly string[]
  readonly const?: unknown
  readonly default?: unknown
  readonly enum?: readonly unknown[]
  readonly anyOf?: readonly Schema[]
  readonly items?: Schema
  readonly prefixItems?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema
  readonly required?: readonly string[]
  readonly minimum?: number
  readonly exclusiveMinimum?: number
  readonly maximum?: number
  readonly minLength?: number
  readonly maxLength?: number
  readonly maxItems?: number
}

/** Every field that a zod schema takes, nested ones included. */
export function schemaFields(schema: {
  toJSONSchema(options: { unrepresentable: 'any'; io: 'input' }): unknown
}): readonly Field[] {
  return fieldsOf(schema.toJSONSchema({ unrepresentable: 'any', io: 'input' }) as Schema, '')
}

function fieldsOf({ anyOf, items, properties = {}, required = [] }: Schema, path: string): readonly Field[] {
  if (anyOf) return anyOf.flatMap((one) => fieldsOf(one, path))
  if (items) return fieldsOf(items, `${path}[]`)
  return Object.entries(properties).flatMap(([key, schema]) => {
    const name = path === '' ? key : `${path}.${key}`
    const field: Field = {
      name,
      type: typeOf(schema),
      isOptional: !required.includes(key),
      fallback: schema.default,
    }
    return [field].concat(fieldsOf(schema, name))
  })
}

function typeOf(schema: Schema): string {
  if (schema.const !== undefined) return JSON.stringify(schema.const)
  if (schema.enum) return schema.enum.map((value) => JSON.stringify(value)).join(', ')
  if (schema.anyOf) return schema.anyOf.map(typeOf).join(', or ')
  if (schema.prefixItems) return `array of ${schema.prefixItems.map(typeOf).join(' and ')}`
  const { type = 'binary', minimum, exclusiveMinimum, maximum, minLength = 0, maxLength, maxItems } = schema
  if (typeof type !== 'string') return type.map((one) => typeOf({ ...schema, type: one })).join(', or ')
  if (type === 'array') return `array of ${typeOf(schema.items!)}${limit(', at most', maxItems)}`
  if (type === 'string')
    return maxLength === undefined ? 'text' : `text of ${minLength} to ${maxLength} characters`
  if (type === 'object' && !schema.properties) return `map of text to ${typeOf(schema.additionalProperties!)}`
  const least = exclusiveMinimum === undefined ? minimum : exclusiveMinimum + 1
  return `${type}${limit(' from', least)}${limit(' to', maximum)}`
}

function limit(words: string, value = Infinity): string {
  return Math.abs(value) >= Number.MAX_SAFE_INTEGER ? '' : `${words} ${value}`
}

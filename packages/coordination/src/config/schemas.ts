import {
  copySchema,
  defOf,
  hasConversions,
  mappedChildren,
  memoized,
  outputsOf,
  type Schema,
} from '@quorate/store/internal'
import { z } from 'zod'
import { CoordinationError } from '../errors.ts'

/** Schemas of values by path prefix: `{ 'limits/': z.object({ perMinute: z.int() }) }`. */
export type ConfigSchemas = Readonly<Record<string, z.ZodType>>

/** The paths that have a schema; any string if there are no schemas. */
export type PathOf<Schemas extends ConfigSchemas> = string extends keyof Schemas
  ? string
  : `${keyof Schemas & string}${string}`

/** The type of the value at `Path`, or below that prefix. */
export type ValueAt<Schemas extends ConfigSchemas, Path extends string> = string extends keyof Schemas
  ? unknown
  : {
      [Prefix in keyof Schemas & string]: Path extends `${Prefix}${string}`
        ? z.output<Schemas[Prefix]>
        : Prefix extends `${Path}${string}`
          ? z.output<Schemas[Prefix]>
          : never
    }[keyof Schemas & string]

/** What `set` takes at `Path`. */
export type InputAt<Schemas extends ConfigSchemas, Path extends string> = string extends keyof Schemas
  ? unknown
  : {
      [Prefix in keyof Schemas & string]: Path extends `${Prefix}${string}` ? z.input<Schemas[Prefix]> : never
    }[keyof Schemas & string]

/** Parses a new value with the schema of the longest matching prefix. @returns what to store @throws COORDINATION_CONFIG_INVALID */
export function parseValue(schemas: ConfigSchemas, path: string, value: unknown): unknown {
  const output = parse(schemas, path, value, (schema) => schema)
  checkStored(schemas, path, output)
  return output
}

/** Checks a stored value against the output of that schema, and converts nothing. @throws COORDINATION_CONFIG_INVALID */
export function checkStored(schemas: ConfigSchemas, path: string, value: unknown): unknown {
  return parse(schemas, path, value, reading)
}

/** Accepts the outputs of a schema. A field that was added since a value was stored gets what zod gives an absent input. */
const reading: (schema: Schema) => Schema = memoized((schema) => {
  const outputs = (
    defOf(schema).type === 'catch'
      ? copySchema(schema, mappedChildren(schema, reading))
      : outputsOf(schema, reading)
  ) as z.ZodType
  const { optin, optout } = schema._zod
  if (optin === 'defaulted' || (optin !== undefined && hasConversions(schema)))
    return z._default(outputs, () => z.safeParse(schema, undefined).data)
  // The output of a transform has no declared type, and so may be anything but absent.
  return (optin ?? optout) === undefined && defOf(schema).type === 'pipe' ? z.nonoptional(outputs) : outputs
})

function parse(schemas: ConfigSchemas, path: string, value: unknown, variant: typeof reading): unknown {
  const prefixes = Object.keys(schemas)
  if (prefixes.length === 0) return value
  const [prefix] = prefixes.filter((one) => path.startsWith(one)).toSorted((a, b) => b.length - a.length)
  if (prefix === undefined)
    throw invalid(path, `no schema matches its path; the prefixes are ${prefixes.join(', ')}`)
  const checked = z.safeParse(variant(schemas[prefix]!), value)
  if (!checked.success) throw invalid(path, z.prettifyError(checked.error))
  return checked.data
}

function invalid(path: string, flaw: string): CoordinationError {
  return new CoordinationError('COORDINATION_CONFIG_INVALID', `the value of '${path}' is invalid: ${flaw}`, {
    path,
  })
}

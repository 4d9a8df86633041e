import type { z } from 'zod'
import type { Any } from './any.ts'

/**
 * The fields of a row, an event or an input: zod schemas by name. Records store them by position, so add new fields last.
 */
export type Fields = Readonly<Record<string, z.ZodType>>

/**
 * `z.ZodType` as the constraint of a type parameter. With `z.ZodType` itself, an editor compares the signatures of all of zod's
 * methods after each keystroke. Unlike `z.core.$ZodType`, this type is assignable to `z.ZodType`, which a caller's `infer` needs.
 */
type AnySchema = {
  [Name in keyof z.ZodType]: Name extends CheapMember ? z.ZodType[Name] : Any
}

/** The members that keep their types. The methods that return another schema are the costly ones. */
type CheapMember =
  | '_zod'
  | '_input'
  | '_output'
  | '_def'
  | 'def'
  | 'type'
  | 'description'
  | 'isOptional'
  | 'isNullable'
  | 'spa'
  | `${'parse' | 'encode' | 'decode' | 'safe'}${string}`

/** {@link Fields} as the constraint of a type parameter. See {@link AnySchema}. */
export type AnyFields = Readonly<Record<string, AnySchema>>

/** Fields as a plain object of schemas, or as `z.object(...)`, whose refinements then apply to the whole row. */
export type FieldsOrObject<F extends AnyFields> = F | z.ZodObject<F, z.core.$strict>

/** The fields of a part, and the `z.object(...)` that they came from, if any. */
export interface Declared<F extends AnyFields = Fields> {
  readonly fields: F
  readonly object?: z.ZodType | undefined
}

/** Separates the two forms. An unsuitable schema is reported when the definition is compiled, with the name of its part. */
export function declared<F extends AnyFields>(given: FieldsOrObject<F>): Declared<F> {
  const object = given as Partial<z.ZodObject<F>> | undefined
  if (typeof object?.safeParse !== 'function') return { fields: given as F }
  return { fields: object.shape ?? ({} as F), object: object as z.ZodType }
}

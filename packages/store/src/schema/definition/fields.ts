import type { z } from 'zod'

/**
 * The fields of a row, an event or an input: zod schemas by name. Records store them by position, so add new fields last.
 */
export type Fields = Readonly<Record<string, z.ZodType>>

/** Fields as a plain object of schemas, or as `z.object(...)`, whose refinements then apply to the whole row. */
export type FieldsOrObject<F extends Fields> = F | z.ZodObject<F, z.core.$strict>

/** The fields of a part, and the `z.object(...)` that they came from, if any. */
export interface Declared<F extends Fields = Fields> {
  readonly fields: F
  readonly object?: z.ZodType | undefined
}

/** Separates the two forms. An unsuitable schema is reported when the definition is compiled, with the name of its part. */
export function declared<F extends Fields>(given: FieldsOrObject<F>): Declared<F> {
  const object = given as Partial<z.ZodObject<F>> | undefined
  if (typeof object?.safeParse !== 'function') return { fields: given as F }
  return { fields: object.shape ?? ({} as F), object: object as z.ZodType }
}

import type { z } from 'zod'

/**
 * Whether a value is certainly within a limit, by the names of zod's checks. Of a text zod counts the characters, of which each is one unit or two
 * here.
 */
const limits: Readonly<Record<string, (def: Limit, value: never) => boolean>> = {
  max_length: ({ maximum = 0 }, { length }: Sized) => length <= maximum,
  min_length: ({ minimum = 0 }, { length }: Sized) => length >= (minimum > 1 ? 2 * minimum : minimum),
  less_than: ({ value: limit = 0, inclusive }, value: number) =>
    value < limit || (inclusive === true && value === limit),
  greater_than: ({ value: limit = 0, inclusive }, value: number) =>
    value > limit || (inclusive === true && value === limit),
}

interface Sized {
  readonly length: number
}

interface Limit {
  readonly check: string
  readonly maximum?: number
  readonly minimum?: number
  readonly value?: number
  readonly inclusive?: boolean
}

/**
 * A fast check that a value is certainly within a schema's limits, for schemas that check only length and size. These are
 * common on hot paths, where zod's checks would dominate.
 *
 * @returns undefined if the schema checks more
 */
export function limitsOf(schema: z.core.$ZodType): ((value: unknown) => boolean) | undefined {
  const defs = (schema._zod.def.checks ?? []).map((check) => check._zod.def as Limit)
  const checks = defs.map((def) => ({ def, isWithin: limits[def.check] }))
  if (checks.some(({ isWithin }) => isWithin === undefined)) return undefined
  return (value) => checks.every(({ def, isWithin }) => isWithin!(def, value as never))
}

import { z } from 'zod'

/** An object that has these methods. */
export function port<Port>(...methods: readonly string[]): z.ZodType<Port> {
  return z.custom<Port>(
    (value) =>
      typeof value === 'object' &&
      value !== null &&
      methods.every((method) => typeof (value as Record<string, unknown>)[method] === 'function'),
    { error: `must have ${methods.join(', ')}` },
  )
}

/** An object without other keys than `names`. It is not copied, and its values are not checked. */
export function withOnly<Options extends object>(names: readonly string[]): z.ZodType<Options> {
  return z
    .custom<Options>((value) => typeof value === 'object' && value !== null, 'must be an object')
    .superRefine((value, context) => {
      const keys = Object.keys(value).filter((name) => !names.includes(name))
      if (keys.length > 0)
        context.addIssue({
          code: 'unrecognized_keys',
          keys,
          message: `Unrecognized key: "${keys.join('", "')}"`,
        })
    })
}

/** @throws TypeError that names the function `factory`, and every option that is wrong */
export function parseOptions<Schema extends z.ZodType>(
  schema: Schema,
  options: unknown,
  factory: string = 'openStore',
): z.output<Schema> {
  const parsed = schema.safeParse(options)
  if (parsed.success) return parsed.data
  throw new TypeError(`${factory}: ${z.prettifyError(parsed.error)}`)
}

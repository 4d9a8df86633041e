// oxlint-disable-next-line typescript/ban-ts-comment, typescript/prefer-ts-expect-error -- there is an error only without zod
/** @ts-ignore zod is an optional peer. This comment stays in the declarations, so they compile without it. */
import type { z } from 'zod'

/** Loaded on first use: importing zod takes longer than importing this whole package. */
function zod(): typeof z {
  return (process.getBuiltinModule('node:module').createRequire(import.meta.url)('zod') as { z: typeof z }).z
}

/**
 * Checks the options of a factory and fills in the defaults of `schema`.
 *
 * @param factory name of the function whose options these are, for the message
 * @throws TypeError that names every field that is wrong
 */
export function parseOptions<Schema extends z.ZodType>(
  factory: string,
  schema: Schema,
  options: unknown,
): z.output<Schema> {
  const parsed = schema.safeParse(options)
  if (parsed.success) return parsed.data
  throw new TypeError(`${factory}: invalid options\n${zod().prettifyError(parsed.error)}`, {
    cause: parsed.error,
  })
}

/** A schema for an option that is an object with methods, such as a port: checks that each of `methods` is there. */
export function portOption<Port extends object>(
  ...methods: readonly (keyof Port & string)[]
): z.ZodCustom<Port, Port> {
  return zod().custom<Port>(
    (value) =>
      typeof value === 'object' &&
      value !== null &&
      methods.every((method) => typeof Reflect.get(value, method) === 'function'),
    { error: `must be an object with the methods ${methods.join(', ')}` },
  )
}

/** A schema for an option that is a function. */
export function functionOption<Fn>(): z.ZodCustom<Fn, Fn> {
  return zod().custom<Fn>((value) => typeof value === 'function', { error: 'must be a function' })
}

import { isInstance } from '@quorate/base'
import { errorMessage } from '@quorate/broker/internal'
import { packValue, unpackValue } from '@quorate/store/internal'
import { z } from 'zod'
import { ShardError } from '../errors.ts'
import type { Limits } from '../limits.ts'

/**
 * @returns the schema's output, serialized. Defaults and transforms therefore run only here
 * @throws SHARD_INPUT_INVALID, SHARD_INPUT_TOO_LARGE
 */
export function parsedInput(
  kind: 'change' | 'query',
  schema: z.ZodType,
  input: Uint8Array,
  { inputBytes }: Limits,
): Uint8Array {
  const checkSize = (bytes: Uint8Array): Uint8Array => {
    if (bytes.length <= inputBytes) return bytes
    throw new ShardError(
      'SHARD_INPUT_TOO_LARGE',
      `the ${kind} has ${bytes.length} bytes, and the limit is ${inputBytes}`,
    )
  }
  checkSize(input)
  let output: Uint8Array
  try {
    const result = safeParse(schema, unpackValue(input))
    if (!result.success) throw new Error(z.prettifyError(result.error).slice(0, 1_000))
    output = packValue(result.data)
  } catch (cause) {
    throw new ShardError('SHARD_INPUT_INVALID', `the ${kind} is invalid: ${errorMessage(cause)}`, { cause })
  }
  return checkSize(output)
}

/** The schema's own `safeParse` drops the promise of an asynchronous refinement, whose rejection would then end the process. */
export function safeParse(schema: z.ZodType, value: unknown): z.ZodSafeParseResult<unknown> {
  // The option needs only `safeParse`, which a schema of zod 3 has too.
  if (!('_zod' in schema)) return (schema as z.ZodType).safeParse(value)
  const result = schema._zod.run({ value, issues: [] }, {})
  if (isInstance(result, Promise)) {
    // The caller gets an error whatever its outcome.
    result.catch(() => undefined)
    throw new Error('its schema must be synchronous')
  }
  if (result.issues.length === 0) return { success: true, data: result.value }
  const issues = result.issues.map((issue) => z.core.util.finalizeIssue(issue, undefined, z.config()))
  return { success: false, error: new z.ZodError(issues) }
}

import { errorMessage } from '@quorate/base/internal'
import { elementsIn, packValue, type Schema, unpackValue } from '@quorate/store/internal'
import { z } from 'zod'
import { ShardError } from '../errors.ts'
import type { Limits } from '../limits.ts'

/** zod can make several issues of each element, which take a thousand times its bytes. */
export const maxInputElements = 100_000
const maxIssues = 10
const maxIssuesLength = 1_000
/** zod has this option for its `validate`, and does not declare it. With it, a container stops at an item of another type. */
const stopsEarly = { abortEarly: true } as z.core.ParseContext<z.core.$ZodIssue>

/**
 * @returns the schema's output, serialized. Defaults and transforms therefore run only here
 * @throws SHARD_INPUT_INVALID, SHARD_INPUT_TOO_LARGE
 */
export function repackedInput(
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
  const value = parsedInput(`the ${kind}`, schema, checkSize(input))
  let output: Uint8Array
  try {
    output = packValue(value)
  } catch (cause) {
    throw invalid(`the ${kind}`, cause)
  }
  return checkSize(output)
}

/** Reads what a client has sent. @throws only SHARD_INPUT_INVALID and SHARD_INPUT_TOO_LARGE */
export function parsedInput(what: string, schema: Schema, input: Uint8Array): unknown {
  let elements: number
  try {
    // Each element takes a byte.
    elements = input.length > maxInputElements ? elementsIn(input) : 0
    if (elements <= maxInputElements) return parsed(schema, unpackValue(input))
  } catch (cause) {
    throw invalid(what, cause)
  }
  const message = `${what} has ${elements} elements, and the limit is ${maxInputElements}; send them as bytes, or split the call`
  throw new ShardError('SHARD_INPUT_TOO_LARGE', message)
}

/** @throws an Error that lists the first issues, or the error of a refinement */
export function parsed(schema: Schema, value: unknown): unknown {
  const result = safeParse(schema, value)
  if (result.success) return result.data
  throw new Error(
    z.prettifyError({ issues: result.error.issues.slice(0, maxIssues) }).slice(0, maxIssuesLength),
  )
}

/** @throws if the schema is asynchronous, or a refinement throws */
export function safeParse(schema: Schema, value: unknown): z.ZodSafeParseResult<unknown> {
  try {
    return (schema as z.ZodType).safeParse(value, stopsEarly)
  } catch (cause) {
    // zod's message advises `parseAsync`.
    throw cause instanceof z.core.$ZodAsyncError
      ? new Error('its schema must be synchronous', { cause })
      : cause
  }
}

function invalid(what: string, cause: unknown): ShardError {
  return new ShardError('SHARD_INPUT_INVALID', `${what} is invalid: ${errorMessage(cause)}`, { cause })
}

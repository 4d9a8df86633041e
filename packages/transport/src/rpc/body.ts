import { checked, type Check } from '@quorate/base'

/**
 * A hand-written encoding for the bodies of a frequent API, where MessagePack and a schema would dominate the cost. On the wire
 * such a body is a MessagePack binary.
 */
export interface BodyCodec<Body> {
  /** Bytes that {@link BodyCodec.write} writes for `body`. */
  byteLength(body: Body): number
  /** Writes `body` to `into`, from position `at` on. */
  write(body: Body, into: Uint8Array, at: number): void
  /**
   * Encodes `body` like {@link BodyCodec.write}, but as consecutive pieces, so that large parts need no copy. The pieces must
   * not change afterwards. Returns undefined where copying is cheaper.
   */
  pieces?(body: Body): readonly Uint8Array[] | undefined
  /**
   * Decodes and validates an untrusted body. It owns `bytes`, so the body may hold views of them.
   *
   * @throws Error that describes the problem. It becomes RPC_INVALID_REQUEST or RPC_INVALID_RESPONSE
   */
  read(bytes: Uint8Array): Body
}

/** Checks a body that came as MessagePack. Every zod schema is one. */
export interface BodySchema<Body> {
  safeParse(
    body: unknown,
  ):
    | { readonly success: true; readonly data: Body }
    | { readonly success: false; readonly error: { readonly issues: readonly BodyIssue[] } }
}

/** A validation problem in a body. */
export interface BodyIssue {
  readonly path: readonly PropertyKey[]
  readonly message: string
}

/** How a body is checked and written: as MessagePack that fits a schema or passes a check, or by a codec. */
export type BodyFormat<Body> = BodySchema<Body> | Check<Body> | BodyCodec<Body>

/** Whether `format` is a codec. */
export function isCodec<Body>(format: BodyFormat<Body>): format is BodyCodec<Body> {
  return 'byteLength' in format
}

/**
 * Decodes and validates the body field of a frame.
 *
 * @param refuse - builds the error for an invalid body
 */
export function readBody<Body>(
  format: BodyFormat<Body>,
  encoded: unknown,
  refuse: (why: string) => Error,
): Body {
  if (typeof format === 'function') return checked(format, encoded, refuse)
  if (!isCodec(format)) {
    const parsed = format.safeParse(encoded)
    if (parsed.success) return parsed.data
    throw refuse(parsed.error.issues.map(({ path, message }) => [...path, message].join(': ')).join('; '))
  }
  if (!(encoded instanceof Uint8Array)) throw refuse('the body is not binary')
  try {
    return format.read(encoded)
  } catch (error) {
    throw refuse((error as Error).message)
  }
}

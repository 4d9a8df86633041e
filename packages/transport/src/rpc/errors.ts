import { withoutStack } from '@quorate/base/internal'
import { TransportError } from '../errors.ts'

/** Codes the RPC layer itself uses. A handler may use any code of its own beside them. */
export type RpcErrorCode =
  | 'RPC_CLOSED'
  | 'RPC_INTERNAL'
  | 'RPC_INVALID_REQUEST'
  | 'RPC_INVALID_RESPONSE'
  | 'RPC_LOGIN_FAILED'
  | 'RPC_NOT_AUTHENTICATED'
  | 'RPC_NOT_AUTHORIZED'
  | 'RPC_OVERLOADED'
  | 'RPC_TIMEOUT'
  | 'RPC_UNKNOWN_API'
  | 'RPC_UNSUPPORTED_VERSION'

/** Machine-readable details of an error, as plain data. A field that holds anything else does not reach the caller. */
export type RpcErrorDetails = Readonly<Record<string, unknown>>

/**
 * A refusal or failure with a stable `code`. An `RpcError` that a handler throws reaches the caller with the same code,
 * message, details, `retriable` and `throttleTimeMs`. `cause` and the stack are not sent.
 */
export class RpcError extends Error {
  override readonly name = 'RpcError'
  readonly code: string
  readonly details: RpcErrorDetails
  /** The same request may succeed later. */
  readonly retriable: boolean
  /** Milliseconds that the caller should wait before a retry (KIP-219); 0 if unspecified. */
  readonly throttleTimeMs: number

  constructor(
    code: string,
    message: string,
    details: RpcErrorDetails = {},
    options: ErrorOptions & { readonly retriable?: boolean; readonly throttleTimeMs?: number } = {},
  ) {
    super(message, options)
    this.code = code
    this.details = details
    this.retriable = options.retriable ?? false
    this.throttleTimeMs = options.throttleTimeMs ?? 0
  }
}

/**
 * The error for an invalid incoming frame. It has no stack, which would say nothing about the sender and cost more than a valid
 * request.
 */
export function refusal(code: RpcErrorCode, message: string, details?: RpcErrorDetails): RpcError {
  return withoutStack(() => new RpcError(code, message, details))
}

/** The request was sent, and no response reports its outcome. */
const UNKNOWN_OUTCOME: ReadonlySet<string> = new Set<RpcErrorCode>([
  'RPC_INTERNAL',
  'RPC_INVALID_RESPONSE',
  'RPC_TIMEOUT',
])

/**
 * Whether a request that failed with `error` may have been executed.
 *
 * `false` is certain: it was never sent, or its handler refused it. `true` covers everything else, including unknown errors
 * such as the reason of an AbortSignal.
 */
export function isOutcomeUnknown(error: unknown): boolean {
  if (error instanceof TransportError) {
    return error.code === 'TRANSPORT_DISCONNECTED' || error.code === 'TRANSPORT_INVALID_RESPONSE'
  }
  if (error instanceof RpcError) return UNKNOWN_OUTCOME.has(error.code)
  return true
}

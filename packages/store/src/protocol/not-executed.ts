import { isOutcomeUnknown, RpcError, TransportError } from '@quorate/transport'

/** A node refuses these before it looks at the message. */
const refusals: ReadonlySet<string> = new Set(['CLUSTER_ID_REQUIRED', 'INCONSISTENT_CLUSTER_ID'])

/**
 * NODE_NOT_READY
 *
 * @param cause - the failure of the node's own request to the leader, if it made one
 */
export function nodeNotReady(message: string, cause?: unknown): RpcError {
  if (cause === undefined)
    return new RpcError('NODE_NOT_READY', message, { isExecuted: false }, { retriable: true })
  const details = wasNotExecuted(cause) ? { isExecuted: false } : {}
  return new RpcError('NODE_NOT_READY', message, details, { retriable: true, cause })
}

/** Whether a request that failed with `error` has certainly reached no leader. Any unknown error counts as uncertain. */
export function wasNotExecuted(error: unknown): boolean {
  if (isOutcomeUnknown(error)) return false
  if (error instanceof TransportError) return true
  const { code, details } = error as RpcError
  // A client listener also sends this code when it has forwarded the request, and the leader's response was lost.
  if (code === 'NODE_NOT_READY') return details['isExecuted'] === false
  return code.startsWith('RPC_') || refusals.has(code)
}

/** Rethrows the failure of a request for a result, so that nobody concludes that its command was not executed. */
export function afterExecution(cause: unknown): never {
  throw wasNotExecuted(cause) ? new Error('cannot ask for the result of a command', { cause }) : cause
}

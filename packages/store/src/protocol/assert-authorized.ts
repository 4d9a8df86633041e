import { errorCode } from '@quorate/base'
import { StoreError } from '../errors.ts'

/**
 * Ends the search for a responding node, because every node refuses an unauthorized caller.
 *
 * @throws STORE_NOT_AUTHORIZED if `error` is such a refusal
 */
export function assertAuthorized(error: unknown): void {
  if (errorCode(error) === 'RPC_NOT_AUTHORIZED') throw notAuthorized(error as Error)
}

/** STORE_NOT_AUTHORIZED */
export function notAuthorized(cause: Error): StoreError {
  return new StoreError('STORE_NOT_AUTHORIZED', cause.message, {}, { cause })
}

/** Part of the protocol: clients recognize this text. */
export const relayRefusal = 'the leader refuses the node that forwards this request'

/** Whether the node that was asked lacks a right, and not its caller. */
export function isRelayRefusal(error: unknown): error is Error {
  return errorCode(error) === 'NODE_NOT_READY' && (error as Error).message.includes(relayRefusal)
}

const accessCodes: ReadonlySet<string | undefined> = new Set([
  'RPC_LOGIN_FAILED',
  'RPC_NOT_AUTHENTICATED',
  'RPC_NOT_AUTHORIZED',
  'TRANSPORT_UNTRUSTED',
])

/** Whether a request has reached a running node, and has failed over a secret, a certificate, a login or a right. */
export function isAccessRefusal(error: unknown): error is Error {
  return accessCodes.has(errorCode(error))
}

/** Also true for a node of an unsupported release, and for a listener that hangs up, as it does on a foreign certificate, when it is full, and in release 0.13 on plain TCP. A proxy without a node does that too. */
export function mayBeRefusal(error: unknown): error is Error {
  const code = errorCode(error)
  if (code === 'TRANSPORT_UNREACHABLE')
    return (error as Error).message.includes('closed the connection immediately')
  return code === 'TRANSPORT_PROTOCOL' || code === 'RPC_UNSUPPORTED_VERSION' || isAccessRefusal(error)
}

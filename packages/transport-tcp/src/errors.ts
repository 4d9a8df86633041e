import { isInstance } from '@quorate/base/internal'
import { TransportError } from '@quorate/transport'
import type { Address, TransportErrorCode } from '@quorate/transport'

/**
 * Classifies a connection that ended before it was ready. Only a refusal proves that the peer is down, and only if every
 * address of its name refused.
 *
 * @param reason the error of this package that ended it; its cause is Node.js's error
 */
export function connectError(address: Address, reason: Error): Error {
  if (!(reason instanceof TransportError) || reason.code !== 'TRANSPORT_DISCONNECTED') return reason
  const { cause } = reason
  const causes: readonly unknown[] = isInstance(cause, AggregateError) ? cause.errors : [cause]
  if (causes.every((error) => codeOf(error) === 'ECONNREFUSED')) {
    return new TransportError('TRANSPORT_REFUSED', `no process listens at ${address}`, { cause })
  }
  const code = String(codeOf(cause))
  if (/^ERR_SSL_.*ALERT.*(?:CERTIFICATE|UNKNOWN_CA)/.test(code)) {
    return new TransportError('TRANSPORT_UNTRUSTED', `${address} refuses the certificate of this side`, {
      cause,
    })
  }
  if (code.startsWith('ERR_SSL_')) {
    return new TransportError('TRANSPORT_PROTOCOL', `${address} does not speak TLS 1.3`, { cause })
  }
  const why =
    isInstance(cause, Error) && code !== 'ECONNRESET' && code !== 'EPIPE'
      ? cause.message
      : 'it closed the connection immediately. It may require TLS or another certificate, or have too many connections'
  return new TransportError('TRANSPORT_UNREACHABLE', `cannot connect to ${address}: ${why}`, { cause })
}

/** Classifies an error of `server.listen`. */
export function listenError(address: Address, error: Error): TransportError {
  const code: TransportErrorCode =
    codeOf(error) === 'EADDRINUSE' ? 'TRANSPORT_ADDRESS_IN_USE' : 'TRANSPORT_ADDRESS_INVALID'
  return new TransportError(code, `cannot listen at ${address}: ${error.message}`, { cause: error })
}

/** The error for an established connection that was lost. */
export function disconnected(address: Address, cause?: Error): TransportError {
  const why = cause === undefined ? 'the peer closed it' : cause.message
  return new TransportError('TRANSPORT_DISCONNECTED', `the connection to ${address} was lost: ${why}`, {
    ...(cause && { cause }),
  })
}

function codeOf(error: unknown): unknown {
  return isInstance(error, Error) && 'code' in error ? error.code : undefined
}

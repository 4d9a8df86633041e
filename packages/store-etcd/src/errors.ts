import { type ServiceError, status } from '@grpc/grpc-js'

function matches(error: unknown, code: status, text: RegExp): boolean {
  const { code: actual, details = '' } = error as Partial<ServiceError>
  return actual === code && text.test(details)
}

/** The member is down or does not respond; another one may. */
export function isMemberDown(error: unknown): boolean {
  const { code } = error as Partial<ServiceError>
  return code === status.UNAVAILABLE || code === status.DEADLINE_EXCEEDED
}

/** A token expires when it is idle, when a member restarts, and when a user or role changes. Enabling authentication requires one. */
export function needsLogin(error: unknown): boolean {
  return (
    matches(error, status.UNAUTHENTICATED, /^/) ||
    matches(error, status.INVALID_ARGUMENT, /revision of auth store is old|user name is empty/)
  )
}

export function isAuthenticationOff(error: unknown): boolean {
  return matches(error, status.FAILED_PRECONDITION, /authentication is not enabled/)
}

/** The request exceeds `--max-request-bytes`. etcd's gRPC server rejects it first if it is 512 KiB over. */
export function isRequestTooLarge(error: unknown): boolean {
  return (
    matches(error, status.INVALID_ARGUMENT, /request is too large/) ||
    matches(error, status.RESOURCE_EXHAUSTED, /^grpc: received message larger than max/)
  )
}

/** The response exceeds this client's limit. */
export function isResponseTooLarge(error: unknown): boolean {
  return matches(error, status.RESOURCE_EXHAUSTED, /^Received message larger than max/)
}

export function isDenied(error: unknown): boolean {
  return matches(error, status.PERMISSION_DENIED, /^/)
}

/** The NOSPACE alarm. */
export function isOutOfSpace(error: unknown): boolean {
  return matches(error, status.RESOURCE_EXHAUSTED, /database space exceeded/)
}

export function isCompacted(error: unknown): boolean {
  return matches(error, status.OUT_OF_RANGE, /has been compacted/)
}

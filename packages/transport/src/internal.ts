/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { ChannelGate } from './backpressure/channel-gate.ts'
export { ConnectionGate } from './backpressure/connection-gate.ts'
export { type GateLimits, gateLimits, largeResultBytes } from './backpressure/limits.ts'
export { type ResponseGate, responseGate, responseGateOf } from './backpressure/response-gate.ts'
export { ResponseTurns } from './backpressure/response-turns.ts'
export { unsupportedRelease } from './rpc/unsupported-release.ts'
export { anonymous } from './rpc/principal.ts'
export { apiVersions } from './rpc/api-versions.ts'
export { authenticateApi } from './rpc/authentication.ts'
export { isFrameKind } from './exchange/frame-kind.ts'
export { assertAllowed, missingNeed } from './rpc/authorization.ts'

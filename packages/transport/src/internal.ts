/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { ConnectionGate } from './backpressure/connection-gate.ts'
export { largeResultBytes, ownBytes, queueShare } from './backpressure/limits.ts'
export { type ResponseGate, responseGate, responseGateOf } from './backpressure/response-gate.ts'
export { ResponseTurns } from './backpressure/response-turns.ts'

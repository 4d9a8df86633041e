/**
 * Conformance suites for the ports of a Raft node, for any test runner. The suite for `RaftLog` is in
 * `@quorate/log/conformance`; those for `Clock` and `Random` are in `@quorate/transport/conformance`.
 *
 * @packageDocumentation
 */
export { stateMachineConformance } from './state-machine.ts'
export type { StateMachineConformanceOptions, StateMachineUnderTest } from './state-machine.ts'
export { raftTransportConformance } from './transport.ts'
export type { RaftTransportConformanceOptions, RaftTransportUnderTest } from './transport.ts'

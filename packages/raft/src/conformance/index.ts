/**
 * Conformance suites for the ports of a Raft node, for any test runner. Those for `Clock` and `Random` are in
 * `@quorate/transport/conformance`.
 *
 * @packageDocumentation
 */
export { raftLogConformance } from './log.ts'
export type { OpenRaftLog, RaftLogConformanceOptions } from './log.ts'
export { stateMachineConformance } from './state-machine.ts'
export type { StateMachineConformanceOptions, StateMachineUnderTest } from './state-machine.ts'
export { raftTransportConformance } from './transport.ts'
export type { RaftTransportConformanceOptions, RaftTransportUnderTest } from './transport.ts'

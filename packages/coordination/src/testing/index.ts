/**
 * `testFleet` tests a placement. The rest is an instance on a store and clock that the caller supplies, for simulators.
 *
 * @packageDocumentation
 */
export { ClusterNode } from '../cluster-node.ts'
export type { ClusterNodeOptions } from '../cluster-node.ts'
export type { CoordinationStore } from '../coordination-store.ts'
export { testFleet } from './test-fleet.ts'
export type { TestFleet } from './test-fleet.ts'
export { coordination } from '../records/index.ts'

/**
 * An instance on a store and clock that the caller supplies, for simulators. Applications use `joinCluster`.
 *
 * @packageDocumentation
 */
export { ClusterNode } from '../cluster-node.ts'
export type { ClusterNodeOptions } from '../cluster-node.ts'
export type { CoordinationStore } from '../coordination-store.ts'
export { coordination } from '../records/index.ts'

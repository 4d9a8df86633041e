import type { SeededRandom } from '@quorate/base/testing'
import type { Cluster } from '../cluster/cluster.ts'

/** Dependencies of the faults. */
export interface FaultContext {
  readonly cluster: Cluster
  /** A separate random source, so that adding a fault does not change the cluster's random numbers. */
  readonly random: SeededRandom
  readonly electionTimeoutMs: number
}

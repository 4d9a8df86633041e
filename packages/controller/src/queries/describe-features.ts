import { command } from '@quorate/store/core'
import { cluster } from '../state/cluster.ts'
import { knownFeatures } from '../operations/features/known-features.ts'

/** Returns the cluster's finalized feature levels, and the levels that its controllers support. */
export const describeFeatures = command(cluster, {}, (tx) =>
  Array.from(knownFeatures, ([name, { min, max }]) => ({
    name,
    // Its level is fixed, and is not stored in the log.
    level: name === 'kraft.version' ? max : (tx.features.get(name)?.featureLevel ?? 0),
    min,
    max,
  })),
)

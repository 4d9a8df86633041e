import { beginCluster } from './begin-cluster.ts'
import { updateFeatures } from './update-features.ts'

/** The commands that change feature levels. */
export const featureOperations = { beginCluster, updateFeatures }

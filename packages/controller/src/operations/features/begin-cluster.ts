import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../../state/cluster.ts'
import { ConfigResource } from '../../state/configs.ts'
import { credentials } from '../../state/credentials.ts'
import { agreeOnMinimum } from './agree-on-minimum.ts'
import { firstFeatures, knownFeatures } from './known-features.ts'

/**
 * Initializes a new cluster with its id, feature levels and first users. It sets the cluster's `min.insync.replicas` to 2, unless
 * that is set. It is idempotent: repeating it with the same id changes nothing.
 *
 * Refuses with INCONSISTENT_CLUSTER_ID if the cluster has another id, and with INVALID_UPDATE_VERSION for an unsupported level.
 */
export const beginCluster = command(
  { ...cluster, credentials },
  {
    clusterId: z.string().min(1).max(100),
    /** @default the newest */
    metadataVersion: z.int().optional(),
    /** Feature levels that override the defaults of the metadata.version. */
    features: z.record(z.string(), z.int()).default({}),
    /** The first users, so that a client can log in. */
    users: z.array(z.object(credentials.fields)).max(1_000).default([]),
  },
  (tx, { clusterId, metadataVersion, features, users }) => {
    const known = tx.clusterId.get()
    if (known === clusterId) return undefined
    if (known !== '')
      return refuse('INCONSISTENT_CLUSTER_ID', { message: `cluster id mismatch: this is cluster ${known}` })
    const levels = new Map([...firstFeatures(metadataVersion), ...Object.entries(features)])
    for (const [name, level] of levels) {
      const feature = knownFeatures.get(name)
      const isKnown = feature !== undefined && level >= feature.min && level <= feature.max
      if (!isKnown || (feature.needs[level] ?? 0) > levels.get('metadata.version')!)
        return refuse('INVALID_UPDATE_VERSION', { message: `${name} cannot be at level ${level}` })
    }
    tx.clusterId.set(clusterId)
    for (const [name, featureLevel] of levels)
      if (featureLevel > 0 && name !== 'kraft.version') tx.features.set({ name, featureLevel })
    for (const user of users) tx.credentials.set(user)
    // Stored, because leaders and controllers of every release must read the same value, and take a missing one for 1.
    const minimum = { resourceType: ConfigResource.broker, resourceName: '', name: 'min.insync.replicas' }
    if (tx.configs.get([minimum.resourceType, '', minimum.name]) === undefined)
      tx.configs.set({ ...minimum, value: '2' })
    if ((levels.get('eligible.leader.replicas.version') ?? 0) > 0) agreeOnMinimum(tx)
    return undefined
  },
)

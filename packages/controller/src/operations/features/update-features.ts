import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import type { Broker } from '../../state/brokers.ts'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { agreeOnMinimum } from './agree-on-minimum.ts'
import { knownFeatures, losesMetadata } from './known-features.ts'

/** Kafka's feature upgrade types. */
export const UpgradeType = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const

const update = z.object({
  feature: z.string(),
  /** Level 0 disables the feature. */
  maxVersionLevel: z.int(),
  /** One of `UpgradeType`. */
  upgradeType: z.int().default(UpgradeType.upgrade),
})
type Update = z.output<typeof update>

/**
 * Changes the cluster's feature levels atomically.
 *
 * Refuses with INVALID_UPDATE_VERSION if a broker or controller does not support a level, the change contradicts `upgradeType`,
 * a required feature is missing, or a downgrade would lose metadata.
 */
export const updateFeatures = command(
  cluster,
  {
    featureUpdates: z.array(update).max(100),
    /** Returns the same result without changing anything. */
    validateOnly: z.boolean().default(false),
  },
  (tx, { featureUpdates, validateOnly }) => {
    const proposed = new Map(Array.from(tx.features, ({ name, featureLevel }) => [name, featureLevel]))
    for (const { feature, maxVersionLevel } of featureUpdates) proposed.set(feature, maxVersionLevel)
    for (const one of featureUpdates) {
      const wrong = updateFault(tx, one, proposed)
      if (wrong !== undefined)
        return refuse('INVALID_UPDATE_VERSION', {
          message: `${one.feature} cannot go to level ${one.maxVersionLevel}: ${wrong}`,
        })
    }
    if (!validateOnly) for (const one of featureUpdates) write(tx, one)
    return undefined
  },
)

function write(tx: Cluster, { feature: name, maxVersionLevel: featureLevel }: Update): void {
  if (name === 'kraft.version') return
  if (name === 'eligible.leader.replicas.version' && featureLevel > 0) agreeOnMinimum(tx)
  if (featureLevel === 0) tx.features.delete(name)
  else tx.features.set({ name, featureLevel })
}

function updateFault(
  tx: Cluster,
  { feature, maxVersionLevel: next, upgradeType }: Update,
  proposed: ReadonlyMap<string, number>,
): string | undefined {
  const known = knownFeatures.get(feature)
  if (known === undefined || next < known.min || next > known.max)
    return `the controllers support ${known === undefined ? 'no such feature' : `${known.min} to ${known.max}`}`
  if (!Object.values<number>(UpgradeType).includes(upgradeType)) return `unknown upgrade type ${upgradeType}`
  const stranger = nodeWithout(tx, feature, next)
  if (stranger !== undefined) return `${stranger} does not support that level`
  const current = feature === 'kraft.version' ? known.max : (tx.features.get(feature)?.featureLevel ?? 0)
  if (next < current && upgradeType === UpgradeType.upgrade)
    return `the current level is ${current}, so this needs a downgrade`
  if (next > current && upgradeType !== UpgradeType.upgrade)
    return `the current level is ${current}, so this needs an upgrade`
  if (feature === 'metadata.version')
    return losesMetadata(current, next) ? 'metadata would be lost' : undefined
  if (feature === 'coordinator.version' && next < current) return 'older brokers cannot read the logs'
  const needed = known.needs[next] ?? 0
  return proposed.get('metadata.version')! < needed ? `it needs metadata.version ${needed}` : undefined
}

/** A broker or controller that does not support a feature level. */
function nodeWithout({ brokers, controllers }: Cluster, feature: string, level: number): string | undefined {
  const knows = ({ features }: Pick<Broker, 'features'>): boolean => {
    const range = features.find(({ name }) => name === feature)
    return level >= (range?.minSupportedVersion ?? 0) && level <= (range?.maxSupportedVersion ?? 0)
  }
  for (const broker of brokers) if (!knows(broker)) return `broker ${broker.brokerId}`
  for (const controller of controllers) if (!knows(controller)) return `controller ${controller.controllerId}`
  return undefined
}

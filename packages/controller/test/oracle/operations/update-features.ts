import { Refusal } from '@quorate/store'
import { ConfigResource } from '../../../src/state/configs.ts'
import { knownFeatures } from '../../../src/operations/features/known-features.ts'
import { UpgradeType } from '../../../src/operations/features/update-features.ts'
import type { Operation } from '../operation.ts'

// The metadata does not decide that of Raft here, and Kafka has no coordinator.version.
const names = [...knownFeatures.keys(), 'colour'].filter(
  (name) => name !== 'kraft.version' && name !== 'coordinator.version',
)

export const updateFeatures: Operation = {
  weight: 0.5,
  request({ random, image }) {
    // Of the cluster's first min.insync.replicas, Kafka's controller has read in a file.
    const isAgreed = image.configs.get([ConfigResource.broker, '', 'min.insync.replicas']) !== undefined
    const possible = isAgreed ? names : names.filter((name) => name !== 'eligible.leader.replicas.version')
    const features = random.shuffled(possible).slice(0, random.chance(0.8) ? 1 : 2)
    const featureUpdates = features.map((feature) => {
      const level = image.features.get(feature)?.featureLevel ?? 0
      const upgradeType = random.pick(Object.values(UpgradeType))
      return { feature, upgradeType, maxVersionLevel: level + random.upTo(5) - 2 }
    })
    return { featureUpdates, validateOnly: random.chance(0.1) }
  },
  ours(controller, request: object) {
    const answer = controller.run('updateFeatures', request)
    return { errorCode: answer instanceof Refusal ? answer.code : 'NONE' }
  },
}

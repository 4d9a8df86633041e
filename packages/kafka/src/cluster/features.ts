import { type Controller, supportedFeatures } from '@quorate/controller'
import type { Image, Store } from '@quorate/store'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { Features } from '../listener/api-versions.ts'
import type { ControllerLink } from './controller-link.ts'

/**
 * Level 1 means that every node has the code for transactions and for the consumer group protocol. Kafka's own flags cannot show
 * that, because earlier releases register support for them without having the code.
 */
const coordinatorVersion = 'coordinator.version'

const alwaysServed: ReadonlySet<string> = new Set([
  'metadata.version',
  'kraft.version',
  'eligible.leader.replicas.version',
])
const servedByCoordinators: ReadonlySet<string> = new Set(['group.version', 'transaction.version'])

/** The feature flags that ApiVersions reports. */
export function featuresOf({ image, offset }: Pick<Store<Controller>, 'image' | 'offset'>): Features {
  const isUpgraded = olderNode(image) === undefined
  const levels = supportedFeatures
    .filter(({ name }) => alwaysServed.has(name) || (isUpgraded && servedByCoordinators.has(name)))
    .map(({ name, minSupportedVersion: minVersion, maxSupportedVersion: maxVersion }) => ({
      name,
      minVersion,
      maxVersion,
      level: name === 'kraft.version' ? maxVersion : levelOf(image, name),
    }))
  return { epoch: offset, levels }
}

/** Finalizes `coordinator.version` at the first use of a feature that needs it. The controller then refuses older brokers. */
export class FeatureGate {
  readonly #store: Pick<Store<Controller>, 'image'>
  readonly #controller: ControllerLink
  #finalizing: Promise<Failure | undefined> | undefined

  constructor(store: Pick<Store<Controller>, 'image'>, controller: ControllerLink) {
    this.#store = store
    this.#controller = controller
  }

  /** The failure to respond with if the cluster cannot serve transactions. */
  transactions(): Promise<Failure | undefined> | undefined {
    if (levelOf(this.#store.image, coordinatorVersion) > 0) return undefined
    return (this.#finalizing ??= this.#finalize().finally(() => (this.#finalizing = undefined)))
  }

  /** The failure to respond with if the cluster cannot serve the consumer group protocol (KIP-848). */
  consumerGroups(): Failure | Promise<Failure | undefined> | undefined {
    if (levelOf(this.#store.image, 'group.version') > 0) return this.transactions()
    return failure(
      'UNSUPPORTED_VERSION',
      'group.version is 0; upgrade that feature, or set group.protocol=classic',
    )
  }

  async #finalize(): Promise<Failure | undefined> {
    const older = olderNode(await this.#controller.currentImage())
    if (older !== undefined)
      return failure(
        'UNSUPPORTED_VERSION',
        `${older} runs a release without transactions and the consumer group protocol; upgrade or unregister it`,
      )
    const result = await this.#controller.forward(undefined, (execute) =>
      execute.updateFeatures({ featureUpdates: [{ feature: coordinatorVersion, maxVersionLevel: 1 }] }),
    )
    if (isFailure(result)) return failure('COORDINATOR_NOT_AVAILABLE', result.message)
    await this.#controller.currentImage()
    return undefined
  }
}

function levelOf(image: Image<Controller>, name: string): number {
  return image.features.get(name)?.featureLevel ?? 0
}

/** A registered node without the code. A fenced one counts, because it can return. */
function olderNode(image: Image<Controller>): string | undefined {
  if (levelOf(image, coordinatorVersion) > 0) return undefined
  const isOlder = ({ features }: { readonly features: readonly { readonly name: string }[] }): boolean =>
    !features.some(({ name }) => name === coordinatorVersion)
  for (const broker of image.brokers) if (isOlder(broker)) return `broker ${broker.brokerId}`
  for (const controller of image.controllers)
    if (isOlder(controller)) return `controller ${controller.controllerId}`
  return undefined
}

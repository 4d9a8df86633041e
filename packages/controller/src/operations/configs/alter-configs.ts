import type { Cluster } from '../../state/cluster.ts'
import { type Failure, failure } from '../../failure.ts'
import type { Settings } from '../settings.ts'
import { configsFault, type Resource, resourceFault } from './check-configs.ts'
import { type Budget, forgetEligible, forgetEligibleAhead } from './forget-eligible.ts'
import { ConfigResource, type ConfigsImage } from '../../state/configs.ts'
import { ownRates, rateKey } from '../../state/balancer-rows.ts'

/** New config values by name; null deletes one. */
export type ConfigChanges = ReadonlyMap<string, string | null>

/** The maximum length of a value. */
const longestValue = 32_767

/** The configs that are set on the resource itself. */
export function ownConfigs(
  { configs }: ConfigsImage,
  { resourceType, resourceName }: Resource,
): Map<string, string> {
  const rows = configs.prefix([resourceType, resourceName])
  return new Map(Array.from(rows, ({ name, value }) => [name, value]))
}

/**
 * Returns why the changes to a resource's configs are invalid, as Kafka does.
 *
 * @param isNew - the same operation creates the resource
 */
export function changesFault(
  tx: Cluster,
  resource: Resource,
  changes: ConfigChanges,
  isNew = false,
): Failure | undefined {
  const next = isNew ? new Map<string, string>() : ownConfigs(tx, resource)
  for (const [name, value] of changes) {
    const wrong = name === minimum ? minimumFault(tx, resource, value) : undefined
    if (wrong !== undefined) return wrong
    if (value === null) next.delete(name)
    else if (value.length > longestValue)
      return failure('INVALID_CONFIG', `${name} has ${value.length} characters; the limit is ${longestValue}`)
    else next.set(name, value)
  }
  return (
    resourceFault(resource) ??
    configsFault(tx, resource, next) ??
    (isNew ? undefined : missingFault(tx, resource))
  )
}

/** Returns why the cluster's policy refuses otherwise valid changes. */
export function policyFault(
  { alterConfigPolicy }: Settings,
  { resourceType, resourceName }: Resource,
  configs: ConfigChanges,
): Failure | undefined {
  const violation =
    configs.size === 0 ? undefined : alterConfigPolicy({ resourceType, resourceName, configs })
  return violation === undefined ? undefined : failure('POLICY_VIOLATION', violation)
}

/** Does the work for validated changes that exceeds one step. @returns whether {@link writeChanges} may follow in this step */
export function prepareChanges(
  tx: Cluster,
  resource: Resource,
  changes: ConfigChanges,
  budget: Budget,
): boolean {
  const value = changes.get(minimum)
  if (value === undefined || !hasEligibleLeaders(tx) || !isWritten(tx, resource, minimum, value)) return true
  return forgetEligibleAhead(tx, topicNameOf(resource), budget)
}

/** Writes validated changes. */
export function writeChanges(tx: Cluster, resource: Resource, changes: ConfigChanges): void {
  const { resourceType, resourceName } = resource
  for (const [name, value] of changes) {
    if (!isWritten(tx, resource, name, value)) continue
    if (value === null) tx.configs.delete([resourceType, resourceName, name])
    else tx.configs.set({ resourceType, resourceName, name, value })
    // The balancer must not remove a rate that an operator has set, even to the same value.
    if (resourceType === ConfigResource.broker) ownRates.delete(tx, rateKey(resourceName, name))
    if (name === minimum && hasEligibleLeaders(tx)) forgetEligible(tx, topicNameOf(resource))
  }
}

/** An unchanged broker config is written again, which tells brokers to reload the file that it names. */
function isWritten(
  tx: Cluster,
  { resourceType, resourceName }: Resource,
  name: string,
  value: string | null,
): boolean {
  const current = tx.configs.get([resourceType, resourceName, name])?.value ?? null
  return resourceType === ConfigResource.broker || value !== current
}

function topicNameOf({ resourceType, resourceName }: Resource): string {
  return resourceType === ConfigResource.topic ? resourceName : ''
}

const minimum = 'min.insync.replicas'

function hasEligibleLeaders({ features }: Pick<Cluster, 'features'>): boolean {
  return (features.get('eligible.leader.replicas.version')?.featureLevel ?? 0) > 0
}

/** With eligible leader replicas, `min.insync.replicas` must be set for the cluster and for no single broker. */
function minimumFault(
  tx: Cluster,
  { resourceType, resourceName }: Resource,
  value: string | null,
): Failure | undefined {
  if (resourceType !== ConfigResource.broker || !hasEligibleLeaders(tx)) return undefined
  if (resourceName !== '')
    return failure(
      'INVALID_CONFIG',
      `${minimum} cannot be set for one broker while eligible leader replicas are enabled`,
    )
  return value === null
    ? failure('INVALID_CONFIG', `${minimum} cannot be removed while eligible leader replicas are enabled`)
    : undefined
}

function missingFault(tx: Cluster, { resourceType, resourceName }: Resource): Failure | undefined {
  if (resourceType === ConfigResource.topic) {
    const [topic] = tx.topics.where({ name: resourceName })
    if (topic === undefined)
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `topic ${resourceName} does not exist`)
  }
  if (resourceType !== ConfigResource.broker || resourceName === '') return undefined
  const id = Number(resourceName)
  return tx.brokers.get(id) === undefined && tx.controllers.get(id) === undefined
    ? failure('BROKER_ID_NOT_REGISTERED', `node ${id} is not registered`)
    : undefined
}

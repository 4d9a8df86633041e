import type { Image } from '@quorate/store'
import type { cluster } from '../../state/cluster.ts'
import { type Failure, failure } from '../../failure.ts'
import { defaultSettings } from '../settings.ts'
import { ownConfigs } from './alter-configs.ts'
import { definitionsOf, type Resource, resourceFault } from './check-configs.ts'
import { type ConfigDefinition, type ConfigType, asRead } from './config-type.ts'
import { ConfigResource } from '../../state/configs.ts'
import { topicDefault } from './effective.ts'
import { balancerResource } from '../../state/balancer-rows.ts'

/** Kafka's config sources: the resource itself, the default for all brokers, or the built-in default. */
export const ConfigSource = {
  topic: 1,
  broker: 2,
  cluster: 3,
  default: 5,
  clientMetrics: 7,
  group: 8,
} as const

/** A value of a config from one source, which a source of higher precedence may override. */
interface ConfigSynonym {
  /** The name at that source; the broker's name for a topic config may differ. */
  readonly name: string
  /** Null if the value is unset or sensitive. */
  readonly value: string | null
  /** One of `ConfigSource`. */
  readonly source: number
}

/** The effective value of a resource's config. */
export interface DescribedConfig extends ConfigSynonym {
  /** Undefined for a config that Kafka does not define. */
  readonly type: ConfigType | undefined
  /** The values of a sensitive config are not returned. */
  readonly isSensitive: boolean
  /** The possible sources of the value, highest precedence first. */
  readonly synonyms: readonly ConfigSynonym[]
}

type Described = Pick<Image<typeof cluster>, 'configs' | 'topics'>

/**
 * Returns a resource's effective configs from an image, including inherited ones. For the default of all brokers it returns
 * only those that are set.
 *
 * @param names - restricts the result to these configs; an empty list means all, as in Kafka
 * @param defaultReplicationFactor - what a new topic gets while `default.replication.factor` is unset
 */
export function describeConfigs(
  image: Described,
  resource: Resource,
  names?: readonly string[],
  defaultReplicationFactor = defaultSettings.defaultReplicationFactor,
): readonly DescribedConfig[] | Failure {
  const { resourceType, resourceName } = resource
  const definitions = definitionsOf.get(resourceType)
  if (definitions === undefined) return failure('INVALID_REQUEST', `type ${resourceType} has no configs`)
  const wrong = resourceFault(resource)
  if (wrong !== undefined) return wrong
  if (
    resourceType === ConfigResource.topic &&
    Array.from(image.topics.where({ name: resourceName })).length === 0
  )
    return failure('UNKNOWN_TOPIC_OR_PARTITION', `topic ${resourceName} does not exist`)
  const own = ownConfigs(image, resource)
  const isCluster = resourceType === ConfigResource.broker && resourceName === ''
  const known = isCluster ? own.keys() : new Set([...definitions.keys(), ...own.keys()])
  return Array.from(known)
    .filter((name) => names === undefined || names.length === 0 || names.includes(name))
    .map((name) => describe(image, resource, name, own.get(name), defaultReplicationFactor))
}

/** Whether a config's values are hidden: passwords, and configs that Kafka does not define. */
export function isSecret(resourceType: number, name: string): boolean {
  if (resourceType === balancerResource) return false
  const definition = definitionsOf.get(resourceType)?.get(name)
  return definition === undefined || definition.type === 'PASSWORD'
}

function describe(
  image: Described,
  { resourceType, resourceName }: Resource,
  name: string,
  own: string | undefined,
  defaultReplicationFactor: number,
): DescribedConfig {
  const known = definitionsOf.get(resourceType)!.get(name)
  const definition =
    known && name === 'default.replication.factor'
      ? { ...known, default: String(defaultReplicationFactor) }
      : known
  const isSensitive = isSecret(resourceType, name)
  const shown = (value: string | null): string | null => {
    if (isSensitive || value === null) return null
    // An earlier release may have stored a value without a check.
    const isInvalid = resourceType === ConfigResource.broker && definition!.check(value) !== undefined
    return isInvalid ? value : asRead(definition!.type, value)
  }
  const isCluster = resourceType === ConfigResource.broker && resourceName === ''
  const source = isCluster ? ConfigSource.cluster : ownSource.get(resourceType)!
  const synonyms = [
    ...(own === undefined ? [] : [{ name, value: own, source }]),
    ...(isCluster ? [] : inherited(image, resourceType, name, definition)),
  ].map(({ name: called, value, source: from }) => ({ name: called, value: shown(value), source: from }))
  const isFollowed = own === undefined && resourceType === ConfigResource.topic
  return {
    name,
    // Convert units: a broker config in hours is a topic config in milliseconds.
    value: isFollowed ? shown(topicDefault(image, name)) : synonyms[0]!.value,
    source: synonyms[0]!.source,
    type: definition?.type,
    isSensitive,
    synonyms,
  }
}

const ownSource: ReadonlyMap<number, number> = new Map([
  [ConfigResource.topic, ConfigSource.topic],
  [ConfigResource.broker, ConfigSource.broker],
  [ConfigResource.clientMetrics, ConfigSource.clientMetrics],
  [ConfigResource.group, ConfigSource.group],
])

/** What a config would be if its resource did not set it. */
function inherited(
  { configs }: Described,
  resourceType: number,
  name: string,
  definition: ConfigDefinition | undefined,
): readonly ConfigSynonym[] {
  const isBroker = resourceType === ConfigResource.broker
  const followed = isBroker ? [name] : (definition?.synonyms ?? []).map(([synonym]) => synonym)
  const set = followed.flatMap((synonym) => {
    const value = configs.get([ConfigResource.broker, '', synonym])?.value
    return value === undefined ? [] : [{ name: synonym, value, source: ConfigSource.cluster }]
  })
  if (definition === undefined) return set
  return [...set, { name: followed[0] ?? name, value: definition.default, source: ConfigSource.default }]
}

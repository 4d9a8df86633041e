import { type Failure, failure } from '../../failure.ts'
import { topicNameFault } from '../../topic-name.ts'
import { brokerConfigs } from './broker-configs.ts'
import { type ConfigDefinitions, wholeNumber } from './config-type.ts'
import { ConfigResource, type ConfigsImage } from '../../state/configs.ts'
import { topicDefault } from './effective.ts'
import { clientMetricsConfigs, groupConfigs } from './group-configs.ts'
import { topicConfigs } from './topic-configs.ts'

/** The known configs of each resource type. Brokers may have others, for plugins. */
export const definitionsOf: ReadonlyMap<number, ConfigDefinitions> = new Map([
  [ConfigResource.topic, topicConfigs],
  [ConfigResource.broker, brokerConfigs],
  [ConfigResource.clientMetrics, clientMetricsConfigs],
  [ConfigResource.group, groupConfigs],
])

/** A resource that has configs. */
export interface Resource {
  /** One of `ConfigResource`. */
  readonly resourceType: number
  /** For brokers, the empty string is the default for all of them. */
  readonly resourceName: string
}

/** Returns why the name of a resource is invalid. */
export function resourceFault({ resourceType, resourceName }: Resource): Failure | undefined {
  switch (resourceType) {
    case ConfigResource.topic: {
      if (resourceName === '')
        return failure('INVALID_REQUEST', 'the topic name must not be empty; set defaults on the brokers')
      const wrong = topicNameFault(resourceName)
      return wrong === undefined ? undefined : failure('INVALID_TOPIC_EXCEPTION', wrong)
    }
    case ConfigResource.broker:
      return /^(?:0|[1-9]\d*)?$/.test(resourceName) && Number(resourceName) < 2 ** 31
        ? undefined
        : failure('INVALID_REQUEST', `'${resourceName}' is not the id of a broker`)
    case ConfigResource.clientMetrics:
    case ConfigResource.group:
      return resourceName === ''
        ? failure('INVALID_REQUEST', 'the resource name must not be empty')
        : undefined
    case ConfigResource.brokerLogger:
      return failure('INVALID_REQUEST', 'logger levels are not stored in the cluster metadata')
    default:
      return failure('UNSUPPORTED_VERSION', `unknown resource type ${resourceType}`)
  }
}

/** Returns why the resulting configs of a resource are invalid. */
export function configsFault(
  tx: ConfigsImage,
  { resourceType, resourceName }: Resource,
  configs: ReadonlyMap<string, string>,
): Failure | undefined {
  const definitions = definitionsOf.get(resourceType)!
  const unknown = Array.from(configs.keys()).find((name) => !definitions.has(name))
  if (unknown !== undefined && resourceType !== ConfigResource.broker) {
    const code = resourceType === ConfigResource.clientMetrics ? 'INVALID_REQUEST' : 'INVALID_CONFIG'
    return failure(code, `unknown config ${unknown}`)
  }
  // Most new topics have none.
  for (const [name, { check, tolerates }] of configs.size === 0 ? [] : definitions) {
    const value = configs.get(name)
    const wrong = value === undefined || tolerates?.(value) ? undefined : check(value)
    // An earlier release may have stored a value without a check, which must not block other changes.
    if (wrong === undefined || value === tx.configs.get([resourceType, resourceName, name])?.value) continue
    // As in Kafka, an out-of-range metrics interval is an invalid request, and a non-numeric one an invalid config.
    const isInterval = name === 'interval.ms' && wholeNumber(value!) !== undefined
    return failure(isInterval ? 'INVALID_REQUEST' : 'INVALID_CONFIG', `${name} ${wrong}`)
  }
  return resourceType === ConfigResource.topic ? lagFault(tx, configs) : undefined
}

/** The minimum compaction lag must not exceed the maximum. */
function lagFault(tx: ConfigsImage, configs: ReadonlyMap<string, string>): Failure | undefined {
  const lag = (name: 'max.compaction.lag.ms' | 'min.compaction.lag.ms'): string =>
    configs.get(name) ?? topicDefault(tx, name)
  const least = lag('min.compaction.lag.ms')
  // True for most topics, and the maximum cannot be lower.
  if (least === '0' || wholeNumber(least)! <= wholeNumber(lag('max.compaction.lag.ms'))!) return undefined
  return failure('INVALID_CONFIG', 'min.compaction.lag.ms is above max.compaction.lag.ms')
}

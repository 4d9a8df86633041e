import { afterOthers } from '@quorate/base/internal'
import {
  ConfigResource,
  type Controller,
  describeConfigs as describe,
  type DescribedConfig,
} from '@quorate/controller'
import { ConfigSource } from '@quorate/controller/internal'
import type { KafkaResponse } from '@quorate/kafka-protocol/codec'
import { AlterConfigs, DescribeConfigs, IncrementalAlterConfigs } from '@quorate/kafka-protocol/messages'
import type { Image } from '@quorate/store'
import { RpcError } from '@quorate/transport'
import { ConfigEntries } from '../cluster/config-entries.ts'
import { warnOfIgnoredConfigs } from '../cluster/config-warnings.ts'
import { staticConfigs, withGroupDefault } from '../cluster/static-configs.ts'
import { type Failure, failure, isFailure, statusOf } from '../failure.ts'
import { confirmedImage } from './confirmed-image.ts'
import { type Call, serve, type Services } from './handler.ts'

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

/** The description of a resource is hundreds of times larger than its name. */
const maxDescribedResources = 10_000
const resourcesPerTurn = 100
const tooManyResources = failure(
  'POLICY_VIOLATION',
  `a request may describe ${maxDescribedResources} resources`,
)

function denial(
  { access }: Call,
  operation: 'alterConfigs' | 'describeConfigs',
  { resourceType, resourceName }: Resource,
): Failure | undefined {
  if (resourceType === ConfigResource.topic) return access.denial(operation, 'topic', resourceName)
  if (resourceType === ConfigResource.group) return access.denial(operation, 'group', resourceName)
  return access.denial(operation, 'cluster')
}

const keyOf = ({ resourceType, resourceName }: Resource): string => `${resourceType} ${resourceName}`

/** The configs of a resource. As in Kafka, only a broker itself knows its static configs. An empty `keys` means all. */
function configsOf(
  image: Image<Controller>,
  resource: Resource,
  keys: readonly string[],
  { broker, settings, defaultReplicationFactor, logDir }: Services,
): readonly DescribedConfig[] | Failure {
  const { resourceType, resourceName } = resource
  const stored = describe(
    image,
    resource,
    keys,
    Math.max(1, Math.min(defaultReplicationFactor, image.brokers.size)),
  )
  if (!isFailure(stored) && resourceType === ConfigResource.group)
    return stored.map((config) => withGroupDefault(config, settings))
  if (isFailure(stored) || resourceType !== ConfigResource.broker || resourceName === '') return stored
  if (Number(resourceName) !== broker.id)
    return failure(
      'INVALID_REQUEST',
      `this is broker ${broker.id}; send the request to broker ${resourceName}`,
    )
  const configs = new Map(stored.map((config) => [config.name, config]))
  for (const config of staticConfigs(image, { brokerId: broker.id, settings, logDir })) {
    const isSet = (configs.get(config.name)?.source ?? ConfigSource.default) !== ConfigSource.default
    if (!isSet && (keys.length === 0 || keys.includes(config.name))) configs.set(config.name, config)
  }
  return [...configs.values()]
}

export const describeConfigs = serve(DescribeConfigs, async (request, call, services) => {
  const image = await confirmedImage(call, services)
  // This response has errors only for each resource. kafka-python ignores those, and its next AlterConfigs would reset the configs.
  if (isFailure(image)) throw new RpcError(image.error, image.message ?? image.error, {}, { retriable: true })
  const entries = new ConfigEntries(request)
  const results: NonNullable<KafkaResponse<typeof DescribeConfigs>['results']>[number][] = []
  // A resource that is named again is described once, with all the keys that were asked for.
  for (const same of Map.groupBy(request.resources, keyOf).values()) {
    const { configurationKeys: _, ...resource } = same[0]!
    const lists = same.map(({ configurationKeys }) => configurationKeys ?? [])
    const keys = lists.some((list) => list.length === 0) ? [] : [...new Set(lists.flat())]
    const configs =
      (results.length < maxDescribedResources ? undefined : tooManyResources) ??
      denial(call, 'describeConfigs', resource) ??
      configsOf(image, resource, keys, services)
    results.push({
      ...resource,
      ...statusOf(configs),
      configs: isFailure(configs) ? [] : configs.map((config) => entries.of(resource, config)),
    })
    if (results.length % resourcesPerTurn === 0) await afterOthers()
  }
  return { results }
})

export const alterConfigs = serve(
  AlterConfigs,
  async ({ resources, validateOnly }, call, { controller, logger }) => {
    const results = await controller.forwardEach(
      call,
      resources,
      (resource) => denial(call, 'alterConfigs', resource),
      async (execute, accepted) =>
        inOrderOf(accepted, await execute.legacyAlterConfigs({ resources: accepted, validateOnly })),
    )
    if (!validateOnly) warnOfAccepted(resources, results, logger)
    return responseOf(resources, results)
  },
)

export const incrementalAlterConfigs = serve(
  IncrementalAlterConfigs,
  async (request, call, { controller, logger }) => {
    const { resources, validateOnly } = request
    const results = await controller.forwardEach(
      call,
      resources,
      (resource) => denial(call, 'alterConfigs', resource),
      async (execute, accepted) =>
        inOrderOf(accepted, await execute.incrementalAlterConfigs({ resources: accepted, validateOnly })),
    )
    if (!validateOnly) warnOfAccepted(resources, results, logger)
    return responseOf(resources, results)
  },
)

function warnOfAccepted(
  resources: readonly (Resource & { readonly configs: Parameters<typeof warnOfIgnoredConfigs>[1] })[],
  results: readonly unknown[],
  logger: Services['logger'],
): void {
  for (const [index, resource] of resources.entries())
    if (!isFailure(results[index])) warnOfIgnoredConfigs(resource, resource.configs, logger)
}

/** The controller returns one result for a resource that is named twice. */
function inOrderOf(resources: readonly Resource[], results: readonly Resource[]): Resource[] {
  const byKey = new Map(results.map((result) => [keyOf(result), result]))
  return resources.map((resource) => byKey.get(keyOf(resource))!)
}

function responseOf(resources: readonly Resource[], results: readonly unknown[]) {
  return {
    responses: resources.map(({ resourceType, resourceName }, index) => ({
      resourceType,
      resourceName,
      ...statusOf(results[index]),
    })),
  }
}

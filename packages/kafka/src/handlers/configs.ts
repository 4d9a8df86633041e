import { afterOthers } from '@quorate/base'
import {
  ConfigResource,
  ConfigSource,
  type Controller,
  describeConfigs as describe,
  type DescribedConfig,
} from '@quorate/controller'
import type { KafkaResponse } from '@quorate/kafka-protocol/codec'
import { AlterConfigs, DescribeConfigs, IncrementalAlterConfigs } from '@quorate/kafka-protocol/messages'
import type { Image } from '@quorate/store'
import { staticConfigs, staticSource } from '../cluster/static-configs.ts'
import { type Failure, failure, isFailure, statusOf } from '../failure.ts'
import { type Call, serve, type Services } from './handler.ts'

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

/** Config types, indexed by their number in the protocol. */
const configTypes = [
  undefined,
  'BOOLEAN',
  'STRING',
  'INT',
  'SHORT',
  'LONG',
  'DOUBLE',
  'LIST',
  'CLASS',
  'PASSWORD',
]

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
  { broker, settings, logDir }: Services,
): readonly DescribedConfig[] | Failure {
  const { resourceType, resourceName } = resource
  const stored = describe(image, resource, keys)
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
  const image = await services.controller.currentImage()
  const entry = ({ name, value, source, isSensitive, synonyms, type }: DescribedConfig) => ({
    name,
    value,
    readOnly: source === staticSource,
    configSource: source,
    isSensitive,
    synonyms: request.includeSynonyms ? synonyms : [],
    configType: configTypes.indexOf(type),
    documentation: null,
  })
  const results: NonNullable<KafkaResponse<typeof DescribeConfigs>['results']>[number][] = []
  for (const { configurationKeys: keys, ...resource } of request.resources) {
    const configs =
      (results.length < maxDescribedResources ? undefined : tooManyResources) ??
      denial(call, 'describeConfigs', resource) ??
      configsOf(image, resource, keys ?? [], services)
    results.push({ ...resource, ...statusOf(configs), configs: isFailure(configs) ? [] : configs.map(entry) })
    if (results.length % resourcesPerTurn === 0) await afterOthers()
  }
  return { results }
})

export const alterConfigs = serve(AlterConfigs, async ({ resources, validateOnly }, call, { controller }) => {
  const results = await controller.forwardEach(
    call,
    resources,
    (resource) => denial(call, 'alterConfigs', resource),
    async (execute, accepted) =>
      inOrderOf(accepted, await execute.legacyAlterConfigs({ resources: accepted, validateOnly })),
  )
  return responseOf(resources, results)
})

export const incrementalAlterConfigs = serve(
  IncrementalAlterConfigs,
  async (request, call, { controller }) => {
    const { resources, validateOnly } = request
    const results = await controller.forwardEach(
      call,
      resources,
      (resource) => denial(call, 'alterConfigs', resource),
      async (execute, accepted) =>
        inOrderOf(accepted, await execute.incrementalAlterConfigs({ resources: accepted, validateOnly })),
    )
    return responseOf(resources, results)
  },
)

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

import { ConfigResource, type DescribedConfig } from '@quorate/controller'
import { ConfigSource, explainConfig } from '@quorate/controller/internal'
import type { KafkaResponse } from '@quorate/kafka-protocol/codec'
import type { DescribeConfigs } from '@quorate/kafka-protocol/messages'
import { staticSource } from './static-configs.ts'

type Entry = NonNullable<
  NonNullable<KafkaResponse<typeof DescribeConfigs>['results']>[number]['configs']
>[number]
type Resource = Parameters<typeof explainConfig>[0]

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

/** Kafka lists a topic config's default as a synonym only if its broker config has a default of its own. These have none. */
const withoutDefault =
  /^(?:log\.(?:retention|roll|roll\.jitter|flush\.interval)\.ms|remote\..*|.*\.throttled\.replicas)$/

/** Converts configs to the entries of one DescribeConfigs response. */
export class ConfigEntries {
  readonly #request: { readonly includeSynonyms: boolean; readonly includeDocumentation: boolean }
  /** Inherited configs are the same for all resources of a type. Sharing them keeps a response about 10,000 topics small on the heap. */
  readonly #inherited = new Map<string, Entry>()

  constructor(request: { readonly includeSynonyms: boolean; readonly includeDocumentation: boolean }) {
    this.#request = request
  }

  of(resource: Resource, config: DescribedConfig): Entry {
    const isInherited = config.source === ConfigSource.default || config.source === ConfigSource.cluster
    if (!isInherited || resource.resourceType === ConfigResource.broker) return this.#entry(resource, config)
    const key = `${resource.resourceType} ${config.name}`
    return this.#inherited.getOrInsertComputed(key, () => this.#entry(resource, config))
  }

  #entry(resource: Resource, { name, value, source, isSensitive, synonyms, type }: DescribedConfig): Entry {
    const { includeSynonyms, includeDocumentation } = this.#request
    const isListed = (synonym: DescribedConfig['synonyms'][number]): boolean =>
      resource.resourceType !== ConfigResource.topic ||
      synonym.source !== ConfigSource.default ||
      !withoutDefault.test(synonym.name)
    const documentation = (): string => {
      if (source === staticSource) return "Set by the node's config file."
      // What a broker inherits from the cluster has the cluster's effect.
      const isOwn = resource.resourceType !== ConfigResource.broker || source === ConfigSource.broker
      return explainConfig(isOwn ? resource : { ...resource, resourceName: '' }, name).documentation
    }
    return {
      name,
      value,
      readOnly: source === staticSource,
      configSource: source,
      isSensitive,
      synonyms: includeSynonyms ? synonyms.filter(isListed) : [],
      configType: configTypes.indexOf(type),
      documentation: includeDocumentation ? documentation() : null,
    }
  }
}

import type { Resource } from '../../../src/operations/configs/check-configs.ts'
import { ConfigResource } from '../../../src/state/configs.ts'
import { describeConfigs as describe } from '../../../src/operations/configs/describe-configs.ts'
import { topicConfigs } from '../../../src/operations/configs/topic-configs.ts'
import type { Operation } from '../operation.ts'
import { randomResource } from './config-requests.ts'

const types = ['', 'BOOLEAN', 'STRING', 'INT', 'SHORT', 'LONG', 'DOUBLE', 'LIST', 'CLASS', 'PASSWORD']
/** What is set for all brokers does not reach the part of Kafka that describes configs here. */
const followed = new Set([
  'min.insync.replicas',
  'retention.ms',
  'cleanup.policy',
  'unclean.leader.election.enable',
])
const own = Array.from(topicConfigs.keys()).filter((name) => !followed.has(name))

export const describeConfigs: Operation = {
  unordered: ['configs'],
  request(world) {
    const { resourceType, resourceName } = randomResource(world)
    // Kafka has another code for a topic without a name than where configs change.
    if (resourceType === ConfigResource.broker || resourceName === '') return undefined
    const configurationKeys = resourceType === ConfigResource.topic ? own : world.random.pick([null, []])
    return { resources: [{ resourceType, resourceName, configurationKeys }] }
  },
  ours(
    controller,
    { resources }: { resources: readonly (Resource & { configurationKeys: string[] | null })[] },
  ) {
    const image = controller.engine.imageOf(controller.state)
    const results = resources.map(({ configurationKeys, ...resource }) => {
      const described = describe(image, resource, configurationKeys ?? undefined)
      if ('error' in described) return { ...resource, errorCode: described.error, configs: [] }
      const configs = described.map(({ name, value, source, type, isSensitive }) => ({
        name,
        value,
        readOnly: false,
        configSource: source,
        isSensitive,
        synonyms: [],
        configType: types.indexOf(type!),
        documentation: null,
      }))
      return { ...resource, errorCode: 'NONE', configs }
    })
    return { results }
  },
}

import {
  ConfigResource,
  type ControllerImage,
  type ControllerRecord,
  describeConfigs,
  foldRecords,
} from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import type { KafkaRequest } from '@quorate/kafka-protocol/codec'
import { zeroUuid } from '@quorate/kafka-protocol/internal'
import { CreatePartitions, CreateTopics, DeleteTopics } from '@quorate/kafka-protocol/messages'
import { warnOfIgnoredConfigs } from '../cluster/config-warnings.ts'
import { isInternal } from '../cluster/internal-topics.ts'
import { codeOf, type Failure, failure, isFailure, statusOf, throttleTimeOf } from '../failure.ts'
import { type Call, serve, type Services } from './handler.ts'

export const createTopics = serve(CreateTopics, async ({ topics, validateOnly }, call, services) => {
  const mayCreateAll = call.access.allows('create', 'cluster')
  const results = await services.controller.forwardEach(
    call,
    topics,
    ({ name }) => (mayCreateAll ? undefined : call.access.denial('create', 'topic', name)),
    async (execute, accepted) => (await execute.createTopics({ topics: accepted, validateOnly })).topics,
  )
  const local = services.store.image
  // A command also resolves if the image lags past its deadline.
  const missing = topics.filter((_, index) => {
    const result = results[index]!
    return !isFailure(result) && (validateOnly || local.topics.get(result.topicId) === undefined)
  })
  const image = missing.length === 0 ? local : withTopics(local, missing)
  return {
    throttleTimeMs: throttleTimeOf(results),
    topics: Array.from(results, (result, index) => {
      const { name, configs } = topics[index]!
      if (isFailure(result)) return { name, ...statusOf(result) }
      if (!validateOnly)
        warnOfIgnoredConfigs(
          { resourceType: ConfigResource.topic, resourceName: name },
          configs,
          services.logger,
        )
      const denied = call.access.allows('describeConfigs', 'topic', name)
        ? undefined
        : failure('TOPIC_AUTHORIZATION_FAILED', 'the configs may not be described')
      const created = { name, errorMessage: null, topicId: validateOnly ? zeroUuid : result.topicId }
      if (denied !== undefined) return { ...created, topicConfigErrorCode: codeOf(denied) }
      return {
        ...result,
        ...created,
        configs: configsOf(name, image),
      }
    }),
  }
})

/** The image as it would be after the creation of topics, without their partitions. */
function withTopics(
  image: ControllerImage,
  topics: KafkaRequest<typeof CreateTopics>['topics'],
): ControllerImage {
  const records = topics.flatMap(({ name: resourceName, configs }, index): ControllerRecord[] => {
    // The controller has accepted the name, so this topic is another one, with other configs.
    const other = topicNamed(image, resourceName)
    const resource = { type: 'ConfigRecord', resourceType: ConfigResource.topic, resourceName } as const
    const topic: ControllerRecord[] = [
      { type: 'TopicRecord', topicId: `validated-${index}`, name: resourceName },
    ]
    if (other !== undefined) topic.unshift({ type: 'RemoveTopic', topicId: other.topicId })
    return topic.concat(
      configs.flatMap(({ name, value }) => (value === null ? [] : [{ ...resource, name, value }])),
    )
  })
  return foldRecords(image, records).image
}

function configsOf(resourceName: string, image: ControllerImage) {
  const configs = describeConfigs(image, { resourceType: ConfigResource.topic, resourceName })
  if (isFailure(configs)) return []
  return configs.map(({ name, value, source, isSensitive }) => ({
    name,
    value,
    configSource: source,
    isSensitive,
  }))
}

export const createPartitions = serve(CreatePartitions, async ({ topics, validateOnly }, call, services) => {
  const results = await services.controller.forwardEach(
    call,
    topics,
    ({ name }) => call.access.denial('alter', 'topic', name) ?? fixedSize(name),
    async (execute, accepted) => (await execute.createPartitions({ topics: accepted, validateOnly })).topics,
  )
  return {
    throttleTimeMs: throttleTimeOf(results),
    results: Array.from(results, (result, index) => ({ name: topics[index]!.name, ...statusOf(result) })),
  }
})

function fixedSize(name: string): Failure | undefined {
  if (!isInternal(name)) return undefined
  return failure('INVALID_REQUEST', `${name} cannot grow: the coordinators would lose their state`)
}

interface Deletion {
  readonly name: string | null
  readonly topicId: string | null
}

export const deleteTopics = serve(DeleteTopics, async (request, call, services) => {
  const deletions: Deletion[] = [
    ...request.topicNames.map((name) => ({ name, topicId: null })),
    ...request.topics.map(({ name, topicId }) => ({ name, topicId: topicId === zeroUuid ? null : topicId })),
  ]
  const results = await services.controller.forwardEach(
    call,
    deletions,
    (deletion) => deletionDenial(deletion, call, services),
    async (execute, topics) => (await execute.deleteTopics({ topics })).topics,
  )
  return {
    throttleTimeMs: throttleTimeOf(results),
    responses: Array.from(results, (result, index) => {
      const { name, topicId } = isFailure(result) ? deletions[index]! : result
      return { name, topicId: topicId ?? zeroUuid, ...statusOf(result) }
    }),
  }
})

function deletionDenial(
  { name, topicId }: Deletion,
  { access }: Call,
  { store }: Services,
): Failure | undefined {
  if (access.allows('delete', 'cluster')) return undefined
  const known = name ?? store.image.topics.get(topicId ?? '')?.name
  if (known === undefined) return failure('UNKNOWN_TOPIC_ID', `topic ${topicId} does not exist`)
  return access.denial('delete', 'topic', known)
}

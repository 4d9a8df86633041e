import { isDeepStrictEqual } from 'node:util'
import { ConfigResource, type ControllerImage } from '@quorate/controller'
import type { LocalChanges } from '../../delta-applier/publisher.ts'
import { topicConfig } from '../partition/topic-config.ts'

/** The names of the topics whose `TopicConfig` may have changed, or `all` after a change of a default. */
export type ConfigScope = ReadonlySet<string> | 'all'

/** No topic has this name, so its configs are the defaults. */
const noTopic = ''

/** Finds the topics that changed configs concern. Most configs of brokers, such as a throttle's rate, concern none. */
export function configScope(before: ControllerImage, { image, configs }: LocalChanges): ConfigScope {
  const ofTopics = configs.filter(({ resourceType }) => resourceType === ConfigResource.topic)
  const changesDefault =
    ofTopics.length < configs.length &&
    !isDeepStrictEqual(topicConfig(before, noTopic), topicConfig(image, noTopic))
  return changesDefault ? 'all' : new Set(ofTopics.map(({ resourceName }) => resourceName))
}

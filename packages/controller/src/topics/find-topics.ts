import type { Image } from '@quorate/store'
import type { cluster } from '../cluster/cluster.ts'
import type { Failure } from '../failure.ts'
import { topicNamed } from './find-topic.ts'
import type { Topic } from './topics.ts'

type Topics = Pick<Image<typeof cluster>, 'topics'>

const zeroId = 'AAAAAAAAAAAAAAAAAAAAAA'

/** Topics by their names; UNKNOWN_TOPIC_OR_PARTITION for those that there are not. */
export function findTopicIds(
  image: Topics,
  names: readonly string[],
): readonly (Topic | (Pick<Topic, 'name'> & Failure))[] {
  return names.map((name) => {
    const message = `there is no topic ${name}`
    return topicNamed(image, name) ?? { name, error: 'UNKNOWN_TOPIC_OR_PARTITION', message }
  })
}

/** Topics by their ids; UNKNOWN_TOPIC_ID for those that there are not, INVALID_REQUEST for the id of zeros. */
export function findTopicNames(
  { topics }: Topics,
  topicIds: readonly string[],
): readonly (Topic | (Pick<Topic, 'topicId'> & Failure))[] {
  return topicIds.map((topicId) => {
    if (topicId === zeroId)
      return { topicId, error: 'INVALID_REQUEST', message: 'this id stands for no topic' }
    const message = `there is no topic ${topicId}`
    return topics.get(topicId) ?? { topicId, error: 'UNKNOWN_TOPIC_ID', message }
  })
}

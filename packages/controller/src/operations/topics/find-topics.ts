import type { Image } from '@quorate/store'
import type { cluster } from '../../state/cluster.ts'
import type { Failure } from '../../failure.ts'
import { topicNamed } from './find-topic.ts'
import type { Topic } from '../../state/topics.ts'

type Topics = Pick<Image<typeof cluster>, 'topics'>

const zeroId = 'AAAAAAAAAAAAAAAAAAAAAA'

/** Looks up topics by name. An unknown name yields UNKNOWN_TOPIC_OR_PARTITION. */
export function findTopicIds(
  image: Topics,
  names: readonly string[],
): readonly (Topic | (Pick<Topic, 'name'> & Failure))[] {
  return names.map((name) => {
    const message = `topic ${name} does not exist`
    return topicNamed(image, name) ?? { name, error: 'UNKNOWN_TOPIC_OR_PARTITION', message }
  })
}

/** Looks up topics by id. An unknown id yields UNKNOWN_TOPIC_ID, and the zero id INVALID_REQUEST. */
export function findTopicNames(
  { topics }: Topics,
  topicIds: readonly string[],
): readonly (Topic | (Pick<Topic, 'topicId'> & Failure))[] {
  return topicIds.map((topicId) => {
    if (topicId === zeroId)
      return { topicId, error: 'INVALID_REQUEST', message: 'the zero id is not a valid topic id' }
    const message = `topic id ${topicId} does not exist`
    return topics.get(topicId) ?? { topicId, error: 'UNKNOWN_TOPIC_ID', message }
  })
}

import { Again, command, type Row } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { forgetUnwritten } from '../../state/unwritten.ts'
import { type Failure, repeated } from '../../failure.ts'
import { throttle, throttling } from '../quotas/throttle.ts'
import type { Settings } from '../settings.ts'
import { topicNamed } from './find-topic.ts'
import { inTurns } from './in-turns.ts'
import type { Topic } from '../../state/topics.ts'

/** A topic by its name or its id. */
const named = {
  name: z.string().max(1_000).nullable().default(null),
  topicId: z.string().nullable().default(null),
}
type Named = Row<typeof named>

const uses = { ...cluster, ...throttling }

const isOneOf = ({ name, topicId }: Named): boolean => (name === null) !== (topicId === null)

/**
 * Deletes topics with their partitions and configs, each atomically and independently of the others.
 *
 * @returns each topic's name and id, or INVALID_REQUEST (named twice, by both name and id, or by neither), UNKNOWN_TOPIC_ID,
 *   UNKNOWN_TOPIC_OR_PARTITION, TOPIC_DELETION_DISABLED, THROTTLING_QUOTA_EXCEEDED
 */
export const deleteTopics = ({ deleteTopicEnable, partitionsInTurn }: Settings) =>
  command(uses, { topics: z.array(z.object(named)).max(1_000) }, (tx, { topics }, at) => {
    const single = topics.filter(isOneOf)
    const twice = repeated(single.map(({ name, topicId }) => name ?? topicId))
    const names = new Set(single.map(({ name }) => (twice.has(name) ? null : name)))
    const topicIds = new Set(single.map(({ topicId }) => topicId))
    const deleted = inTurns(tx, at, partitionsInTurn, topics, (asked) => {
      if (!deleteTopicEnable)
        return refused(
          asked,
          'TOPIC_DELETION_DISABLED',
          'topic deletion is disabled: deleteTopicEnable is false',
        )
      if (twice.has(asked.name ?? asked.topicId))
        return refused(asked, 'INVALID_REQUEST', 'the topic is named twice')
      const found = find(tx, asked)
      if ('error' in found) return found
      const { name, topicId } = found
      if (names.has(name) && topicIds.has(topicId))
        return refused(found, 'INVALID_REQUEST', `topic ${name} is given by its name and by its id`)
      const throttled = throttle(tx, at, tx.partitions.rows.count(topicId))
      if (throttled !== undefined) return { name, topicId, ...throttled }
      forgetUnwritten(tx, topicId)
      tx.RemoveTopic({ topicId })
      return { name, topicId }
    })
    return deleted instanceof Again ? deleted : { topics: deleted }
  })

function refused(asked: Named, error: string, message: string): Named & Failure {
  return { ...asked, error, message }
}

function find(tx: Cluster, asked: Named): Topic | (Named & Failure) {
  const { name, topicId } = asked
  if (name === null && topicId !== null)
    return tx.topics.get(topicId) ?? refused(asked, 'UNKNOWN_TOPIC_ID', `topic id ${topicId} does not exist`)
  if (name !== null && topicId === null)
    return (
      topicNamed(tx, name) ?? refused(asked, 'UNKNOWN_TOPIC_OR_PARTITION', `topic ${name} does not exist`)
    )
  return refused(asked, 'INVALID_REQUEST', 'give either the name of a topic or its id')
}

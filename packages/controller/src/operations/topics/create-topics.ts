import { Again, command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { failure, repeated } from '../../failure.ts'
import { type Throttling, throttling } from '../quotas/throttle.ts'
import type { Settings } from '../settings.ts'
import { createTopic, type Creating, newTopic, partitionsOf, type Topic } from './create-topic.ts'
import { inTurns } from './in-turns.ts'
import { mostPartitions } from './new-partitions.ts'

/** Kafka's name for its own log of metadata. */
const metadataTopic = '__cluster_metadata'

/**
 * Creates topics, each atomically and independently of the others. `validateOnly` writes nothing and returns the same result,
 * with ids that are never used.
 *
 * @returns each topic's `topicId` and size, or INVALID_REQUEST (named twice, or both assignments and counts),
 *   TOPIC_ALREADY_EXISTS, INVALID_TOPIC_EXCEPTION, INVALID_CONFIG, INVALID_PARTITIONS, INVALID_REPLICATION_FACTOR,
 *   INVALID_REPLICA_ASSIGNMENT, POLICY_VIOLATION (more than 10,000 partitions in one request, or a policy refuses),
 *   THROTTLING_QUOTA_EXCEEDED
 */
export const createTopics = (settings: Settings) => {
  const uses = { ...cluster, ...throttling }
  const topics = z.array(z.object(newTopic)).max(1_000)
  /** How each of `topics` is created. */
  const creating = (tx: Cluster & Throttling, topics: readonly Topic[], how: Omit<Creating, 'settings'>) => {
    const twice = repeated(topics.map(({ name }) => name))
    const partitions = topics.reduce((sum, topic) => sum + Math.max(0, partitionsOf(tx, topic)), 0)
    return (topic: Topic) => {
      const { name } = topic
      if (partitions > mostPartitions) return { name, ...failure('POLICY_VIOLATION', tooMany(partitions)) }
      if (twice.has(name) || name === metadataTopic)
        return {
          name,
          ...failure('INVALID_REQUEST', `topic ${name} is named twice, or its name is reserved`),
        }
      return { name, ...createTopic(tx, topic, { settings, ...how }) }
    }
  }
  /** A refusal rolls back the writes. */
  const rehearse = command(uses, { topics }, (tx, { topics }, at) =>
    refuse('VALIDATED', { topics: topics.map(creating(tx, topics, { at, validateOnly: true })) }),
  )
  return command(uses, { topics, validateOnly: z.boolean().default(false) }, (tx, request, at) => {
    const { validateOnly, topics } = request
    if (validateOnly) return rehearse(tx, { topics }).details
    const create = creating(tx, topics, { at, validateOnly })
    const created = inTurns(tx, at, settings.partitionsInTurn, topics, create)
    return created instanceof Again ? created : { topics: created }
  })
}

/** The refusal of a request for too many partitions. */
export const tooMany = (partitions: number): string =>
  `the request is for ${partitions} partitions; the limit for one request is ${mostPartitions}`

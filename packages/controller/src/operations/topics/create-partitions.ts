import { Again, command, type CommandAt, type Row } from '@quorate/store/core'
import { z } from 'zod'
import { addedReplicas } from '../../state/added-replicas.ts'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { type Failure, failure, repeated } from '../../failure.ts'
import { throttle, type Throttling, throttling } from '../quotas/throttle.ts'
import type { Settings } from '../settings.ts'
import { tooMany } from './create-topics.ts'
import { topicNamed } from './find-topic.ts'
import { refusalOfGrowth } from './fixed-size.ts'
import { inTurns } from './in-turns.ts'
import {
  addPartitions,
  type Assignments,
  faultOfReplicas,
  mostPartitions,
  newPartitions,
  placed,
} from './new-partitions.ts'

const growth = {
  name: z.string().max(1_000),
  /** The new total number of partitions. */
  count: z.int(),
  /** The replicas of each new partition; null places them automatically. */
  assignments: z
    .array(z.object({ brokerIds: z.array(z.int()).max(100) }))
    .max(mostPartitions)
    .nullable()
    .default(null),
}
type Growth = Row<typeof growth>

/** The result for one topic. */
interface Grown {
  /** The number of added partitions. */
  readonly added: number
  readonly answer: { readonly name: string } & Partial<Failure>
}

/**
 * Adds partitions to topics. Each topic is extended atomically and independently of the others. `validateOnly` writes nothing.
 *
 * No data moves. So `__consumer_offsets` and `__transaction_state` never grow, and a topic of shards, which has a replica on a
 * broker with `isCaughtUp`, grows only with `assignments`. Pass them only if no key is routed by the number of shards.
 *
 * @returns each topic's name, with any error: INVALID_REQUEST (named twice, or an internal topic), UNKNOWN_TOPIC_OR_PARTITION,
 *   INVALID_PARTITIONS (also for a topic of shards), INVALID_REPLICATION_FACTOR, INVALID_REPLICA_ASSIGNMENT, POLICY_VIOLATION
 *   (more than 10,000 in one request), THROTTLING_QUOTA_EXCEEDED
 */
export const createPartitions = (settings: Settings) =>
  command(
    { ...cluster, ...throttling },
    { topics: z.array(z.object(growth)).max(1_000), validateOnly: z.boolean().default(false) },
    (tx, { topics, validateOnly }, at) => {
      const twice = repeated(topics.map(({ name }) => name))
      const grow = (topic: Growth, before: readonly Grown[]): Grown => {
        const { name } = topic
        if (twice.has(name))
          return { added: 0, answer: { name, ...failure('INVALID_REQUEST', `topic ${name} is named twice`) } }
        const most = before.reduce((left, { added }) => left - added, mostPartitions)
        const added = growthOf(tx, topic, { most, at, settings })
        if ('error' in added) return { added: 0, answer: { name, ...added } }
        if (!validateOnly) addPartitions(tx, topicNamed(tx, name)!.topicId, added)
        return { added: added.length, answer: { name } }
      }
      const grown = inTurns(tx, at, validateOnly ? Infinity : settings.partitionsInTurn, topics, grow)
      return grown instanceof Again ? grown : { topics: grown.map(({ answer }) => answer) }
    },
  )

/** The partitions that a topic is to get. */
function growthOf(
  tx: Cluster & Throttling,
  { name, count, assignments }: Growth,
  { most, at, settings }: { readonly most: number; readonly at: CommandAt; readonly settings: Settings },
): ReturnType<typeof newPartitions> {
  const topic = topicNamed(tx, name)
  if (topic === undefined) return failure('UNKNOWN_TOPIC_OR_PARTITION', `topic ${name} does not exist`)
  const { topicId } = topic
  const firstPartition = tx.partitions.rows.count(topicId)
  const partitions = count - firstPartition
  if (partitions <= 0)
    return failure('INVALID_PARTITIONS', `topic ${name} already has ${firstPartition} partitions`)
  const refusal = refusalOfGrowth(tx, topic, assignments !== null)
  if (refusal !== undefined) return refusal
  if (partitions > most) return failure('POLICY_VIOLATION', tooMany(partitions + mostPartitions - most))
  if (assignments !== null && assignments.length !== partitions) {
    const message = `${partitions} partitions are added, but ${assignments.length} assignments are given`
    return failure('INVALID_REPLICA_ASSIGNMENT', message)
  }
  const throttled = throttle(tx, at, partitions)
  if (throttled !== undefined) return throttled
  const first = tx.partitions.get([topicId, 0])!
  const replicationFactor = first.replicas.length - addedReplicas(first).length
  if (assignments !== null) return manual(tx, assignments, replicationFactor)
  const placement = { topic: name, firstPartition, partitions, replicationFactor, random: () => at.random() }
  const chosen = placed(tx, placement, settings)
  return 'error' in chosen ? chosen : newPartitions(tx, chosen, 'INVALID_REPLICATION_FACTOR')
}

function manual(
  tx: Cluster,
  assignments: NonNullable<Growth['assignments']>,
  replicationFactor: number,
): ReturnType<typeof newPartitions> {
  const chosen: Assignments = assignments.map(({ brokerIds }) => brokerIds)
  for (const replicas of chosen) {
    const message = faultOfReplicas(tx, replicas, replicationFactor)
    if (message !== undefined) return failure('INVALID_REPLICA_ASSIGNMENT', message)
  }
  return newPartitions(tx, chosen, 'INVALID_REPLICA_ASSIGNMENT')
}

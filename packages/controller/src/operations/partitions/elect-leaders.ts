import { Again, command, type CommandAt } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { type Failure, failure } from '../../failure.ts'
import type { Settings } from '../settings.ts'
import { topicNamed } from '../topics/find-topic.ts'
import { earlierTurns, endTurn, forgetTurns } from '../topics/in-turns.ts'
import { eachPartition, topicList } from './each-partition.ts'
import { changePartition } from './change-partition.ts'
import { beforeAll, type PartitionSlice } from '../../state/packed/partition-rows.ts'
import { OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'
import { type RulesByTopic, rulesByTopic, type TopicRules } from './rules.ts'
import { hasOnlyUnfinishedCopies } from './unfinished-copies.ts'

/** `preferred` elects the first replica. `unclean` elects any live replica of a leaderless partition. */
const election = z.enum(['preferred', 'unclean'])
type Election = z.output<typeof election>

/** The result for a partition; without `error`, it has the requested leader. */
type Elected = { readonly partitionId: number } & Partial<Failure>

/** The number of partitions that an election for all partitions lists. */
const mostTold = 2_000

/**
 * Elects leaders of the given partitions, or of all that need one if `topicPartitions` is null.
 *
 * @returns each partition's number, with any error: UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED,
 *   PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE. For all partitions, it lists the first 2,000 that needed an
 *   election, and counts the rest in `untold`.
 */
export const electLeaders = ({ partitionsInTurn }: Settings) =>
  command(
    cluster,
    {
      election,
      topicPartitions: topicList(
        z.object({ topic: z.string().max(249), partitions: z.array(z.int()) }),
      ).nullable(),
    },
    (tx, { election, topicPartitions }, at) => {
      if (topicPartitions === null) return electAll(tx, election, at, partitionsInTurn)
      const rulesOf = rulesByTopic(tx)
      const elected = eachPartition(
        tx,
        at,
        partitionsInTurn,
        topicPartitions,
        ({ topic }, partitionId: number) => electNamed(tx, rulesOf, { topic, partitionId }, election),
      )
      if (elected instanceof Again) return elected
      return { topics: elected.map(({ topic: { topic }, partitions }) => ({ topic, partitions })), untold: 0 }
    },
  )

function electNamed(
  tx: Cluster,
  rulesOf: RulesByTopic,
  { topic, partitionId }: { readonly topic: string; readonly partitionId: number },
  election: Election,
): Elected {
  const topicId = topicNamed(tx, topic)?.topicId
  const partition = topicId === undefined ? undefined : tx.partitions.get([topicId, partitionId])
  return partition === undefined
    ? { partitionId, ...failure('UNKNOWN_TOPIC_OR_PARTITION', 'there is no such partition') }
    : { partitionId, ...elect(tx, partition, election, rulesOf(partition.topicId)) }
}

/** The result of one step of an election for all partitions. */
interface Turn {
  readonly next: PartitionSlice['next']
  readonly told: readonly { readonly topic: string; readonly partition: Elected }[]
  /** Including those of earlier steps. */
  readonly needed: number
}

function electAll(tx: Cluster, election: Election, at: CommandAt, most: number) {
  const earlier = earlierTurns(tx, at) as readonly Turn[]
  const { next: after = beforeAll, needed = 0 } = earlier.at(-1) ?? {}
  const kind = election === 'preferred' ? 'isMisled' : 'leaderless'
  const { partitions, next } = tx.partitions.rows.those(kind, after, most)
  const rulesOf = rulesByTopic(tx)
  const told: Turn['told'][number][] = []
  for (const partition of partitions) {
    const { topicId, partitionId } = partition
    const fault = elect(tx, partition, election, rulesOf(topicId))
    if (needed + told.length < mostTold)
      told.push({ topic: tx.topics.get(topicId)!.name, partition: { partitionId, ...fault } })
  }
  const turn: Turn = { next, told, needed: needed + partitions.length }
  if (next !== undefined) return endTurn(tx, at, earlier.length, turn)
  forgetTurns(tx, at, earlier.length)
  const all = [...earlier, turn].flatMap((one) => one.told)
  const topics = Array.from(
    Map.groupBy(all, ({ topic }) => topic),
    ([topic, ofTopic]) => ({
      topic,
      partitions: ofTopic.map(({ partition }) => partition),
    }),
  )
  return { topics, untold: turn.needed - all.length }
}

/** @returns why the election failed */
function elect(
  tx: Cluster,
  partition: Partition,
  election: Election,
  rules: TopicRules,
): Failure | undefined {
  const { leader, replicas } = partition
  const [preferred] = replicas
  if (election === 'preferred' ? leader === preferred : leader !== -1)
    return failure('ELECTION_NOT_NEEDED', `broker ${leader} is already the leader`)
  if (election === 'unclean' && acceptHeldCopies(tx, partition, rules)) return undefined
  if (changePartition(tx, partition, { election }, rules)) return undefined
  return election === 'preferred'
    ? failure('PREFERRED_LEADER_NOT_AVAILABLE', `broker ${preferred} cannot lead now`)
    : failure('ELIGIBLE_LEADERS_NOT_AVAILABLE', `none of [${replicas.join(', ')}] can lead now`)
}

/**
 * Only `reportLogEnds` can elect a held replica, because the new leader epoch must exceed those in the logs. It compares unfinished
 * copies once they no longer count as being added.
 *
 * @returns whether the partition is held, and waited for this
 */
function acceptHeldCopies(tx: Cluster, partition: Partition, rules: TopicRules): boolean {
  const { topicId, partitionId, directories, addingReplicas, removingReplicas } = partition
  if (!directories.includes(OfflineDirectory.held) || !hasOnlyUnfinishedCopies(partition, rules)) return false
  if (!partition.replicas.some((id) => rules.canLead(id))) return false
  // In this order, no replica counts as abandoned: see `addedReplicas`.
  const replicas = [...partition.replicas.filter((id) => !removingReplicas.includes(id)), ...removingReplicas]
  tx.PartitionChange({
    topicId,
    partitionId,
    replicas,
    directories: replicas.map((id) => replicaDirectory(partition, id)!),
    addingReplicas: addingReplicas.filter((id) => !rules.isRegistered(id)),
  })
  return true
}

import { Again, command, type Row } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { type Failure, failure } from '../../failure.ts'
import type { Settings } from '../settings.ts'
import { topicNamed } from '../topics/find-topic.ts'
import { faultOfReplicas } from '../topics/new-partitions.ts'
import { eachPartition, topicList } from './each-partition.ts'
import { changePartition } from './change-partition.ts'
import { back, dropsAllLeaders, towards } from './reassignment.ts'
import { type RulesByTopic, rulesByTopic } from './rules.ts'

const reassignment = {
  partitionIndex: z.int(),
  /** The target replicas, preferred leader first; null cancels the reassignment. */
  replicas: z.array(z.int()).max(100).nullable(),
}
type Reassignment = Row<typeof reassignment>

/**
 * Starts or cancels partition reassignments.
 *
 * @returns each partition's number, with any error: UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT,
 *   INVALID_REPLICATION_FACTOR, NO_REASSIGNMENT_IN_PROGRESS
 */
export const alterPartitionReassignments = ({ partitionsInTurn }: Settings) =>
  command(
    cluster,
    {
      topics: topicList(z.object({ name: z.string().max(249), partitions: z.array(z.object(reassignment)) })),
      /** Whether a reassignment may change the number of replicas. */
      allowReplicationFactorChange: z.boolean().default(true),
    },
    (tx, { topics, allowReplicationFactorChange }, at) => {
      const how = { rulesOf: rulesByTopic(tx), allowReplicationFactorChange }
      const reassigned = eachPartition(
        tx,
        at,
        partitionsInTurn,
        topics,
        ({ name }, partition: Reassignment) => ({
          partitionIndex: partition.partitionIndex,
          ...reassign(tx, name, partition, how),
        }),
      )
      if (reassigned instanceof Again) return reassigned
      return { topics: reassigned.map(({ topic: { name }, partitions }) => ({ name, partitions })) }
    },
  )

interface Reassigning {
  readonly rulesOf: RulesByTopic
  readonly allowReplicationFactorChange: boolean
}

function reassign(
  tx: Cluster,
  topic: string,
  { partitionIndex, replicas }: Reassignment,
  { rulesOf, allowReplicationFactorChange }: Reassigning,
): Failure | undefined {
  const topicId = topicNamed(tx, topic)?.topicId
  const before = topicId === undefined ? undefined : tx.partitions.get([topicId, partitionIndex])
  if (topicId === undefined || before === undefined)
    return failure('UNKNOWN_TOPIC_OR_PARTITION', 'there is no such partition')
  const rules = rulesOf(topicId)
  if (replicas === null) {
    if (before.addingReplicas.length + before.removingReplicas.length === 0)
      return failure('NO_REASSIGNMENT_IN_PROGRESS', 'no reassignment is in progress')
    const { isUnclean, ...target } = back(before, rules)
    const mayLoseRecords = isUnclean || dropsAllLeaders(before, target.replicas!, rules)
    if (mayLoseRecords && rules.election !== 'unclean')
      return failure(
        'INVALID_REPLICA_ASSIGNMENT',
        `cannot cancel: none of the original replicas is in the ISR${isUnclean ? '' : ' and online'}`,
      )
    changePartition(tx, before, { ...target, election: rules.election }, rules)
    return undefined
  }
  const message = faultOfReplicas(tx, replicas, replicas.length)
  if (message !== undefined) return failure('INVALID_REPLICA_ASSIGNMENT', message)
  // During a reassignment, the replication factor is that of its target.
  const count = before.replicas.length - before.removingReplicas.length
  if (!allowReplicationFactorChange && replicas.length !== count)
    return failure(
      'INVALID_REPLICATION_FACTOR',
      `the replication factor is ${count}, and allowReplicationFactorChange is false`,
    )
  changePartition(tx, before, towards(replicas, before), rules)
  return undefined
}

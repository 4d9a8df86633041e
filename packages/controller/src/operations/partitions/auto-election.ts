import { again, command } from '@quorate/store/core'
import { type Cluster, cluster } from '../../state/cluster.ts'
import type { Settings } from '../settings.ts'
import { changePartition } from './change-partition.ts'
import { deleteObsolete } from '../../state/emptiness.ts'
import type { Election } from './partition-change.ts'
import { beforeAll, type PartitionSlice } from '../../state/packed/partition-rows.ts'
import { rulesByTopic, type TopicRules } from './rules.ts'
import { looking } from '../../state/looking.ts'
import { endAbandonedMoves } from './own-moves.ts'

/**
 * Moves partition leadership back to the preferred replicas. The active controller runs it periodically. It also removes the
 * throttles of a balancer that has been turned off.
 */
export const balanceLeaders = ({ balancer, balanceIntervalMs, partitionsInTurn }: Settings) =>
  command(
    { ...cluster, looking },
    {},
    (tx) => {
      if (!balancer && endAbandonedMoves(tx)) return again
      if (tx.partitions.rows.misled === 0) return undefined
      const slice = tx.partitions.rows.those('isMisled', tx.looking.misled, partitionsInTurn)
      elect(tx, slice, () => 'preferred')
      tx.looking.misled = slice.next ?? beforeAll
      return slice.next === undefined ? undefined : again
    },
    { every: balanceIntervalMs },
  )

/**
 * Elects any live replica for leaderless partitions of topics with `unclean.leader.election.enable`. The active controller runs
 * it periodically. It also deletes the obsolete rows of `emptyReplicas`.
 */
export const electUncleanLeaders = ({ uncleanElectionIntervalMs, partitionsInTurn }: Settings) =>
  command(
    { ...cluster, looking },
    {},
    (tx) => {
      if (tx.looking.leaderless === beforeAll) {
        tx.looking.empty = deleteObsolete(tx, tx.looking.empty, partitionsInTurn) ?? beforeAll
        if (tx.looking.empty !== beforeAll) return again
      }
      if (tx.partitions.rows.leaderships(-1) === 0) {
        tx.looking.leaderless = beforeAll
        return undefined
      }
      const slice = tx.partitions.rows.those('leaderless', tx.looking.leaderless, partitionsInTurn)
      elect(tx, slice, ({ election }) => (election === 'unclean' ? election : undefined))
      tx.looking.leaderless = slice.next ?? beforeAll
      return slice.next === undefined ? undefined : again
    },
    { every: uncleanElectionIntervalMs },
  )

function elect(
  tx: Cluster,
  { partitions }: PartitionSlice,
  electionFor: (rules: TopicRules) => Election | undefined,
): void {
  const rulesOf = rulesByTopic(tx)
  for (const partition of partitions) {
    const rules = rulesOf(partition.topicId)
    const election = electionFor(rules)
    if (election !== undefined) changePartition(tx, partition, { election }, rules)
  }
}

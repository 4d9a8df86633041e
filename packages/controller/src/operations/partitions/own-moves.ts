/** The reassignments of the balancer. Their rows tell them from an operator's, also on the next active controller. */
import { moveKey, type OwnMove, ownMoves } from '../../state/balancer-rows.ts'
import type { Cluster } from '../../state/cluster.ts'
import type { Partition } from '../../state/partition.ts'
import { hasTarget, isReassigning } from '../../state/reassigning.ts'
import { changePartition } from './change-partition.ts'
import { removeRates, throttle, unthrottle } from './own-throttles.ts'
import { towards } from './reassignment.ts'
import { rulesByTopic } from './rules.ts'

/** Starts a reassignment, or gives one of the balancer's another target. */
export function startMove(
  tx: Cluster,
  before: Partition,
  replicas: readonly number[],
  bytesPerSecond: number | undefined,
): void {
  const { topicId, partitionId } = before
  const earlier = ownMoves.get(tx, moveKey(before))
  if (earlier !== undefined) unthrottle(tx, earlier)
  const rules = rulesByTopic(tx)(topicId)
  changePartition(tx, before, towards(replicas, before), rules)
  const elects = earlier?.elects === true || replicas[0] !== before.replicas[0]
  const move = { topicId, partitionId, replicas, elects }
  const after = endMove(tx, move)
  if (after === undefined) return
  // Only Kafka's partitions obey the throttle.
  const isThrottled = bytesPerSecond !== undefined && rules.comparisonLevel(before.leader) > 0
  ownMoves.set(tx, moveKey(move), {
    ...move,
    throttled: isThrottled ? throttle(tx, after, bytesPerSecond) : undefined,
  })
}

/** Cleans up after a move if its reassignment has ended. @returns the partition if it has not */
export function endMove(tx: Cluster, move: OwnMove): Partition | undefined {
  const partition = tx.partitions.get([move.topicId, move.partitionId])
  if (partition !== undefined && isReassigning(partition)) return partition
  unthrottle(tx, move)
  ownMoves.delete(tx, moveKey(move))
  if (
    partition !== undefined &&
    partition.leader !== -1 &&
    move.elects &&
    hasTarget(partition, move.replicas)
  )
    changePartition(tx, partition, { election: 'preferred' }, rulesByTopic(tx)(move.topicId))
  return undefined
}

/** Cleans up after a balancer that has been turned off. @returns whether work remains */
export function endAbandonedMoves(tx: Cluster): boolean {
  const moves = ownMoves.values(tx)
  let ended = 0
  for (const move of moves) if (endMove(tx, move) === undefined && ++ended === endsInStep) return true
  if (ended === moves.length) removeRates(tx)
  return false
}

const endsInStep = 50

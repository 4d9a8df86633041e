import { moveKey, ownMoves, rooms } from '../../../state/balancer-rows.ts'
import { completeReplicas } from '../../../state/comparison.ts'
import { isBelowMinimum } from '../../../state/minimum-isr.ts'
import type { Partition } from '../../../state/partition.ts'
import { targetOf } from '../../../state/reassigning.ts'
import { startMove } from '../../partitions/own-moves.ts'
import { noteDropped, type Reported, reportsOf } from '../copy-reports.ts'
import { type BrokerRole, minimumOf } from '../planner/input.ts'

/** The broker that has paused its copy of a partition for lack of room. The image decides if the report is outdated. */
export function pausedOn(tx: Reported, partition: Partition): number | undefined {
  return partition.addingReplicas.find(
    (id) =>
      reportsOf(tx).get(id)?.copies.get(moveKey(partition))?.isPaused === true &&
      rooms.get(tx, id)?.isLow === true &&
      !completeReplicas(partition).includes(id) &&
      !isBelowMinimum(partition, minimumOf(tx, partition.topicId)),
  )
}

/**
 * Cancels a paused copy if the replica that it replaces is in sync and may stay.
 *
 * @returns whether it has
 */
export function cancelIfNeedless(tx: Reported, partition: Partition, roles: readonly BrokerRole[]): boolean {
  const paused = pausedOn(tx, partition)
  if (paused === undefined || partition.leader === -1) return false
  const mayStay = (id: number): boolean =>
    roles.some(({ brokerId, role, isLeaving }) => brokerId === id && role !== 'away' && !isLeaving)
  const kept = partition.removingReplicas.find((id) => partition.isr.includes(id) && mayStay(id))
  if (kept === undefined) return false
  // The next plan would start any other move again.
  if (ownMoves.get(tx, moveKey(partition))?.isRepair !== true) noteDropped(tx, paused)
  const target = targetOf(partition)
  startMove(tx, partition, target.with(target.indexOf(paused), kept))
  return true
}

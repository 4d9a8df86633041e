import assert from 'node:assert/strict'
import type { Image, RowChange } from '@quorate/store'
import type { Controller } from '../../src/definition.ts'
import type { Partition, PartitionKey } from '../../src/state/partition.ts'

/** What holds of every partition after every operation. */
export function assertInvariants({ brokers }: Image<Controller>, partition: Partition): void {
  const { replicas, isr, leader, addingReplicas, removingReplicas, eligibleLeaderReplicas } = partition
  const isPart = (part: readonly number[]): boolean =>
    new Set(part).size === part.length && part.every((id) => replicas.includes(id))
  assert(replicas.length > 0 && isPart(replicas), 'no broker has two replicas')
  for (const part of [isr, addingReplicas, removingReplicas, eligibleLeaderReplicas])
    assert(isPart(part), 'only replicas are in the ISR, adding, removing or eligible')
  assert(leader === -1 || isr.includes(leader), 'the leader is in the ISR')
  assert(leader === -1 || brokers.get(leader)?.fenced === false, 'the leader is there')
  assert(partition.leaderRecoveryState === 0 || isr.length <= 1, 'a recovering leader is alone in the ISR')
  assert(
    !eligibleLeaderReplicas.some((id) => isr.includes(id)),
    'no member of the ISR is also an eligible leader replica',
  )
  assert(partition.directories.length === replicas.length, 'every replica has its directory')
}

/** What holds of every change of a partition; `image` is the one after it. */
export function assertStep(
  image: Image<Controller>,
  { before, after }: RowChange<PartitionKey, Partition>,
): void {
  if (after === undefined) return
  // As in Kafka: a reassignment that is cancelled uncleanly falls back to the first old replica, there or not.
  const fellBack =
    before?.isr.every((id) => before.addingReplicas.includes(id)) === true &&
    isMoving(before) &&
    !isMoving(after)
  for (const id of after.isr.filter((one) => !before?.isr.includes(one)))
    assert(
      isActive(image, id) || (fellBack && id === after.replicas[0]),
      `a replica that joins the ISR is on an active broker: ${JSON.stringify([before, after])}`,
    )
  if (before === undefined) return
  assert(after.partitionEpoch > before.partitionEpoch, 'each change has its partition epoch')
  assert(
    after.leaderEpoch >= before.leaderEpoch + Number(after.leader !== before.leader),
    'each leader has its epoch',
  )
}

function isMoving({ addingReplicas, removingReplicas }: Partition): boolean {
  return addingReplicas.length + removingReplicas.length > 0
}

function isActive({ brokers }: Image<Controller>, id: number): boolean {
  const broker = brokers.get(id)
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}

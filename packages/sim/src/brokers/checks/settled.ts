import type { Controller, Partition } from '@quorate/controller'
import { doubtedReplicas } from '@quorate/controller/internal'
import type { Image } from '@quorate/store'
import type { BrokerProcess } from '../broker-process.ts'

/** What has not converged after the faults end; undefined once all brokers agree with the metadata. */
export function missingIn(image: Image<Controller>, all: readonly BrokerProcess[]): string | undefined {
  const running = all.filter(({ host }) => !host.node.isImpaired)
  // Some of their heartbeats may arrive.
  const isUncertain = (id: number): boolean =>
    all.some(
      ({ host: { node } }) =>
        node.id === id && node.isImpaired && !['paused', 'mute'].includes(node.lastingFault ?? ''),
    )
  const isAlive = (id: number): boolean => running.some(({ host }) => host.node.id === id)
  for (const { host, broker } of running)
    if (broker?.serving !== true) return `broker ${host.node.id} is ${broker?.state}`
  for (const { brokerId, fenced } of image.brokers)
    if (fenced === isAlive(brokerId) && !isUncertain(brokerId))
      return `broker ${brokerId} is ${fenced ? 'fenced' : 'unfenced'}`
  for (const partition of image.partitions) {
    const { topicId, partitionId, leader, isr, replicas, eligibleLeaderReplicas } = partition
    const name = `${topicId}-${partitionId}`
    const alive = replicas.filter(isAlive)
    if (leader === -1) {
      const next = eligibleLeaderReplicas.find(
        (id) => isAlive(id) && !doubtedReplicas(partition).includes(id),
      )
      if (next !== undefined) return `${name} has no leader, although ${next} is eligible`
    } else if (isUncertain(leader)) continue
    else if (!alive.every((id) => isr.includes(id))) return `the ISR of ${name} is only ${isr.join(', ')}`
    else if (!isr.every((id) => isAlive(id) || isUncertain(id)))
      return `the ISR of ${name} is still ${isr.join(', ')}`
    else if (partition.leaderRecoveryState !== 0) return `the leader of ${name} is recovering`
    else if (isMoveDue(partition)) return `${name} is still being reassigned`
    for (const { host, broker } of running) {
      const { id } = host.node
      const held = broker?.partitions.get(topicId, partitionId)
      const epoch = replicas.includes(id) ? partition.partitionEpoch : undefined
      if (held?.partitionEpoch !== epoch || (held?.role === 'leader') !== (leader === id))
        return `broker ${id} acts as the ${held?.role} of ${name}`
    }
  }
  const count = running.reduce((sum, { broker }) => sum + (broker?.partitions.size ?? 0), 0)
  const assigned = [...image.partitions].flatMap(({ replicas }) => replicas.filter(isAlive)).length
  return count === assigned ? undefined : `brokers hold ${count} replicas, but are assigned ${assigned}`
}

/** Whether a partition is being reassigned, and all its target replicas are in sync. */
function isMoveDue({ replicas, isr, addingReplicas, removingReplicas }: Partition): boolean {
  const isMoving = addingReplicas.length + removingReplicas.length > 0
  return isMoving && replicas.every((id) => isr.includes(id) || removingReplicas.includes(id))
}

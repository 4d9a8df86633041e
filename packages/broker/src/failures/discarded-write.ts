import { errorCode, type Offset } from '@quorate/base'
import { comparisonLevel } from '@quorate/controller/internal'
import type { ControllerChannel } from '../controller-channel.ts'
import { isReplica, type Partition } from '../delta-applier/local-partitions.ts'
import { parseLogName } from '../partition/log-name.ts'
import { inRequests } from './held-partitions.ts'

/** How a command fails that the active controller does not have. With ACLs, it knows no permission that would allow it. */
const ofEarlierController: ReadonlySet<string | undefined> = new Set([
  'STORE_COMMAND_UNKNOWN',
  'STORE_NOT_AUTHORIZED',
  'STORE_UPGRADE_PENDING',
])

/**
 * Tells the controller which replicas a discarded write may have touched, so that the broker's others count as intact. Call it before
 * the first registration.
 *
 * @param logs - see `PartitionStorage.doubt`
 * @returns false if a node of an earlier release would not respect that. The whole restart must then be unclean
 */
export async function doubtReplicas(
  { execute, image }: Pick<ControllerChannel, 'execute' | 'image'>,
  brokerId: number,
  logs: ReadonlyMap<string, Offset | undefined>,
): Promise<boolean> {
  const brokerEpoch = image.brokers.get(brokerId)?.brokerEpoch
  const touched = new Map<string, Partition>()
  for (const name of logs.keys()) {
    const log = parseLogName(name)
    const partition = log && image.partitions.get([log.topicId, log.partitionId])
    // A single replica has no other to prefer.
    if (isReplica(brokerId, partition) && partition.replicas.length > 1) touched.set(log!.key, partition)
  }
  if (touched.size === 0) return true
  const peers = [...new Set([...touched.values()].flatMap(({ replicas }) => replicas))]
  const isEarlier = (id: number): boolean => {
    const broker = image.brokers.get(id)
    return id !== brokerId && broker !== undefined && comparisonLevel(broker) < 2
  }
  if (execute.doubtReplicas === undefined || brokerEpoch === undefined || peers.some(isEarlier)) return false
  const names = Array.from(touched.values(), ({ topicId, partitionId }) => ({ topicId, partitionId }))
  try {
    for (const partitions of inRequests(names))
      await execute.doubtReplicas({ brokerId, brokerEpoch, partitions })
    return true
  } catch (error) {
    if (ofEarlierController.has(errorCode(error))) return false
    throw error
  }
}

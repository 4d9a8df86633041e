import { errorCode, type Offset } from '@quorate/base'
import { comparisonLevel } from '@quorate/controller/internal'
import type { ControllerChannel } from '../../controller-channel.ts'
import { isReplica, type Partition } from '../../delta-applier/local-partitions.ts'
import { parseLogName } from '../partition/log-name.ts'
import { inRequests } from '../../requests.ts'

/**
 * Tells the controller which replicas a discarded write may have touched, so that the broker's others count as intact. Call it before
 * the first registration.
 *
 * @param logs - see `PartitionStorage.doubt`
 * @returns false if the channel lacks the command, an authorization denies it, or a peer's registration does not promise to respect it.
 * The whole restart must then be unclean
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
  // A stopped broker keeps the registration of its last release, and one without storage has level 0.
  const ignoresDoubt = (id: number): boolean => {
    const broker = image.brokers.get(id)
    return id !== brokerId && broker !== undefined && comparisonLevel(broker) < 2
  }
  if (execute.doubtReplicas === undefined || brokerEpoch === undefined || peers.some(ignoresDoubt))
    return false
  const names = Array.from(touched.values(), ({ topicId, partitionId }) => ({ topicId, partitionId }))
  try {
    for (const partitions of inRequests(names))
      await execute.doubtReplicas({ brokerId, brokerEpoch, partitions })
    return true
  } catch (error) {
    if (errorCode(error) === 'STORE_NOT_AUTHORIZED') return false
    throw error
  }
}

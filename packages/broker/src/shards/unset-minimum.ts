import type { Logger } from '@quorate/base'
import { configByTopic, ConfigResource, type ControllerImage } from '@quorate/controller'
import { addedReplicas } from '@quorate/controller/internal'
import type { LocalPartition } from '../delta-applier/local-partitions.ts'
import type { BrokerErrorCode } from '../errors.ts'

const minimum = 'min.insync.replicas'

/**
 * Warns if a shard has three or more replicas, but only the default minimum of 1. A topic that sets 1 itself has chosen that risk.
 *
 * @returns whether it has warned
 */
export function warnOfUnsetMinimum(
  logger: Logger,
  image: ControllerImage,
  { topicId, topicName, partitionId }: LocalPartition,
): boolean {
  // The partition and the configs must come from one image: a deleted topic has no configs.
  const partition = image.partitions.get([topicId, partitionId])
  if (partition === undefined) return false
  const { replicas, removingReplicas } = partition
  // A move lists both its old and its new replicas.
  const count = replicas.length - Math.max(addedReplicas(partition).length, removingReplicas.length)
  if (count < 3 || image.configs.get([ConfigResource.topic, topicName, minimum]) !== undefined) return false
  if (Number(configByTopic(image, minimum)(topicName)) > 1) return false
  const code: BrokerErrorCode = 'BROKER_MIN_ISR_UNSET'
  logger.warn(
    { code, topicId, topicName },
    `topic ${topicName} has ${count} replicas, but the default ${minimum} of 1, so an acknowledged write may be on only one disk; set it to 2 for each such topic, or to 1 to accept that`,
  )
  return true
}

import type { Broker } from '../../src/state/brokers.ts'
import type { Partition } from '../../src/state/partition.ts'
import type { ImageDelta } from '../../src/records/image-delta.ts'
import { fold } from '../fold/fold.ts'
import { withPartition } from '../image/partition.ts'
import type { ImageState, TopicState } from '../image/state.ts'
import type { MetadataRecord, MetadataRecordOf } from '../records.ts'
import { ResourceType } from '../records/config-record.ts'

/** Applies a delta of today's image to the old form of its older image. `records` name everything that changed. */
export function translateDelta(
  previous: ImageState,
  delta: ImageDelta,
): { readonly image: ImageState; readonly records: readonly MetadataRecord[] } {
  let image = previous
  const records: MetadataRecord[] = []
  const apply = (record: MetadataRecord): void => {
    image = fold(image, record)
    records.push(record)
  }
  const configure = (resourceName: string, name: string, value: string | null): void =>
    apply({ type: 'ConfigRecord', resourceType: ResourceType.topic, resourceName, name, value })

  for (const { before, after } of delta.brokers) {
    if (after !== undefined) apply(brokerRecord(after))
    else if (before !== undefined)
      apply({ type: 'UnregisterBroker', brokerId: before.brokerId, brokerEpoch: before.brokerEpoch })
  }
  // Removals first: a new topic may have the name of a removed one.
  for (const { before, after } of delta.topics)
    if (before !== undefined && after === undefined) apply({ type: 'RemoveTopic', topicId: before.topicId })
  for (const { before, after } of delta.topics) {
    if (before !== undefined || after === undefined) continue
    apply({ type: 'TopicRecord', topicId: after.topicId, name: after.name })
    for (const { name, value } of delta.image.configs.prefix([ResourceType.topic, after.name]))
      configure(after.name, name, value)
  }
  for (const { before, after } of delta.configs) {
    const config = after ?? before
    if (config?.resourceType !== ResourceType.topic) continue
    const topicId = image.topicIds.get(config.resourceName)
    if (topicId !== undefined && previous.topics.has(topicId))
      configure(config.resourceName, config.name, after?.value ?? null)
  }
  for (const { before, after } of delta.partitions) {
    if (after === undefined) continue
    const partition = oldPartition(after)
    const { topicId, partitionId, isr, leader } = partition
    // Not folded: a delta may span several epochs, and old records cannot change replicas.
    image = withPartition(image, image.topics.get(topicId) as TopicState, partition)
    records.push(
      before === undefined
        ? { type: 'PartitionRecord', ...partition }
        : {
            type: 'IsrChange',
            topicId,
            partitionId,
            isr,
            ...(before.leaderEpoch !== after.leaderEpoch && { leader }),
          },
    )
  }
  return { image, records }
}

function brokerRecord(broker: Broker): MetadataRecordOf<'BrokerRecord'> {
  const { brokerId, brokerEpoch, incarnationId, endPoints, rack, fenced, inControlledShutdown } = broker
  const endpoints = endPoints.map(({ name, host, port }) => ({
    name,
    host: host.slice(0, 255),
    port: Math.max(port, 0),
  }))
  const fields = { brokerId, brokerEpoch, incarnationId, endpoints, fenced, inControlledShutdown }
  return { type: 'BrokerRecord', ...fields, ...(rack !== null && { rack }) }
}

/** The old ISR was never empty: without a leader, it held the replicas that may lead next. */
function oldPartition(partition: Partition) {
  const { topicId, partitionId, replicas, leader, leaderEpoch, partitionEpoch } = partition
  const candidates = [partition.isr, partition.eligibleLeaderReplicas, partition.lastKnownElr]
  const isr = candidates.map((ids) => ids.filter((id) => replicas.includes(id))).find((ids) => ids.length > 0)
  return {
    topicId,
    partitionId,
    replicas,
    isr: isr ?? replicas.slice(0, 1),
    leader,
    leaderEpoch,
    partitionEpoch,
  }
}

import { type Controller, controller } from '@quorate/controller'
import { openDirectory } from '@quorate/server'
import { openStopped } from '@quorate/store'

/** Opens a node's directory, and describes its metadata as release 0.1's `describe topics` and `describe brokers` do. */
export async function migratedMetadata(directory: string, nodeId: number) {
  await using opened = await openDirectory(directory, { nodeId })
  await using stopped = await openStopped<Controller>(controller, { path: opened.metadataPath })
  const { image, offset } = await stopped.image()
  const topics = Array.from(image.topics, ({ name, topicId }) => ({
    name,
    topicId,
    configs: Array.from(image.configs.prefix([2, name]), (one) => ({ name: one.name, value: one.value })),
    partitions: [...image.partitions]
      .filter((partition) => partition.topicId === topicId)
      .map(({ partitionId, replicas, isr, leader, leaderEpoch, partitionEpoch }) => {
        return { partitionId, replicas, isr, leader, leaderEpoch, partitionEpoch }
      }),
  })).toSorted((a, b) => a.name.localeCompare(b.name))
  const brokers = Array.from(image.brokers, ({ brokerId, brokerEpoch, endPoints, rack, fenced }) => ({
    brokerId,
    brokerEpoch,
    endpoints: endPoints.map(({ name, host, port }) => ({ name, host, port })),
    rack,
    state: fenced ? 'fenced' : 'unfenced',
  }))
  return { identity: opened.identity, offset, topics, brokers }
}

import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../../state/cluster.ts'
import { ConfigResource } from '../../state/configs.ts'
import { OfflineDirectory } from '../../state/offline-directory.ts'
import { producerIds } from '../../state/producer-ids.ts'
import { changesFault, writeChanges } from '../configs/alter-configs.ts'
import { skipProducerIds } from '../producer-ids/allocate-producer-ids.ts'
import { newTopic, newTopicNameFault } from '../topics/create-topic.ts'
import { addPartitions, faultOfReplicas, mostPartitions } from '../topics/new-partitions.ts'
import { hold } from './hold-partitions.ts'

/**
 * Gives partitions to the brokers that have kept their logs, and creates the topic with its old id if it does not exist. The
 * partitions are held until `reportLogEnds` has found the newest log. An existing partition keeps its replicas beside the given ones.
 *
 * Refuses with TOPIC_ALREADY_EXISTS, INVALID_TOPIC_EXCEPTION, INVALID_CONFIG, INVALID_REPLICA_ASSIGNMENT, INVALID_PARTITIONS.
 */
export const adoptTopic = command(
  { ...cluster, producerIds },
  {
    topicId: z.string().regex(/^[\w-]{22}$/),
    /** The name and the configs apply only if the topic does not exist. */
    name: newTopic.name,
    configs: newTopic.configs,
    /** In ascending order. New partitions must follow the existing ones without a gap. */
    assignments: newTopic.assignments,
  },
  (tx, { topicId, name, configs, assignments }, at) => {
    const isNew = tx.topics.get(topicId) === undefined
    const resource = { resourceType: ConfigResource.topic, resourceName: name }
    const own = new Map(configs.map((config) => [config.name, config.value]))
    const fault = isNew ? (newTopicNameFault(tx, name) ?? changesFault(tx, resource, own, true)) : undefined
    if (fault !== undefined) return refuse(fault.error, { message: fault.message })
    const count = isNew ? 0 : tx.partitions.rows.count(topicId)
    const added = assignments.filter(({ partitionIndex }) => partitionIndex < 0 || partitionIndex >= count)
    if (
      assignments.length === 0 ||
      added.some(({ partitionIndex }, index) => partitionIndex !== count + index)
    )
      return refuse('INVALID_PARTITIONS', {
        message: `give 1 to ${mostPartitions} partitions; new ones must be consecutive from ${count}`,
      })
    for (const { brokerIds } of assignments) {
      const message = faultOfReplicas(tx, brokerIds, brokerIds.length)
      if (message !== undefined) return refuse('INVALID_REPLICA_ASSIGNMENT', { message })
    }

    skipProducerIds(tx, at)
    if (isNew) {
      tx.topics.set({ topicId, name })
      writeChanges(tx, resource, own)
    }
    for (const { partitionIndex, brokerIds } of assignments) {
      if (partitionIndex >= count) {
        const directories = brokerIds.map(() => OfflineDirectory.held)
        addPartitions(tx, topicId, [{ replicas: brokerIds, isr: [], leader: -1, directories }])
        continue
      }
      const partition = tx.partitions.get([topicId, partitionIndex])!
      hold(tx, { ...partition, replicas: [...new Set([...partition.replicas, ...brokerIds])] })
    }
    return undefined
  },
)

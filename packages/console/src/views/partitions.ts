import type { ControllerImage, Partition } from '@quorate/controller'
import { topicNamed, waitingOf } from '@quorate/controller/internal'
import { ConsoleError, pageSize, wholeNumber } from '@quorate/monitor/internal'
import { z } from 'zod'
import { newestRecordsApi } from '../brokers/apis.ts'
import type { Pages, PartitionRow, RecordsPage } from '../pages.ts'
import { countsOf, healthFilter, topicRow } from './topics.ts'
import { view } from './view.ts'
import { onTopic } from '../permissions.ts'

/** The most partitions of a topic that one request examines. */
const maxExamined = 5_000

const topicName = z.string().min(1).max(249)

export const partitions = view({
  query: z.strictObject({ topic: topicName, filter: healthFilter, after: wholeNumber.default(0) }),
  needs: ({ topic }) => [onTopic('describe', topic)],
  read({ topic: name, filter, after }, { store: { image } }): Pages['partitions'] {
    const topic = topicRow(image, existing(image, name))
    const matching = countsOf(image, filter)?.of(topic.topicId) ?? topic.partitions
    const rows: PartitionRow[] = []
    let id = after
    for (
      ;
      id < Math.min(topic.partitions, after + maxExamined) && rows.length < Math.min(pageSize, matching);
      id++
    ) {
      const partition = image.partitions.get([topic.topicId, id])!
      const { leader, isr, replicas } = partition
      if (filter === undefined || (filter === 'offline' ? leader === -1 : isr.length < replicas.length))
        rows.push(partitionRow(image, partition))
    }
    const hasMore = id < topic.partitions && rows.length < matching
    return { topic, rows, next: hasMore ? String(id) : null, isPartial: hasMore && rows.length < pageSize }
  },
})

export const records = view({
  query: z.strictObject({ topic: topicName, partition: wholeNumber, before: wholeNumber.optional() }),
  needs: ({ topic }) => [onTopic('read', topic)],
  async read({ topic, partition: partitionId, before }, { store: { image }, brokers }): Promise<RecordsPage> {
    const { topicId } = existing(image, topic)
    const partition = image.partitions.get([topicId, partitionId])
    if (partition === undefined)
      throw new ConsoleError('CONSOLE_NOT_FOUND', `The topic "${topic}" has no partition ${partitionId}.`)
    const { leader } = partition
    if (leader === -1)
      throw new ConsoleError(
        'CONSOLE_UNAVAILABLE',
        `This partition is offline: it has no leader. Cause: ${waitingOf(image, partition).message}.`,
      )
    const request = { topicId, partitionId, before: before ?? Number.MAX_SAFE_INTEGER }
    return { leader, ...(await brokers.request(leader, newestRecordsApi, request)) }
  },
})

function existing(image: ControllerImage, name: string) {
  const topic = topicNamed(image, name)
  if (topic === undefined) throw new ConsoleError('CONSOLE_NOT_FOUND', `The topic "${name}" does not exist.`)
  return topic
}

function partitionRow(image: ControllerImage, partition: Partition): PartitionRow {
  const { partitionId, leader, leaderEpoch, replicas, isr, addingReplicas, removingReplicas } = partition
  return {
    partition: partitionId,
    leader: leader === -1 ? null : leader,
    leaderEpoch,
    replicas,
    isr,
    isReassigning: addingReplicas.length + removingReplicas.length > 0,
    ...(leader === -1 && { waiting: waitingOf(image, partition).message }),
  }
}

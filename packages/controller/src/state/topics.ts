import { event, type Row, table } from '@quorate/store/core'
import { z } from 'zod'
import { ConfigResource, configs } from './configs.ts'
import { partitions } from './partitions.ts'

/** A topic: `TopicRecord`, as in KRaft. */
export const topics = table(2, { topicId: z.string(), name: z.string() }, { key: 'topicId', index: ['name'] })
/** A topic, without its partitions. */
export type Topic = Row<typeof topics.fields>

/** KRaft's RemoveTopicRecord: deletes a topic with its partitions and configs. */
export const RemoveTopic = event(9, { topicId: z.string() }).changes(
  { topics, partitions, configs },
  (tx, { topicId }) => {
    const { name } = tx.topics.get(topicId)!
    const itsConfigs = [...tx.configs.prefix([ConfigResource.topic, name])]
    for (const config of itsConfigs)
      tx.configs.delete([config.resourceType, config.resourceName, config.name])
    tx.partitions.update((rows, owner, derived) => rows.deleteTopic(topicId, owner, derived))
    tx.topics.delete(topicId)
  },
)

import { command, Refusal } from '@quorate/store/core'
import { z } from 'zod'
import { type Cluster, cluster } from '../state/cluster.ts'
import { ConfigResource } from '../state/configs.ts'
import type { Topic } from '../state/topics.ts'
import { inNameOrder, wantedNames } from './in-name-order.ts'

/** A topic with a summary of its partitions. */
export interface DescribedTopic extends Topic {
  readonly partitions: number
  /** The largest number of replicas among its partitions. */
  readonly replicationFactor: number
  /** The number of partitions without a leader. */
  readonly leaderless: number
  /** The number of partitions whose ISR is smaller than their replica set. */
  readonly underReplicated: number
  /** The configs that are set on the topic itself. */
  readonly configs: readonly { readonly name: string; readonly value: string }[]
}

/** Partitions scanned for one page: a few milliseconds of work. */
const partitionsInPage = 10_000

/**
 * Returns a page of topics, ordered by name. `next` is the input for the next page, or null after the last.
 *
 * Refuses with UNKNOWN_TOPIC_OR_PARTITION.
 */
export const describeTopics = command(
  cluster,
  {
    /** Restricts the result to these topics. */
    topics: wantedNames,
    /** The name of the last topic of the previous page. */
    after: z.string().nullable().default(null),
    most: z.int().min(1).max(10_000).default(1_000),
  },
  (tx, { topics: names, after, most }) => {
    const wanted = inNameOrder(tx, names, after ?? undefined)
    if (wanted instanceof Refusal) return wanted
    const topics: DescribedTopic[] = []
    let looked = 0
    for (const topic of wanted) {
      if (topic.name === after) continue
      if (topics.length === most || looked >= partitionsInPage)
        return { topics, next: { topics: names && [...names], after: topics.at(-1)!.name, most } }
      const described = describe(tx, topic)
      looked += described.partitions
      topics.push(described)
    }
    return { topics, next: null }
  },
)

function describe(tx: Cluster, { topicId, name }: Topic): DescribedTopic {
  let [partitions, replicationFactor, leaderless, underReplicated] = [0, 0, 0, 0]
  for (const { leader, isr, replicas } of tx.partitions.rows.of(topicId)) {
    partitions += 1
    replicationFactor = Math.max(replicationFactor, replicas.length)
    if (leader < 0) leaderless += 1
    if (isr.length < replicas.length) underReplicated += 1
  }
  const configs = Array.from(tx.configs.prefix([ConfigResource.topic, name]), (config) => ({
    name: config.name,
    value: config.value,
  }))
  return { topicId, name, partitions, replicationFactor, leaderless, underReplicated, configs }
}

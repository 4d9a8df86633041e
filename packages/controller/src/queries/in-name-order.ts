import { type Refusal, refuse } from '@quorate/store/core'
import { z } from 'zod'
import type { Cluster } from '../state/cluster.ts'
import { topicNamed } from '../operations/topics/find-topic.ts'
import type { Topic } from '../state/topics.ts'

/** Which topics are wanted. */
export const wantedNames = z.array(z.string().max(1_000)).max(1_000).nullable().default(null)

/**
 * The topics with these names, or all, in name order from `first` on.
 *
 * Refuses with UNKNOWN_TOPIC_OR_PARTITION for an unknown name.
 */
export function inNameOrder(
  tx: Pick<Cluster, 'topics'>,
  names: readonly string[] | null,
  first = '',
): Iterable<Topic> | Refusal<'UNKNOWN_TOPIC_OR_PARTITION', { readonly message: string }> {
  if (names === null) return tx.topics.by('name').range({ from: first })
  const topics: Topic[] = []
  for (const name of new Set(names)) {
    const topic = topicNamed(tx, name)
    if (topic === undefined)
      return refuse('UNKNOWN_TOPIC_OR_PARTITION', { message: `topic ${name} does not exist` })
    if (name >= first) topics.push(topic)
  }
  return topics.toSorted((a, b) => (a.name < b.name ? -1 : 1))
}

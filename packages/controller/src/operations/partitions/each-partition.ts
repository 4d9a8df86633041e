import { Again, type CommandAt } from '@quorate/store/core'
import { z } from 'zod'
import type { Cluster } from '../../state/cluster.ts'
import { inTurns } from '../topics/in-turns.ts'

/** Topics and partitions that a request may name. The log stores the results for them. */
const mostNamed = 10_000

type Named = readonly { readonly partitions: readonly unknown[] }[]

/** Whether a request is within that limit. */
export const areFew = (topics: Named): boolean =>
  topics.reduce((count, { partitions }) => count + 1 + partitions.length, 0) <= mostNamed
/** The message for a request that is not. */
export const areMany = { error: `may name at most ${mostNamed} topics and partitions together` }

/** Topics with some of their partitions, as requests name them. */
export const topicList = <Topic extends z.ZodType<Named[number]>>(topic: Topic) =>
  z.array(topic).refine(areFew, areMany)

/** Processes the partitions that a request names, in as many steps as needed. */
export function eachPartition<Partition, Topic extends { readonly partitions: readonly Partition[] }, Answer>(
  tx: Pick<Cluster, 'turns' | 'partitions'>,
  at: CommandAt,
  most: number,
  topics: readonly Topic[],
  answer: (topic: Topic, partition: Partition) => Answer,
): readonly { readonly topic: Topic; readonly partitions: readonly Answer[] }[] | Again {
  const named = topics.flatMap((topic) => topic.partitions.map((partition) => ({ topic, partition })))
  const answers = inTurns(tx, at, most, named, ({ topic, partition }) => answer(topic, partition))
  if (answers instanceof Again) return answers
  let told = 0
  return topics.map((topic) => ({
    topic,
    partitions: answers.slice(told, (told += topic.partitions.length)),
  }))
}

import { z } from 'zod'
import { topicPages } from '../client/pages.ts'
import { createTopics } from '../topics/create-topics.ts'
import type { WantedTopic } from '../topics/topics-file.ts'
import type { Controllers } from './controllers.ts'
import { refusalFields, refusalOf } from './outcome.ts'

/** What `topics list --json` prints: names. */
export const topicNamesOutput = z.array(z.string())

/** What `topics create --json` prints. */
export const createdOutput = z.array(
  z.strictObject({
    name: z.string(),
    /** Absent if it was refused. */
    size: z.strictObject({ partitions: z.int(), replicationFactor: z.int() }).optional(),
    ...refusalFields,
  }),
)

/** What `topics delete --json` prints. */
export const deletedOutput = z.array(z.strictObject({ name: z.string(), ...refusalFields }))

/** What `topics grow --json` prints. */
export const grownOutput = z.array(
  z.strictObject({ name: z.string(), partitions: z.int(), ...refusalFields }),
)

/** The names of all topics, in order. `quorate describe topics` has the details. */
export async function listTopics(client: Controllers): Promise<z.output<typeof topicNamesOutput>> {
  const names: string[] = []
  for await (const page of topicPages(client)) for (const { name } of page) names.push(name)
  return names
}

/** Creates one topic. */
export async function createTopic(
  controllers: Controllers,
  topic: WantedTopic,
): Promise<z.output<typeof createdOutput>> {
  const results = await createTopics(controllers, [topic])
  return Array.from(results, (result) => {
    const { name } = result
    if ('error' in result) return { name, ...refusalOf(`the topic "${name}" was not created`, result) }
    const { numPartitions: partitions, replicationFactor } = result
    return { name, size: { partitions, replicationFactor } }
  })
}

/** Deletes the topics that exist, regardless of the others. */
export async function deleteTopics(
  { execute }: Controllers,
  names: readonly string[],
): Promise<z.output<typeof deletedOutput>> {
  const { topics } = await execute.deleteTopics({ topics: names.map((name) => ({ name })) })
  return Array.from(topics, (topic, index) => {
    const name = topic.name ?? names[index] ?? ''
    return { name, ...refusalOf(`the topic "${name}" was not deleted`, topic) }
  })
}

/** Gives a topic more partitions. Which records go where changes with it, for producers that choose by key. */
export async function growTopic(
  { execute }: Controllers,
  name: string,
  partitions: number,
): Promise<z.output<typeof grownOutput>> {
  const { topics } = await execute.createPartitions({ topics: [{ name, count: partitions }] })
  return Array.from(topics, (outcome) => ({
    name,
    partitions,
    ...refusalOf(`the topic "${name}" was not expanded`, outcome),
  }))
}

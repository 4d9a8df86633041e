import { setTimeout as delay } from 'node:timers/promises'
import { describeTopics, type TopicDescription } from '@quorate/server'
import type { Client, Cluster } from './cluster.ts'
import type { Images } from './images.ts'

/** How a cluster that nothing breaks any more has come to rest. */
export interface Settled {
  readonly tookMs: number
  /** All there are. */
  readonly topics: readonly TopicDescription[]
  /** What was still missing at the deadline. */
  readonly missing?: string
}

/** Who looks, and how long. */
export interface SettlingOptions {
  readonly client: Client
  readonly images: Images
  readonly withinMs: number
}

/**
 * Waits at most `withinMs` until all brokers are unfenced, every ISR is full, and all nodes have the same metadata.
 *
 * @throws StoreError if no controller responds in that time
 */
export async function untilSettled(cluster: Cluster, options: SettlingOptions): Promise<Settled> {
  const startMs = performance.now()
  for (;;) {
    const look = await lookAt(cluster, options).catch((error: Error) => error)
    const tookMs = performance.now() - startMs
    if (!(look instanceof Error) && (look.missing === undefined || tookMs > options.withinMs))
      return { tookMs, ...look }
    if (look instanceof Error && tookMs > options.withinMs) throw look
    await delay(50)
  }
}

async function lookAt(
  { brokers }: Cluster,
  { client, images }: SettlingOptions,
): Promise<Omit<Settled, 'tookMs'>> {
  const topics = await describeTopics({ read: client.execute })
  const known = (await client.execute.describeCluster({})).brokers
  const offsets = await images.look()
  const fenced = brokers.find(({ id }) => known.find(({ brokerId }) => brokerId === id)?.fenced !== false)
  if (fenced !== undefined) return { topics, missing: `broker ${fenced.id} is fenced` }
  const topic = topics.find(({ leaderless, underReplicated }) => leaderless + underReplicated > 0)
  if (topic !== undefined) return { topics, missing: `replicas of ${topic.name} are not in sync` }
  if (new Set(offsets).size > 1) return { topics, missing: `nodes have read up to ${offsets.join(', ')}` }
  return { topics }
}

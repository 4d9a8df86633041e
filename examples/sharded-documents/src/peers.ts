import type { ControllerImage } from '@quorate/controller'
import { z } from 'zod'
import { Document } from './documents.ts'

/** What a leader sends to a follower. The follower refuses other epochs than its own. */
export const Replication = z.object({
  topicId: z.string(),
  partitionId: z.int(),
  leaderEpoch: z.int(),
  brokerEpoch: z.int(),
  documents: z.array(Document),
})
type Replication = z.infer<typeof Replication>

/** A topic's id is never reused, although its name can be. */
export function shardOf({ topicId, partitionId }: Pick<Replication, 'topicId' | 'partitionId'>): string {
  return `${topicId}-${partitionId}`
}

export function urlOf({ brokers }: ControllerImage, brokerId: number): string {
  const endPoint = brokers.get(brokerId)?.endPoints[0]
  if (endPoint === undefined) throw new Error('no server is available for this shard')
  return `http://${endPoint.host}:${endPoint.port}`
}

/** Resolves when the follower has the documents on disk. */
export async function replicate(
  image: ControllerImage,
  brokerId: number,
  request: Omit<Replication, 'brokerEpoch'>,
  signal: AbortSignal,
): Promise<void> {
  const body = JSON.stringify({ ...request, brokerEpoch: image.brokers.get(brokerId)?.brokerEpoch })
  const response = await fetch(urlOf(image, brokerId), { method: 'POST', body, signal })
  const text = await response.text()
  if (!response.ok) throw new Error(text)
}

import type { ShardFollower } from '@quorate/broker'
import type { ControllerImage } from '@quorate/controller'
import type { Image } from '@quorate/store'
import type { Change } from './documents.ts'
import type { Metadata } from './metadata.ts'

/** A topic's id is never reused, although its name can be. */
export function shardOf({ topicId, partitionId }: Pick<ShardFollower, 'topicId' | 'partitionId'>): string {
  return `${topicId}-${partitionId}`
}

export function urlOf({ brokers }: ControllerImage, brokerId: number): string {
  const endPoint = brokers.get(brokerId)?.endPoints[0]
  if (endPoint === undefined) throw new Error('no server is available for this shard')
  return `http://${endPoint.host}:${endPoint.port}`
}

/** Resolves with the version of the follower's replica, once that has `change` on disk. */
export async function replicate(
  image: Image<Metadata>,
  follower: ShardFollower,
  change?: Change,
): Promise<string> {
  const body = JSON.stringify({ token: follower.token, change })
  const timeout = AbortSignal.timeout(image.indexes.get(follower.topicName)?.maxLagMs ?? 0)
  const signal = AbortSignal.any([follower.signal, timeout])
  const response = await fetch(urlOf(image, follower.brokerId), { method: 'POST', body, signal })
  const text = await response.text()
  if (!response.ok) throw new Error(text)
  return text
}

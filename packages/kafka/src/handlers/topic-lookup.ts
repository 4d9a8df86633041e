import { topicIdIn } from '../cluster/topic-ids.ts'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { Call, Services } from './handler.ts'

const unknownPartition = failure('UNKNOWN_TOPIC_OR_PARTITION', 'the partition does not exist')

/** Returns the id of a topic if the client may perform `operation` on it. Authorization comes first, so it does not reveal existence. */
export function topicIdFor(
  operation: 'delete' | 'describe' | 'read' | 'write',
  name: string,
  { access }: Call,
  { store }: Services,
): string | Failure {
  return (
    access.denial(operation, 'topic', name) ??
    topicIdIn(store.image, name) ??
    failure('UNKNOWN_TOPIC_OR_PARTITION', `topic ${name} does not exist`)
  )
}

/** Refreshes the image if a topic is missing from it: the client may have learned of the topic from another broker. */
export function catchUpFor(
  names: readonly string[],
  { store, controller }: Services,
): Promise<unknown> | undefined {
  const { image } = store
  return names.every((name) => topicIdIn(image, name) !== undefined) ? undefined : controller.currentImage()
}

/** The topic's id if it has the partition. */
export function withPartition(
  topicId: string | Failure,
  partition: number,
  { store }: Services,
): string | Failure {
  if (isFailure(topicId)) return topicId
  return partition >= 0 && partition < store.image.partitions.rows.count(topicId) ? topicId : unknownPartition
}

/** Creates an internal topic if it is missing. The failure is one that clients retry. */
export async function ensureInternalTopic(
  name: string,
  call: Call,
  services: Services,
): Promise<Failure | undefined> {
  await catchUpFor([name], services)
  if (topicIdIn(services.store.image, name) !== undefined) return undefined
  const failed = await services.topicCreator.create(name, call)
  return failed && failure('COORDINATOR_NOT_AVAILABLE', failed.message)
}

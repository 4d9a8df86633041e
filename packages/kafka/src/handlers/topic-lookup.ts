import { topicNamed } from '@quorate/controller'
import { type Failure, failure } from '../failure.ts'
import type { Call, Services } from './handler.ts'

type Image = Services['store']['image']

/** Every Produce request looks up its topics twice, and an index lookup costs as much as decoding the request. */
const knownIds = new WeakMap<Image, Map<string, string>>()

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

function topicIdIn(image: Image, name: string): string | undefined {
  let ids = knownIds.get(image)
  if (ids === undefined) knownIds.set(image, (ids = new Map<string, string>()))
  const known = ids.get(name)
  if (known !== undefined) return known
  const topicId = topicNamed(image, name)?.topicId
  if (topicId !== undefined) ids.set(name, topicId)
  return topicId
}

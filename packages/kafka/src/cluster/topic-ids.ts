import type { Controller } from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import type { Image } from '@quorate/store'

/** Every Produce request looks up its topics twice, and an index lookup costs as much as decoding the request. */
const knownIds = new WeakMap<Image<Controller>, Map<string, string>>()

export function topicIdIn(image: Image<Controller>, name: string): string | undefined {
  const ids = knownIds.getOrInsertComputed(image, () => new Map())
  const known = ids.get(name)
  if (known !== undefined) return known
  const topicId = topicNamed(image, name)?.topicId
  if (topicId !== undefined) ids.set(name, topicId)
  return topicId
}

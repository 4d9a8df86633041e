import { ConfigResource, type Controller } from '@quorate/controller'
import type { Image, Store } from '@quorate/store'
import type { Topic } from '../assignors/assignor.ts'
import type { ClusterView } from '../consumer-groups/context.ts'
import { topicIdIn } from './topic-ids.ts'

/** Shows the store's latest image to groups. Most changes, such as those of leaders, leave the version as it is. */
export class StoreView implements ClusterView {
  readonly #store: Pick<Store<Controller>, 'image' | 'offset'>
  #seen: Image<Controller> | undefined
  #version = -1

  constructor(store: Pick<Store<Controller>, 'image' | 'offset'>) {
    this.#store = store
  }

  get version(): number {
    const { image, offset } = this.#store
    const isSame =
      this.#seen?.topics === image.topics &&
      this.#seen.acls === image.acls &&
      this.#seen.partitions.size === image.partitions.size
    if (!isSame) this.#version = Math.max(offset, this.#version + 1)
    this.#seen = image
    return this.#version
  }

  topic(name: string): Topic | undefined {
    const { image } = this.#store
    const topicId = topicIdIn(image, name)
    return topicId === undefined
      ? undefined
      : { topicId, partitionCount: image.partitions.rows.count(topicId) }
  }

  groupConfig(groupId: string, name: string): number | undefined {
    const config = this.#store.image.configs.get([ConfigResource.group, groupId, name])
    return config && Number(config.value)
  }
}

import { configByTopic, type ControllerImage, type Partition } from '@quorate/controller'
import type { PartitionName } from '../../delta-applier/local-partitions.ts'

type BrokerRegistration = NonNullable<ReturnType<ControllerImage['brokers']['get']>>

interface KnownTopic {
  readonly name: string
  /** Its `min.insync.replicas`. */
  readonly minimum: number
  readonly partitions: Map<number, Partition>
}

/** The rows of one image that each request asks for several times. The image would decode them each time. It keeps only those that exist. */
export class Lookups {
  static readonly #all = new WeakMap<ControllerImage, Lookups>()
  readonly #image: ControllerImage
  readonly #topics = new Map<string, KnownTopic>()
  readonly #brokers = new Map<number, BrokerRegistration>()

  private constructor(image: ControllerImage) {
    this.#image = image
  }

  /** They live as long as the image. */
  static of(image: ControllerImage): Lookups {
    return Lookups.#all.get(image) ?? Lookups.#all.getOrInsert(image, new Lookups(image))
  }

  topic(topicId: string): KnownTopic | undefined {
    const known = this.#topics.get(topicId)
    if (known !== undefined) return known
    const name = this.#image.topics.get(topicId)?.name
    if (name === undefined) return undefined
    const minimum = Number(configByTopic(this.#image, 'min.insync.replicas')(name))
    return this.#topics.getOrInsert(topicId, { name, minimum, partitions: new Map() })
  }

  partition({ topicId, partitionId }: PartitionName): Partition | undefined {
    const known = this.topic(topicId)?.partitions
    return (
      known &&
      (known.get(partitionId) ?? keep(known, partitionId, this.#image.partitions.get([topicId, partitionId])))
    )
  }

  broker(id: number): BrokerRegistration | undefined {
    return this.#brokers.get(id) ?? keep(this.#brokers, id, this.#image.brokers.get(id))
  }
}

function keep<Row>(rows: Map<number, Row>, key: number, row: Row | undefined): Row | undefined {
  if (row !== undefined) rows.set(key, row)
  return row
}

const maxRememberedKeys = 16_384

/** Remembers the keys of the last topic's partitions, because a map must first flatten and hash a new string. */
export function rememberKeys(
  keyOf: (topicId: string, partitionId: number) => string,
): (partition: PartitionName) => string {
  let last = { topicId: '', keys: [] as string[] }
  return ({ topicId, partitionId }) => {
    if (partitionId >= maxRememberedKeys) return keyOf(topicId, partitionId)
    if (topicId !== last.topicId) last = { topicId, keys: [] }
    return (last.keys[partitionId] ??= keyOf(topicId, partitionId))
  }
}

import type { ControllerImage } from '@quorate/controller'
import { deltaBetween, imageOffset } from '@quorate/controller/fold'
import {
  isReplica,
  type LocalPartition,
  localPartitionIn,
  type LocalPartitions,
  localPartitionsIn,
} from '../delta-applier/local-partitions.ts'
import type { DeltaPublisher } from '../delta-applier/publisher.ts'
import type { PartitionTable } from './partition-table.ts'

/**
 * A broker's partitions. They are those of the partition table, so that a synchronous publisher has seen each of them. The table
 * shares the queue of the publishers, so while one of their calls is pending or has failed, they are those of the newest image.
 */
export class CurrentPartitions implements LocalPartitions {
  readonly #brokerId: number
  readonly #table: PartitionTable
  readonly #newest: () => ControllerImage | undefined
  /** The publishers whose last call has not succeeded. */
  readonly #unfinished = new Set<DeltaPublisher>()
  /** The newest image that was shown ahead of the table. The view must not go back when a slow call ends. */
  #ahead: ControllerImage | undefined

  /** @param newest - returns `undefined` once the broker no longer follows the metadata */
  constructor(brokerId: number, table: PartitionTable, newest: () => ControllerImage | undefined) {
    this.#brokerId = brokerId
    this.#table = table
    this.#newest = newest
  }

  /** Wraps a publisher that may hold up the table. */
  watch(inner: DeltaPublisher): DeltaPublisher {
    const finish = (): void => void this.#unfinished.delete(inner)
    return {
      name: inner.name,
      scansImage: inner.scansImage === true,
      publish: (changes, options) => {
        let result: void | Promise<void>
        try {
          result = inner.publish(changes, options)
        } catch (error) {
          this.#unfinished.add(inner)
          throw error
        }
        if (result === undefined) return finish()
        this.#unfinished.add(inner)
        return Promise.resolve(result).then(finish)
      },
    }
  }

  get size(): number {
    const image = this.#image
    let { size } = this.#table
    if (image === undefined || image === this.#table.image) return size
    for (const { before, after } of deltaBetween(this.#table.image!, image).partitions)
      size += Number(isReplica(this.#brokerId, after)) - Number(isReplica(this.#brokerId, before))
    return size
  }

  get(topicId: string, partitionId: number): LocalPartition | undefined {
    return localPartitionIn(this.#image, this.#brokerId, topicId, partitionId)
  }

  [Symbol.iterator](): Generator<LocalPartition, void, undefined> {
    return localPartitionsIn(this.#image, this.#brokerId)
  }

  /** Before the table's first image, the store may still replay its history. */
  get #image(): ControllerImage | undefined {
    const { image } = this.#table
    const newest = image && this.#newest()
    if (image === undefined || newest === undefined) return image
    if (this.#unfinished.size > 0) this.#ahead = newest
    else if (this.#ahead !== undefined && imageOffset(this.#ahead) <= imageOffset(image))
      this.#ahead = undefined
    return this.#ahead ?? image
  }
}

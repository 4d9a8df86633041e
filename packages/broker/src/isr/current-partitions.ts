import type { ControllerImage } from '@quorate/controller'
import { deltaBetween } from '@quorate/controller/fold'
import {
  isReplica,
  type LocalPartition,
  localPartitionIn,
  type LocalPartitions,
  localPartitionsIn,
} from '../delta-applier/local-partitions.ts'
import type { PartitionTable } from './partition-table.ts'

/** A broker's partitions in the newest image. The partition table shares the queue of the publishers, and so can be far behind. */
export class CurrentPartitions implements LocalPartitions {
  readonly #brokerId: number
  readonly #table: PartitionTable
  readonly #newest: () => ControllerImage | undefined

  /** @param newest - returns `undefined` once the broker no longer follows the metadata */
  constructor(brokerId: number, table: PartitionTable, newest: () => ControllerImage | undefined) {
    this.#brokerId = brokerId
    this.#table = table
    this.#newest = newest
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
    return this.#table.image && (this.#newest() ?? this.#table.image)
  }
}

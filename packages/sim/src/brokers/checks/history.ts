import type { Controller } from '@quorate/controller'
import type { Change, Image } from '@quorate/store'
import { check } from '../../checks/violation.ts'

type Partition = NonNullable<ReturnType<Image<Controller>['partitions']['get']>>

/** The committed metadata, as soon as one node shows it. */
export class History {
  readonly #onFenced: (brokerId: number, brokerEpoch: number) => void
  #end = 0
  #image: Image<Controller> | undefined

  /** @param onFenced - called when a broker that was let in is fenced */
  constructor(onFenced: (brokerId: number, brokerEpoch: number) => void) {
    this.#onFenced = onFenced
  }

  /** The newest there is. */
  get image(): Image<Controller> | undefined {
    return this.#image
  }

  /** Some node shows `change`. @throws Violation */
  onChange({ offset, image }: Pick<Change<Controller>, 'offset' | 'image'>): void {
    if (offset <= this.#end) return
    const before = this.#image
    this.#end = offset
    this.#image = image
    for (const partition of image.partitions) {
      checkPartition(image, partition)
      checkDirectories(image, partition)
    }
    for (const { brokerId, brokerEpoch, fenced } of image.brokers) {
      const known = before?.brokers.get(brokerId)
      if (fenced && known?.fenced === false && known.brokerEpoch === brokerEpoch)
        this.#onFenced(brokerId, brokerEpoch)
    }
  }
}

/** Who is fenced, or not there, has no part in a partition, once its partitions have followed. @throws Violation */
function checkPartition({ brokers, sweeps }: Image<Controller>, partition: Partition): void {
  const { topicId, partitionId, leader, isr, replicas } = partition
  const isThere = (id: number): boolean => brokers.get(id)?.fenced === false || sweeps.get(id) !== undefined
  check(
    (leader === -1 || isr.includes(leader)) && isr.every((id) => replicas.includes(id) && isThere(id)),
    'a fenced broker leads nothing',
    () => `${topicId}-${partitionId} has leader ${leader} and ISR ${isr.join(', ')}`,
  )
}

/** A replica whose directory is gone is not taken for complete, and has another one before its broker is let in. @throws Violation */
function checkDirectories({ brokers, sweeps }: Image<Controller>, partition: Partition): void {
  const { topicId, partitionId, replicas, directories, eligibleLeaderReplicas } = partition
  for (const [index, id] of replicas.entries()) {
    const broker = brokers.get(id)
    if (broker === undefined || broker.logDirs.includes(directories[index]!)) continue
    check(
      broker.fenced && (!eligibleLeaderReplicas.includes(id) || sweeps.get(id) !== undefined),
      'a replica on a lost disk is not eligible',
      () =>
        `${topicId}-${partitionId} was in ${directories[index]}, and broker ${id} is ${broker.fenced ? 'eligible' : 'unfenced'}`,
    )
  }
}

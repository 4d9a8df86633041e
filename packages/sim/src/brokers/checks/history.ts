import { type Controller, OfflineDirectory } from '@quorate/controller'
import { comparisonLevel } from '@quorate/controller/internal'
import type { Change, Image } from '@quorate/store'
import { check } from '../../checks/violation.ts'

type Partition = NonNullable<ReturnType<Image<Controller>['partitions']['get']>>

/** The committed metadata, as soon as any node shows it. */
export class History {
  readonly #onFenced: (brokerId: number, brokerEpoch: number) => void
  #end = 0
  #image: Image<Controller> | undefined

  /** @param onFenced - called when an unfenced broker is fenced */
  constructor(onFenced: (brokerId: number, brokerEpoch: number) => void) {
    this.#onFenced = onFenced
  }

  /** The latest image. */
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

/** A fenced or unregistered broker has no role in a partition once its sweep is complete. One with storage stays in the ISR until the leader removes it. @throws Violation */
function checkPartition({ brokers, sweeps }: Image<Controller>, partition: Partition): void {
  const { topicId, partitionId, leader, isr, replicas } = partition
  const isThere = (id: number): boolean => brokers.get(id)?.fenced === false || sweeps.get(id) !== undefined
  const mayStay = (id: number): boolean =>
    id !== leader && isr.some(isThere) && comparisonLevel(brokers.get(id)) > 1
  check(
    (leader === -1 || isr.includes(leader)) &&
      isr.every((id) => replicas.includes(id) && (isThere(id) || mayStay(id))),
    'a fenced broker leads nothing',
    () => `${topicId}-${partitionId} has leader ${leader} and ISR ${isr.join(', ')}`,
  )
}

/**
 * A replica whose directory is lost does not count as complete, and gets a new directory before its broker is unfenced. @throws
 * Violation
 */
function checkDirectories({ brokers, sweeps }: Image<Controller>, partition: Partition): void {
  const { topicId, partitionId, replicas, directories, eligibleLeaderReplicas } = partition
  for (const [index, id] of replicas.entries()) {
    const broker = brokers.get(id)
    if (Object.values<string>(OfflineDirectory).includes(directories[index]!)) {
      check(
        partition.leader !== id,
        'an offline replica does not lead',
        () => `broker ${id} leads ${topicId}-${partitionId} from ${directories[index]}`,
      )
      continue
    }
    if (broker === undefined || broker.logDirs.includes(directories[index]!)) continue
    check(
      broker.fenced && (!eligibleLeaderReplicas.includes(id) || sweeps.get(id) !== undefined),
      'a replica on a lost disk is not eligible',
      () =>
        `${topicId}-${partitionId} was in ${directories[index]}, and broker ${id} is ${broker.fenced ? 'eligible' : 'unfenced'}`,
    )
  }
}

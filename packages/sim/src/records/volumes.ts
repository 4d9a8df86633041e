import type { Partition } from '@quorate/broker'
import type { ControllerImage } from '@quorate/controller'
import type { BrokerDisks } from './broker-disks.ts'
import type { PartitionDisk } from './partition-disk.ts'
import { logName } from './record-plane.ts'

/** A disk of a broker. */
export type Volume = readonly [brokerId: number, disk: PartitionDisk]

interface Copy {
  readonly volume: Volume
  readonly source: PartitionDisk
  /** The processes that had used the source by then. */
  readonly mounts: number
}

/** Knows which disks a broker may start on, and which are complete, without reading stamps or the controller's rows about disks. */
export class Volumes {
  readonly #disks: BrokerDisks
  /** Those that were used, and the copies that must be detected. */
  readonly #usable = new Map<PartitionDisk, number>()
  /** The copies that may be as new as the last recorded stamp. */
  readonly #recent = new Set<Copy>()
  /** By partition and broker: the disk that was in the ISR or eligible, unless records may have been committed without it since. */
  readonly #complete = new Map<string, Map<number, PartitionDisk>>()

  constructor(disks: BrokerDisks) {
    this.#disks = disks
  }

  /** The disks of a broker that are not mounted. */
  spare(brokerId: number): PartitionDisk[] {
    const { disk: mounted } = this.#disks.members.get(brokerId)!
    return [...this.#usable].flatMap(([disk, id]) => (id === brokerId && disk !== mounted ? [disk] : []))
  }

  complete(partition: Partition): Volume[] {
    return [...this.#complete.get(logName(partition))!]
  }

  /** The copy becomes usable once a later process has stamped its source and registered, or by {@link age}. */
  async copy(brokerId: number): Promise<void> {
    const { disk: source } = this.#disks.members.get(brokerId)!
    this.#recent.add({ volume: [brokerId, await source.copy()], source, mounts: source.mounts })
  }

  /**
   * Releases the copies whose source has other records now. A copy of an idle disk is as good as that disk.
   *
   * @param stamping - resolves after the time for an undisturbed stamp
   */
  async age(stamping: () => Promise<unknown>): Promise<void> {
    const changed = [...this.#recent].filter(
      ({ volume: [id, copy], source }) =>
        this.#disks.members.get(id)!.disk === source &&
        source.logs.entries().some(([name, { endOffset }]) => endOffset !== copy.logs.get(name)?.endOffset),
    )
    await stamping()
    for (const copy of changed) this.#release(copy)
  }

  afterEvent(image: ControllerImage): void {
    const { members, minInsyncReplicas } = this.#disks
    for (const [id, { disk, broker }] of members) {
      this.#usable.set(disk, id)
      const brokerEpoch = broker()?.brokerEpoch
      if (brokerEpoch === undefined || disk.brokerEpochs.has(brokerEpoch)) continue
      disk.brokerEpochs.add(brokerEpoch)
      if (!disk.isStamped) continue
      disk.isCopy = false
      for (const copy of this.#recent)
        if (copy.source === disk && copy.mounts < disk.mounts) this.#release(copy)
    }
    for (const partition of image.partitions) {
      const { isr, eligibleLeaderReplicas, leader } = partition
      const complete = this.#complete.getOrInsertComputed(logName(partition), () => new Map())
      if (leader !== -1 && isr.length >= minInsyncReplicas)
        for (const id of complete.keys()) if (!isr.includes(id)) complete.delete(id)
      for (const id of [...isr, ...eligibleLeaderReplicas]) {
        const { disk } = members.get(id)!
        const isRegistered = disk.brokerEpochs.has(image.brokers.get(id)!.brokerEpoch)
        if (isRegistered && image.sweeps.get(id) === undefined) complete.set(id, disk)
      }
    }
  }

  #release(copy: Copy): void {
    this.#recent.delete(copy)
    this.#usable.set(copy.volume[1], copy.volume[0])
  }
}

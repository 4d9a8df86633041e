import { OfflineDirectory } from '@quorate/controller'
import type { DataHost } from '../../broker-data.ts'
import { directoryOf, partitionKey } from '../../delta-applier/local-partitions.ts'
import type { OfflineReplicas } from '../../isr/directory-assignments.ts'
import type { Replica } from '../replicas/replica.ts'
import type { PartitionStorage } from '../storage/partition-log.ts'
import { DiskSpace } from './disk-space.ts'
import { HeldPartitions } from './held-partitions.ts'
import { Repairs } from './repairs.ts'
import { RepeatedRequest } from '../../repeated-request.ts'
import { SetAsideLogs } from './set-aside-logs.ts'
import { wantedDirectory } from './wanted-directory.ts'

/** What {@link LocalFailures} needs from its broker. */
export interface LocalFailuresOptions extends Pick<
  DataHost,
  'brokerEpoch' | 'brokerId' | 'clock' | 'logger' | 'store'
> {
  readonly storage: PartitionStorage
  readonly replicas: () => { get(key: string): Replica | undefined; values(): Iterable<Replica> }
  /** Reports the directories that {@link LocalFailures.wanted} asks for. */
  readonly sendDirectories: () => Promise<void>
  /** The storage has failed as a whole. */
  readonly onFailure: (log: string, error: unknown) => void
}

/** Takes single replicas out of service and brings them back: after damage, on a full disk, and after a restore of the metadata. */
export class LocalFailures implements OfflineReplicas {
  readonly aside: SetAsideLogs
  readonly disk: DiskSpace
  readonly held: HeldPartitions
  readonly repairs: Repairs
  readonly #options: LocalFailuresOptions
  readonly #directories: RepeatedRequest
  readonly #logEnds: RepeatedRequest

  constructor(options: LocalFailuresOptions) {
    const onChange = (): void => this.#directories.wake()
    this.#options = options
    this.#directories = new RepeatedRequest(options.sendDirectories, options)
    this.#logEnds = new RepeatedRequest(() => this.held.report(), options)
    this.aside = new SetAsideLogs(options.storage)
    this.disk = new DiskSpace({ ...options, onChange })
    this.held = new HeldPartitions(options)
    const isRegistered = (id: number): boolean => options.store.image.brokers.get(id) !== undefined
    this.repairs = new Repairs({ ...options, aside: this.aside, isRegistered, onChange })
  }

  *candidates(): ReturnType<OfflineReplicas['candidates']> {
    for (const { partition } of this.disk.isFull ? this.#options.replicas().values() : this.repairs.replicas)
      yield partition
  }

  readonly wanted: OfflineReplicas['wanted'] = (partition) => {
    const { brokerId, replicas } = this.#options
    const replica = replicas().get(partitionKey(partition.topicId, partition.partitionId))
    const repair = replica?.repair
    // Until its log is loaded, a replica that the metadata has as damaged would look repaired.
    const directory = replica?.isAssigned
      ? wantedDirectory(partition, { brokerId, repair, isDiskFull: this.disk.isFull })
      : undefined
    return { directory, onReported: () => void (repair && (repair.reportedEpoch = partition.leaderEpoch)) }
  }

  /** The metadata or the role of a replica has changed. */
  replicaChanged(replica: Replica): void {
    const isRejected =
      this.held.has(replica) &&
      directoryOf(replica.partition, this.#options.brokerId) === OfflineDirectory.damaged
    if (isRejected && replica.isAssigned && replica.repair === undefined) return this.repairs.replace(replica)
    this.repairs.advance(replica)
    if (this.held.replicaChanged(replica)) this.#logEnds.wake()
  }

  close(): void {
    this.#directories.close()
    this.#logEnds.close()
  }
}

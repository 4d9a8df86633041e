import type { Broker, DiskLabel } from '../../src/index.ts'
import type { TestCluster } from '../support/cluster.ts'
import type { Labels } from './simulation/labels.ts'

export const sessionTimeoutMs = 2_000

/** What the disks of all layers have. */
export interface Volume {
  label?: DiskLabel | undefined
  /** What a power cut may leave, while `label` is not synced. */
  synced?: { readonly label: DiskLabel | undefined }
  /** A fault has made it an older copy of the disk `id`. Unless that is evident, a server may also take it for that disk. */
  old?: { readonly id: string; readonly isEvident: boolean }
}

/**
 * The servers of one topic's shards in a {@link TestCluster}, as the simulation's faults see them.
 *
 * Servers and disks are numbered by machine. A server has its machine's number as its id, unless `start` gets another `id`.
 */
export abstract class ShardedSystem<
  Server extends { readonly broker: Broker } = { readonly broker: Broker },
  Disk extends Volume = Volume,
> {
  abstract readonly topicName: string
  readonly cluster: TestCluster
  readonly servers = new Map<number, Server>()
  /** Plain data, so that a fault can clone a disk. */
  readonly disks = new Map<number, Disk>()
  /** The servers that reach the controllers, but no other server. */
  readonly isolated = new Set<number>()
  /** Awaited in each call of a publisher, before its deletions. */
  publishing: (id: number) => unknown = () => undefined
  /** Awaited in each write of a label. */
  labelling: () => unknown = () => undefined
  /** Set in a simulation. */
  labels: Labels | undefined
  /** The servers that have another disk than the one that they have registered. */
  readonly swapped = new Set<number>()

  constructor(cluster: TestCluster) {
    this.cluster = cluster
  }

  abstract start(machine: number, more?: { readonly id?: number }): Promise<unknown>

  /** Kills the processes in one instant. The writes that they have not completed may be lost. */
  abstract crash(machines: readonly number[]): Promise<void>

  /** The number of writes that a disk has. */
  abstract sizeOf(disk: Disk): number

  get execute() {
    return this.cluster.process(1).store.execute
  }

  get partitions() {
    return [...this.cluster.image.partitions]
  }

  get isHealed() {
    return this.partitions.every(
      ({ isr, replicas, removingReplicas }) =>
        isr.length === replicas.length && removingReplicas.length === 0,
    )
  }

  /** The machine whose process has registered the server `id` last. */
  machineOf(id: number): number | undefined {
    const [endPoint] = this.cluster.image.brokers.get(id)?.endPoints ?? []
    return endPoint && Number(endPoint.host.replace('broker-', ''))
  }

  async writeLabel(machine: number, disk: Disk, label: DiskLabel): Promise<void> {
    if (this.labels === undefined) disk.label = label
    await Promise.all([this.labels?.write(machine, disk, label), this.labelling()])
  }

  async kill(id: number) {
    this.labels?.kill(id)
    this.servers.delete(id)
    await this.cluster.kill(id)
  }

  async stop(id: number) {
    await this.cluster.clock.settle(this.cluster.process(id).close())
    this.servers.delete(id)
  }

  move(partitionIndex: number, replicas: number[] | null) {
    return this.execute.alterPartitionReassignments({
      topics: [{ name: this.topicName, partitions: [{ partitionIndex, replicas }] }],
    })
  }
}

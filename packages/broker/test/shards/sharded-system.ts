import type { Broker } from '../../src/index.ts'
import type { TestCluster } from '../support/cluster.ts'

export const sessionTimeoutMs = 2_000

/**
 * The servers of one topic's shards in a {@link TestCluster}, as the simulation's faults see them.
 *
 * Servers and disks are numbered by machine. A server has its machine's number as its id, unless `start` gets another `id`.
 */
export abstract class ShardedSystem<
  Server extends { readonly broker: Broker } = { readonly broker: Broker },
  Disk = unknown,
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
  /** Awaited in the write of an empty disk's label. */
  labelling: () => unknown = () => undefined

  constructor(cluster: TestCluster) {
    this.cluster = cluster
  }

  abstract start(machine: number, more?: { readonly id?: number }): Promise<unknown>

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

  async kill(id: number) {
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

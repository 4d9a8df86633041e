import assert from 'node:assert/strict'
import { moveKey, ownMoves } from '../../src/state/balancer-rows.ts'
import { isBelowMinimum } from '../../src/state/minimum-isr.ts'
import type { Partition } from '../../src/state/partition.ts'
import { minimumOf } from '../../src/operations/balancer/planner/input.ts'
import { BalancedCluster } from './cluster.ts'

/** Scripted brokers with disks, which pause and report their copies as real ones do. */
export class DiskCluster extends BalancedCluster {
  /** By broker. The others report no space. */
  readonly capacities = new Map<number, number>()
  sizeOf: (partition: Partition) => number = () => 10
  bytesPerTick: () => number = () => 4
  /** How often each unfinished copy has been deleted, by broker and partition. */
  readonly drops = new Map<string, number>()
  /** The bytes of each unfinished copy. */
  readonly #copied = new Map<string, number>()

  override catchesUp = (brokerId: number, partition: Partition): boolean => {
    if (!partition.addingReplicas.includes(brokerId)) return true
    const key = keyOf(brokerId, partition)
    const copied = this.#copied.get(key) ?? 0
    const spare = this.#mayPause(partition) ? this.#spareOn(brokerId) : Infinity
    const bytes = Math.max(0, Math.min(this.bytesPerTick(), this.sizeOf(partition) - copied, spare))
    this.#copied.set(key, copied + bytes)
    this.work += bytes
    if (copied + bytes < this.sizeOf(partition)) return false
    this.#copied.delete(key)
    return true
  }

  usedOn(brokerId: number): number {
    const { partitions } = this.image.partitions.rows.on(brokerId)
    return partitions.reduce((sum, partition) => sum + this.#bytesOf(brokerId, partition), 0)
  }

  override isPaused(brokerId: number, partition: Partition): boolean {
    return isCopying(brokerId, partition) && this.#mayPause(partition) && this.#spareOn(brokerId) <= 0
  }

  protected override report(brokerId: number): void {
    const { partitions } = this.image.partitions.rows.on(brokerId)
    const copying = partitions.filter((partition) => isCopying(brokerId, partition))
    for (const key of this.#copied.keys()) {
      if (!key.startsWith(`${brokerId} `) || copying.some((each) => keyOf(brokerId, each) === key)) continue
      this.#copied.delete(key)
      this.drops.set(key, (this.drops.get(key) ?? 0) + 1)
    }
    const usableBytes = this.capacities.get(brokerId)
    const copies = copying.map((partition) => ({
      topicId: partition.topicId,
      partitionId: partition.partitionId,
      lag: this.sizeOf(partition) - this.#bytesOf(brokerId, partition),
      bytes: this.#bytesOf(brokerId, partition),
      isPaused: this.isPaused(brokerId, partition),
    }))
    const { brokerEpoch } = this.image.brokers.get(brokerId)!
    const room = usableBytes === undefined ? null : { usableBytes, spareBytes: this.#spareOn(brokerId) }
    assert.equal(this.run('reportBalancerCopies', { brokerId, brokerEpoch, room, copies }), undefined)
  }

  #bytesOf(brokerId: number, partition: Partition): number {
    if (!isCopying(brokerId, partition)) return this.sizeOf(partition)
    return this.#copied.get(keyOf(brokerId, partition)) ?? 0
  }

  #spareOn(brokerId: number): number {
    const capacity = this.capacities.get(brokerId)
    return capacity === undefined ? Infinity : Math.floor(0.9 * capacity) - this.usedOn(brokerId)
  }

  #mayPause(partition: Partition): boolean {
    return (
      ownMoves.get(this.image, moveKey(partition)) !== undefined &&
      !isBelowMinimum(partition, minimumOf(this.image, partition.topicId))
    )
  }
}

function isCopying(brokerId: number, { addingReplicas, isr }: Partition): boolean {
  return addingReplicas.includes(brokerId) && !isr.includes(brokerId)
}

function keyOf(brokerId: number, partition: Partition): string {
  return `${brokerId} ${moveKey(partition)}`
}

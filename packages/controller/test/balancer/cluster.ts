import assert from 'node:assert/strict'
import type { Execute } from '@quorate/store'
import type { Controller } from '../../src/definition.ts'
import type { ControllerSettings } from '../../src/operations/settings.ts'
import { isActive } from '../../src/state/activity.ts'
import { drainedBrokers } from '../../src/state/balancer-rows.ts'
import { completeReplicas } from '../../src/state/comparison.ts'
import { isOfflineDirectory, replicaDirectory } from '../../src/state/offline-directory.ts'
import type { Partition } from '../../src/state/partition.ts'
import { isReassigning, targetOf } from '../../src/state/reassigning.ts'
import { TestCluster } from '../plane/cluster.ts'

export const replaceAfterMs = 60_000

/** A controller with the balancer, and scripted brokers. Each run of the balancer is checked against the rules of every move. */
export class BalancedCluster extends TestCluster {
  readonly running = new Set<number>()
  /** The replicas that the balancer has added. */
  copies = 0
  /** The partitions that the balancer has changed. */
  changes = 0
  /** The replicas that a broker may be catching up on, once it has got a new one. */
  maxReceived = Infinity
  /** Grows while copies advance without a change of the metadata. */
  work = 0
  /** Whether a follower catches up in this tick. */
  catchesUp: (brokerId: number, partition: Partition) => boolean = () => true

  constructor(brokers: readonly number[], settings: ControllerSettings = {}, haveStorage = true) {
    super({ brokers, haveStorage, settings: { balancer: { replaceAfterMs }, ...settings } })
    for (const id of brokers) this.running.add(id)
  }

  get status() {
    return this.run('describeBalancer') as Awaited<ReturnType<Execute<Controller>['describeBalancer']>>
  }

  get moving(): Partition[] {
    return [...this.image.partitions].filter(isReassigning)
  }

  add(brokerId: number, more: object = {}): void {
    this.register(brokerId, more)
    this.start(brokerId)
  }

  start(brokerId: number): void {
    this.beat(brokerId)
    this.running.add(brokerId)
  }

  stop(brokerId: number): void {
    this.beat(brokerId, { wantFence: true })
    this.running.delete(brokerId)
  }

  remove(brokerId: number): void {
    this.run('unregisterBroker', { brokerId })
    this.running.delete(brokerId)
  }

  drain(brokerId: number, drained = true): unknown {
    return this.run('alterBrokerDrain', { brokerId, drained })
  }

  topic(name: string, numPartitions: number, replicationFactor: number): void {
    this.run('createTopics', { topics: [{ name, numPartitions, replicationFactor }] })
  }

  /** Has a broker report the directory of one replica. */
  assign(brokerId: number, { topicId, partitionId }: Partition, id: string): void {
    const { brokerEpoch } = this.image.brokers.get(brokerId)!
    const topics = [{ topicId, partitions: [{ partitionIndex: partitionId }] }]
    this.run('assignReplicasToDirectories', { brokerId, brokerEpoch, directories: [{ id, topics }] })
  }

  tick(elapsedMs = 500): void {
    this.upMs += elapsedMs
    for (const id of this.running) this.beat(id)
    this.run('fenceSilentBrokers')
    for (const partition of this.image.partitions) this.#replicate(partition)
    for (const id of this.running) this.report(id)
    const { rows } = this.image.partitions
    this.run('runBalancer')
    for (const { before, after } of this.image.partitions.rows.since(rows)) this.#check(before!, after!)
  }

  /** Ticks until no partition changes any more. */
  settle(): void {
    for (let ticks = 0, quiet = 0; quiet < 3; ticks++) {
      assert.ok(ticks < 2_000, 'the balancer comes to rest')
      const { rows } = this.image.partitions
      const { work } = this
      this.tick()
      quiet = rows === this.image.partitions.rows && work === this.work ? quiet + 1 : 0
    }
  }

  replicasOn(brokerId: number): number {
    return this.image.partitions.rows.on(brokerId).partitions.length
  }

  preferredOn(brokerId: number): number {
    return [...this.image.partitions].filter(({ replicas }) => replicas[0] === brokerId).length
  }

  isPaused(_brokerId: number, _partition: Partition): boolean {
    return false
  }

  /** A broker's turn to report its copies. */
  protected report(_brokerId: number): void {}

  #replicate(partition: Partition): void {
    const { topicId, partitionId, replicas, isr, leader } = partition
    const isInSync = (id: number): boolean =>
      isActive(this.image, id) &&
      !isOfflineDirectory(replicaDirectory(partition, id) ?? '') &&
      (isr.includes(id) || this.catchesUp(id, partition))
    const next = replicas.filter(isInSync)
    if (!this.running.has(leader) || (next.length === isr.length && next.every((id) => isr.includes(id))))
      return
    this.sync(this.image.topics.get(topicId)!.name, partitionId, next)
  }

  #check(before: Partition, after: Partition): void {
    this.changes += 1
    assert.notEqual(before.leader, -1, 'a partition without a leader does not move')
    assert.notEqual(after.leader, -1, 'a partition keeps a leader')
    assert.equal(new Set(targetOf(after)).size, targetOf(before).length, 'the replication factor stays')
    // The end of a reassignment removes the replicas that have been replaced.
    if (isReassigning(after) || before.addingReplicas.every((id) => !before.isr.includes(id)))
      for (const id of completeReplicas(before))
        assert.ok(after.replicas.includes(id), 'no in-sync or eligible replica is dropped')
    for (const id of after.replicas.filter((each) => !before.replicas.includes(each))) {
      this.copies += 1
      const lagging = this.image.partitions.rows
        .on(id)
        .partitions.filter(
          (each) => each.leader !== -1 && targetOf(each).includes(id) && !each.isr.includes(id),
        )
        .filter((each) => !this.isPaused(id, each))
      assert.ok(lagging.length <= this.maxReceived, 'copies are limited')
      assert.ok(
        isActive(this.image, id) && !drainedBrokers(this.image).includes(id),
        `broker ${id} may receive`,
      )
    }
  }
}

export function spread(counts: readonly number[]): number {
  return Math.max(...counts) - Math.min(...counts)
}

export function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index + 1)
}

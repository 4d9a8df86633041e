import { moveKey } from '../../../state/balancer-rows.ts'
import { OfflineDirectory, replicaDirectory } from '../../../state/offline-directory.ts'
import type { Partition } from '../../../state/partition.ts'
import { targetOf } from '../../../state/reassigning.ts'
import { type Reported, reportsOf } from '../copy-reports.ts'
import type { BrokerRole } from '../planner/input.ts'
import type { CopyLimits } from './copy-limits.ts'
import { isGivenUp } from './dispatch.ts'
import { Durations } from './durations.ts'
import { LagTrend } from './lag-trend.ts'
import { overdueMs } from './options.ts'
import { pausedOn } from './paused-copies.ts'

/** What the balancer's reassignments are doing. */
export interface Progress {
  /** The brokers that receive a copy which is neither stopped nor stalled. */
  readonly receivers: ReadonlySet<number>
  readonly stall: string | undefined
}

/** Times the balancer's reassignments, and counts their copies against the limits. */
export class RunningMoves {
  readonly #ages = new Durations<string>()
  #trends = new Map<string, LagTrend>()

  review(
    tx: Reported,
    running: readonly Partition[],
    roles: readonly BrokerRole[],
    limits: CopyLimits,
    up: number,
  ): Progress {
    const keys = running.map((partition) => `${moveKey(partition)}:${partition.addingReplicas.join()}`)
    this.#ages.update(keys, up)
    this.#trends = new Map(keys.map((key) => [key, this.#trends.get(key) ?? new LagTrend()]))
    const brokers = new Map(roles.map((broker) => [broker.brokerId, broker]))
    const receivers = new Set<number>()
    let stall: string | undefined
    for (const [index, partition] of running.entries()) {
      const { topicId, partitionId, leader, isr, addingReplicas } = partition
      const isOverdue = this.#ages.of(keys[index]!) >= overdueMs
      const lags = (id: number): boolean => !isr.includes(id)
      const receiver = addingReplicas.find(lags) ?? targetOf(partition).find(lags) ?? targetOf(partition)[0]!
      const broker = brokers.get(receiver)
      const trend = this.#trends.get(keys[index]!)!
      trend.update(reportsOf(tx).get(receiver)?.copies.get(moveKey(partition))?.lag, up)
      const isStalled = isOverdue && up - trend.shrunkMs >= overdueMs
      const paused = pausedOn(tx, partition)
      if (paused !== undefined && replicaDirectory(partition, paused) !== OfflineDirectory.diskFull)
        limits.countPaused(paused)
      const stop = stopOf(partition, receiver, paused)
      if (stop === undefined && !isGivenUp(broker) && broker?.role !== 'away') {
        limits.countRunning(leader, receiver, isOverdue)
        if (!isStalled) receivers.add(receiver)
      }
      if (stop === undefined && !isStalled) continue
      const cause =
        stop ??
        `has run for over ${overdueMs / 60_000} minutes; unless the partition is that large, check why broker ${receiver} does not catch up with broker ${leader}`
      stall ??= `the move of ${tx.topics.get(topicId)?.name ?? topicId}-${partitionId} ${cause}`
    }
    return { receivers, stall }
  }
}

/** Why a copy certainly does not advance. */
function stopOf(partition: Partition, receiver: number, paused: number | undefined): string | undefined {
  if (partition.leader === -1) return 'waits for a leader; run quorate describe partitions for the remedy'
  const directory = replicaDirectory(partition, receiver)
  if (directory === OfflineDirectory.diskFull)
    return `waits for broker ${receiver}, whose disk is full; free space, or drain it`
  if (paused !== undefined)
    return `waits for broker ${paused}, whose disk has less than a tenth free; free space, or add a broker`
  if (directory !== OfflineDirectory.suspended) return undefined
  return `waits for broker ${receiver}, which has suspended the replica; resume the replica, or drain the broker`
}

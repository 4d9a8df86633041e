import { moveKey } from '../../../state/balancer-rows.ts'
import { isOfflineDirectory, OfflineDirectory, replicaDirectory } from '../../../state/offline-directory.ts'
import type { Partition } from '../../../state/partition.ts'
import { hasTarget, isReassigning, targetOf } from '../../../state/reassigning.ts'
import type { PlanInput } from './input.ts'
import { type Host, Layout } from './layout.ts'
import { type Cause, Obstacles } from './obstacles.ts'
import { readUnits, type Steps } from './steps.ts'

/** What one scan of the partitions finds. */
export interface Survey {
  /** A partition that is being reassigned counts with its target. Otherwise the next plan would overshoot. */
  readonly layout: Layout
  /** The partitions with a replica to replace, by the size of their ISR. */
  readonly needy: readonly (readonly number[] | undefined)[]
  /** The balancer's own reassignments. */
  readonly moving: ReadonlyMap<number, Partition>
  readonly obstacles: Obstacles
}

export function* survey(input: PlanInput): Steps<Survey> {
  const layout = new Layout(input.brokers, input.rows.size)
  const needy: number[][] = []
  const moving = new Map<number, Partition>()
  const obstacles = new Obstacles()
  const hostOf = (brokerId: number): Host => layout.host(brokerId)
  for (const partition of input.rows) {
    if (layout.budget.spend(readUnits)) yield
    const hosts = targetOf(partition).map(hostOf)
    const cause = whyFixed(input, partition, hosts)
    const hasOffline = partition.directories.some(isOfflineDirectory)
    const isHeld = hasOffline && (isReassigning(partition) || partition.directories.some(isFaulty))
    const number = layout.add(partition.topicId, hosts, cause === undefined && !isHeld)
    if (hasOffline) markFull(layout, partition)
    if (cause !== undefined) {
      for (const host of hosts) if (host.isLeaving) obstacles.add(cause, layout, number, host)
      continue
    }
    if (isReassigning(partition)) moving.set(number, partition)
    if (isReassigning(partition) || hosts.some(isLeaving)) (needy[partition.isr.length] ??= []).push(number)
  }
  return { layout, needy, moving, obstacles }
}

const isLeaving = (host: Host): boolean => host.isLeaving
/** A replica on a full disk is intact, so its partition can move. */
const isFaulty = (directory: string): boolean =>
  isOfflineDirectory(directory) && directory !== OfflineDirectory.diskFull
const isBare = (host: Host): boolean => host.role === 'bare'

function whyFixed(input: PlanInput, partition: Partition, hosts: readonly Host[]): Cause | undefined {
  if (partition.leader === -1) return 'leaderless'
  if (input.exemptTopicIds.has(partition.topicId)) return 'exempt'
  if (isReassigning(partition) && !hasTarget(partition, input.ownTargets.get(moveKey(partition)) ?? []))
    return 'reassigning'
  return hosts.some(isBare) ? 'bare' : undefined
}

function markFull(layout: Layout, partition: Partition): void {
  for (const brokerId of partition.replicas) {
    const host = layout.host(brokerId)
    const isFull = replicaDirectory(partition, brokerId) === OfflineDirectory.diskFull
    if (isFull && (host.role === 'target' || host.role === 'busy')) host.role = 'full'
  }
}

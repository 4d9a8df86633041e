import { OfflineDirectory } from '@quorate/controller'
import { doubtedReplicas } from '@quorate/controller/internal'
import { directoryOf, isOffline, type Partition } from '../../delta-applier/local-partitions.ts'
import { mustReport, type Repair } from '../partition/repair-plan.ts'

/** What decides whether a replica is in service. */
export interface ReplicaCondition {
  readonly brokerId: number
  readonly repair: Repair | undefined
  readonly isDiskFull: boolean
}

/**
 * The directory that the controller must record for a replica: an `OfflineDirectory`, `'online'` for one of the broker's own, or
 * `undefined` if the metadata is right.
 */
export function wantedDirectory(partition: Partition, condition: ReplicaCondition): string | undefined {
  const { brokerId, repair, isDiskFull } = condition
  const current = directoryOf(partition, brokerId)
  const isOffered = repair?.isCandidate === true && partition.leader < 0
  if (repair !== undefined && !isOffered)
    return mustReport(repair, partition, brokerId) ? OfflineDirectory.damaged : undefined
  if (current === OfflineDirectory.held || doubtedReplicas(partition).includes(brokerId)) return undefined
  if (!isDiskFull || isNeeded(partition, brokerId)) return 'online'
  return current === OfflineDirectory.diskFull ? undefined : OfflineDirectory.diskFull
}

/** A partition is better led from a full disk than not at all: it still serves reads, and its records can be deleted. */
function isNeeded(partition: Partition, brokerId: number): boolean {
  const { leader, isr } = partition
  if (leader !== brokerId) return leader < 0
  return !isr.some((id) => id !== brokerId && !isOffline(directoryOf(partition, id)))
}

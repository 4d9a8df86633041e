import { OfflineDirectory } from '@quorate/controller'
import { directoryOf, type Partition } from '../../delta-applier/local-partitions.ts'

/** The progress of replacing a damaged replica. It is not stored: the names of the logs and the metadata restart it. */
export interface Repair {
  /** The leader of this epoch may believe that the replica still has its records; -1 if no leader does. */
  readonly suspectEpoch: number
  /** The leader epoch in which the controller was last told. */
  reportedEpoch: number
  /** The replica's own log is a new copy, and the damaged one has been set aside. */
  isSetAside: boolean
  /** The replica fetches into its new copy. */
  isCopying: boolean
  /** The damage was found before the broker started, so the operator may have salvaged the log since. */
  mayBeSalvaged: boolean
  /** At some time no other replica had every committed record, so the damaged copy may hold some that are nowhere else. */
  wasLastCopy: boolean
  /** The log is salvaged and readable, and can be elected. If another replica leads instead, it is copied again. */
  isCandidate?: boolean
}

/** What a repair can do next: begin a new copy, end with it, check whether the damaged log has been salvaged, or lead with it. */
export function nextStep(
  { isCopying, isCandidate, mayBeSalvaged, suspectEpoch }: Repair,
  partition: Partition,
  brokerId: number,
  isRegistered: (brokerId: number) => boolean,
): 'accept' | 'copy' | 'finish' | 'verify' | undefined {
  const { isr, leader, leaderEpoch, directories } = partition
  if (isCandidate) return leader === brokerId ? 'accept' : undefined
  if (isCopying && isr.includes(brokerId)) return 'finish'
  // The log must stay as it is until the controller can no longer elect it.
  if (directoryOf(partition, brokerId) !== OfflineDirectory.damaged) return undefined
  // From here on, only a fetch into the new copy can bring the replica back into the ISR.
  if (leader >= 0)
    return !isCopying && !isr.includes(brokerId) && leaderEpoch > suspectEpoch ? 'copy' : undefined
  const isUndecided = directories.includes(OfflineDirectory.held)
  return mayBeSalvaged && !isUndecided && !hasOtherCopy(partition, brokerId, isRegistered)
    ? 'verify'
    : undefined
}

/**
 * Whether the controller must be told of the damage, or told again. In the metadata that release 0.3 has stored, no new leader
 * epoch follows the report, and the replica may be back in the ISR.
 */
export function mustReport(repair: Repair, partition: Partition, brokerId: number): boolean {
  const { isr, leader, leaderEpoch } = partition
  if (repair.isCandidate) return false
  if (directoryOf(partition, brokerId) !== OfflineDirectory.damaged) return true
  if (repair.isCopying || repair.reportedEpoch >= leaderEpoch) return false
  return isr.includes(brokerId) || (leader >= 0 && leaderEpoch <= repair.suspectEpoch)
}

const suspect: ReadonlySet<string | undefined> = new Set([OfflineDirectory.damaged, OfflineDirectory.inDoubt])

/** Whether a replica on another registered broker is known to have every committed record. */
export function hasOtherCopy(
  partition: Partition,
  brokerId: number,
  isRegistered: (brokerId: number) => boolean,
): boolean {
  return [...partition.isr, ...partition.eligibleLeaderReplicas].some(
    (id) => id !== brokerId && isRegistered(id) && !suspect.has(directoryOf(partition, id)),
  )
}

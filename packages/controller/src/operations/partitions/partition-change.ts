import type { NewRow } from '@quorate/store'
import { OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'
import type { PartitionChange } from '../../state/partitions.ts'

/** How a leader is elected: the preferred replica, any replica with all committed records, or any live replica. */
export type Election = 'preferred' | 'online' | 'unclean'

/** The requested state of a partition. Absent fields are unchanged. */
export interface PartitionTarget {
  readonly isr?: readonly number[]
  readonly replicas?: readonly number[]
  readonly removingReplicas?: readonly number[]
  readonly addingReplicas?: readonly number[]
  readonly directories?: readonly string[]
  readonly leaderRecoveryState?: number
  /** @default 'online' */
  readonly election?: Election
  /** A broker that restarted without its data. */
  readonly lostReplica?: number
}

/** What a change depends on beside the partition. */
export interface PartitionRules {
  /** Whether a broker may currently lead its replica in `directory`. */
  readonly canLead: (brokerId: number, directory: string | undefined) => boolean
  /** The log directory that a new replica gets on a broker. */
  readonly directoryOf: (brokerId: number) => string
  /** The ISR size below which nothing is committed. */
  readonly minInsyncReplicas: number
  /** Whether eligible leader replicas are enabled (KIP-966). */
  readonly hasEligibleLeaders: boolean
  /** Whether a last leader that may have lost records waits for `reportLogEnds`. Kafka elects it. */
  readonly comparesLogs: (brokerId: number) => boolean
}

/** The fields of KRaft's PartitionChangeRecord. */
export type Change = NewRow<typeof PartitionChange.fields>

/**
 * Computes the change that takes a partition to its target, and elects its leader: Kafka's `PartitionChangeBuilder`.
 *
 * Any change also completes a reassignment whose new replicas are in the ISR.
 *
 * @returns undefined if nothing changes
 */
export function partitionChange(
  before: Partition,
  target: PartitionTarget,
  rules: PartitionRules,
): Change | undefined {
  const assignment = completed({
    isr: target.isr ?? before.isr,
    replicas: target.replicas ?? before.replicas,
    removingReplicas: target.removingReplicas ?? before.removingReplicas,
    addingReplicas: target.addingReplicas ?? before.addingReplicas,
  })
  const eligible = eligibleLeaders(before, assignment, target.lostReplica, rules)
  const { leader, isUnclean } = elect(before, assignment, eligible, target.election ?? 'online', rules)
  const kept = keptIsr(before, assignment, target.lostReplica, rules)
  // A leader elected from outside the ISR becomes its only member.
  const isr = leader !== -1 && (isUnclean || assignment.isr.length === 0) ? [leader] : kept
  const isRemoved = before.replicas.some((id) => !assignment.replicas.includes(id))
  return changed(before, {
    // Start a new leader epoch, so that a removed replica stops following this leader.
    leader: leader === before.leader && !isRemoved ? undefined : leader,
    isr,
    replicas: assignment.replicas,
    removingReplicas: assignment.removingReplicas,
    addingReplicas: assignment.addingReplicas,
    eligibleLeaderReplicas: isUnclean ? [] : eligible.filter((id) => !isr.includes(id)),
    lastKnownElr:
      rules.hasEligibleLeaders || isr.length === 0 ? lastKnown(before, leader, rules) : before.lastKnownElr,
    leaderRecoveryState: isUnclean ? 1 : (target.leaderRecoveryState ?? before.leaderRecoveryState),
    directories: directoriesFor(
      before.replicas,
      target.directories ?? before.directories,
      assignment.replicas,
      rules,
    ),
  })
}

interface Assignment {
  readonly isr: readonly number[]
  readonly replicas: readonly number[]
  readonly removingReplicas: readonly number[]
  readonly addingReplicas: readonly number[]
}

/** Completes a reassignment once all target replicas are in the ISR. */
function completed(assignment: Assignment): Assignment {
  const { removingReplicas, addingReplicas } = assignment
  if (removingReplicas.length + addingReplicas.length === 0) return assignment
  const stays = (id: number): boolean => !removingReplicas.includes(id)
  const isr = assignment.isr.filter(stays)
  const replicas = assignment.replicas.filter(stays)
  if (replicas.length === 0 || !replicas.every((id) => isr.includes(id))) return assignment
  return { isr, replicas, removingReplicas: [], addingReplicas: [] }
}

/** The replicas outside the ISR that have every committed record: those that left it when it was too small to commit more. */
function eligibleLeaders(
  before: Partition,
  { isr, replicas }: Assignment,
  lostReplica: number | undefined,
  { minInsyncReplicas, hasEligibleLeaders }: PartitionRules,
): readonly number[] {
  if (!hasEligibleLeaders || isr.length >= minInsyncReplicas) return []
  const known = new Set([...before.eligibleLeaderReplicas, ...before.isr])
  const isEligible = (id: number): boolean =>
    replicas.includes(id) &&
    !isr.includes(id) &&
    id !== lostReplica &&
    replicaDirectory(before, id) !== OfflineDirectory.damaged
  return [...known].filter(isEligible).toSorted((a, b) => a - b)
}

function elect(
  before: Partition,
  { isr, replicas }: Assignment,
  eligible: readonly number[],
  election: Election,
  rules: PartitionRules,
): { readonly leader: number; readonly isUnclean: boolean } {
  const canLead = (id: number): boolean => rules.canLead(id, before.directories[before.replicas.indexOf(id)])
  const complete = isr.length > 0 ? isr : eligible
  const isFit = (id: number): boolean => complete.includes(id) && canLead(id)
  const favored = election === 'preferred' && isFit(replicas[0]!) ? replicas[0]! : before.leader
  const leader = isFit(favored) ? favored : replicas.find(isFit)
  if (leader !== undefined) return { leader, isUnclean: false }
  const [last] = before.lastKnownElr
  if (rules.hasEligibleLeaders && complete.length === 0 && last !== undefined && canLead(last)) {
    const isCompared = election !== 'unclean' && replicas.length > 1 && rules.comparesLogs(last)
    if (!isCompared) return { leader: last, isUnclean: true }
  }
  const any = election === 'unclean' ? replicas.find((id) => canLead(id)) : undefined
  return any === undefined ? { leader: -1, isUnclean: false } : { leader: any, isUnclean: true }
}

/** Without eligible leader replicas, the last member stays in the ISR, unless it has lost records and the logs can be compared. */
function keptIsr(
  before: Partition,
  { isr, replicas }: Assignment,
  lostReplica: number | undefined,
  { hasEligibleLeaders, comparesLogs }: PartitionRules,
): readonly number[] {
  if (isr.length > 0 || hasEligibleLeaders) return isr
  const hasLost = (id: number): boolean =>
    id === lostReplica || replicaDirectory(before, id) === OfflineDirectory.damaged
  return before.isr.filter((id) => !(replicas.length > 1 && hasLost(id) && comparesLogs(id)))
}

/** The last leader of a leaderless partition; empty while it has a leader. */
function lastKnown(
  { leader: led, isr, lastKnownElr }: Partition,
  leader: number,
  { hasEligibleLeaders }: PartitionRules,
): readonly number[] {
  if (leader !== -1) return []
  if (!hasEligibleLeaders && isr.length > 0) return isr
  return led === -1 ? lastKnownElr : [led]
}

/** Each replica keeps its log directory. */
function directoriesFor(
  known: readonly number[],
  directories: readonly string[],
  replicas: readonly number[],
  rules: PartitionRules,
): readonly string[] {
  if (isSame(known, replicas)) return directories
  return replicas.map((id) => directories[known.indexOf(id)] ?? rules.directoryOf(id))
}

/** The fields of `after` that differ from the partition. A given leader is always included. */
function changed(
  before: Partition,
  after: Omit<Partition, `${string}Id` | `${string}Epoch` | 'leader'> & {
    readonly leader: number | undefined
  },
): Change | undefined {
  const change: { -readonly [Name in keyof Change]: Change[Name] } = {
    topicId: before.topicId,
    partitionId: before.partitionId,
  }
  // Fields are named explicitly for speed: a broker failure changes a hundred thousand partitions.
  const { leader, isr, replicas, removingReplicas, addingReplicas } = after
  const { eligibleLeaderReplicas: eligible, lastKnownElr, leaderRecoveryState, directories } = after
  if (leader !== undefined) change.leader = leader
  if (!isSame(before.isr, isr)) change.isr = isr
  if (!isSame(before.replicas, replicas)) change.replicas = replicas
  if (!isSame(before.removingReplicas, removingReplicas)) change.removingReplicas = removingReplicas
  if (!isSame(before.addingReplicas, addingReplicas)) change.addingReplicas = addingReplicas
  if (!isSame(before.eligibleLeaderReplicas, eligible)) change.eligibleLeaderReplicas = eligible
  if (!isSame(before.lastKnownElr, lastKnownElr)) change.lastKnownElr = lastKnownElr
  if (before.leaderRecoveryState !== leaderRecoveryState) change.leaderRecoveryState = leaderRecoveryState
  if (!isSame(before.directories, directories)) change.directories = directories
  return Object.keys(change).length > 2 ? change : undefined
}

function isSame<Item>(a: readonly Item[], b: readonly Item[]): boolean {
  return a === b || (a.length === b.length && a.every((one, i) => one === b[i]))
}

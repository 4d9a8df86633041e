import type { NewRow } from '@quorate/store'
import { isInDoubt } from '../../state/comparison.ts'
import type { Emptiness } from '../../state/emptiness.ts'
import { isBelowMinimum } from '../../state/minimum-isr.ts'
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
  /** A broker that has reported the loss of this replica's data. */
  readonly damagedReplica?: number
}

/** What a change depends on beside the partition. */
export interface PartitionRules {
  /** Whether a broker may currently lead its replica in `directory`, or any replica. */
  readonly canLead: (brokerId: number, directory?: string) => boolean
  readonly isRegistered: (brokerId: number) => boolean
  /** See `logComparison`. Brokers at level 0 get Kafka's rules. */
  readonly comparisonLevel: (brokerId: number) => number
  /** The log directory that a new replica gets on a broker. */
  readonly directoryOf: (brokerId: number) => string
  /** The ISR size below which nothing is committed. */
  readonly minInsyncReplicas: number
  /** Whether eligible leader replicas are enabled (KIP-966). */
  readonly hasEligibleLeaders: boolean
  /** Whether a last leader that may have lost records waits for `reportLogEnds`. Kafka elects it. */
  readonly comparesLogs: boolean
}

/** The fields of KRaft's PartitionChangeRecord. */
export type Change = NewRow<typeof PartitionChange.fields>

/**
 * Computes the change that takes a partition to its target, and elects its leader: Kafka's `PartitionChangeBuilder`.
 *
 * Any change also completes a reassignment whose new replicas are in the ISR.
 *
 * @param emptiness - absent if no replica is or was empty
 * @returns undefined if nothing changes
 */
export function partitionChange(
  before: Partition,
  target: PartitionTarget,
  rules: PartitionRules,
  emptiness?: Emptiness,
): Change | undefined {
  const wanted = target.isr ?? before.isr
  const present = wanted.filter((id) => !isAbsent(before, id, rules))
  const assignment = completed(
    {
      isr: keepsAbsent(present, rules) ? wanted : present,
      replicas: target.replicas ?? before.replicas,
      removingReplicas: target.removingReplicas ?? before.removingReplicas,
      addingReplicas: target.addingReplicas ?? before.addingReplicas,
    },
    present,
  )
  const eligible = eligibleLeaders(before, assignment, target.lostReplica, rules, emptiness?.returned)
  const { election = 'online' } = target
  const usual = elect(before, assignment, eligible, election, rules)
  const { leader, isUnclean } = emptiness?.empty.includes(usual.leader)
    ? (insteadOfEmpty(before, assignment, emptiness, election, rules) ?? usual)
    : usual
  const kept = keptIsr(before, assignment, target.lostReplica, rules)
  // A leader elected from outside the ISR becomes its only member.
  const isr = leader !== -1 && (isUnclean || assignment.isr.length === 0) ? [leader] : kept
  const isRemoved = before.replicas.some((id) => !assignment.replicas.includes(id))
  const directories = directoriesFor(
    before.replicas,
    target.directories ?? before.directories,
    assignment.replicas,
    rules,
  )
  // Under a leader, a replica in doubt catches up like any other.
  const staysEligible = (id: number): boolean =>
    !isr.includes(id) && (leader === -1 || !isInDoubt(before, id))
  // The election may have made the ISR large enough to commit records that the other replicas lack.
  const mayCommit = isUnclean || isr.length >= rules.minInsyncReplicas
  const known =
    rules.hasEligibleLeaders || isr.length === 0 ? lastKnown(before, leader, rules) : before.lastKnownElr
  const eligibleLeaderReplicas = mayCommit ? [] : eligible.filter(staysEligible)
  // A leader also commits below the minimum while a reassignment adds the replicas that it lacks.
  const isStopped = (): boolean =>
    leader === -1 || isBelowMinimum({ ...assignment, isr, eligibleLeaderReplicas }, rules.minInsyncReplicas)
  const awaited =
    emptiness && rules.hasEligibleLeaders && !mayCommit && isStopped()
      ? completeOnMissingDisks(before, emptiness)
      : []
  return changed(before, {
    // Start a new leader epoch, so that a removed replica stops following this leader.
    leader: leader === before.leader && !isRemoved ? undefined : leader,
    isr,
    replicas: assignment.replicas,
    removingReplicas: assignment.removingReplicas,
    addingReplicas: assignment.addingReplicas,
    eligibleLeaderReplicas,
    lastKnownElr:
      awaited.length === 0
        ? known
        : [...new Set([...known, ...awaited.filter((id) => assignment.replicas.includes(id))])],
    leaderRecoveryState: isUnclean ? 1 : (target.leaderRecoveryState ?? before.leaderRecoveryState),
    directories:
      isUnclean && isInDoubt(before, leader)
        ? directories.with(assignment.replicas.indexOf(leader), rules.directoryOf(leader))
        : directories,
  })
}

/** Whether the logs of `replicas` are compared, now that the one on a broker may have lost records or is gone. */
export function isCompared(replicas: readonly number[], brokerId: number, rules: PartitionRules): boolean {
  const reports = (id: number): boolean => rules.comparisonLevel(id) > 0
  if (!rules.comparesLogs || replicas.length === 1) return false
  return rules.isRegistered(brokerId) ? reports(brokerId) : replicas.some(reports)
}

/** Whether a member of the ISR cannot take part in replication for now, although it may have every committed record. */
function isAbsent(before: Partition, brokerId: number, rules: PartitionRules): boolean {
  return isInDoubt(before, brokerId) || (rules.comparisonLevel(brokerId) > 1 && !rules.canLead(brokerId))
}

/**
 * Absent members stay in the ISR until its leader removes them, which proves that it has outlived them. If the controller did, a
 * broker that died in the same power cut could end up as the only eligible leader. With no member left to lead, all become eligible.
 */
function keepsAbsent(present: readonly number[], rules: PartitionRules): boolean {
  return present.length > 0 ? present.every((id) => rules.comparisonLevel(id) > 1) : !rules.hasEligibleLeaders
}

interface Assignment {
  readonly isr: readonly number[]
  readonly replicas: readonly number[]
  readonly removingReplicas: readonly number[]
  readonly addingReplicas: readonly number[]
}

/** Completes a reassignment once the added replicas are in sync. It waits for the others only if the ISR would shrink without them. */
function completed(assignment: Assignment, inSync: readonly number[]): Assignment {
  const { removingReplicas, addingReplicas } = assignment
  if (removingReplicas.length + addingReplicas.length === 0) return assignment
  const stays = (id: number): boolean => !removingReplicas.includes(id)
  const isr = assignment.isr.filter(stays)
  const replicas = assignment.replicas.filter(stays)
  const remaining = inSync.filter(stays).length
  const needed = Math.min(replicas.length, assignment.isr.length - addingReplicas.length)
  if (remaining < Math.max(1, needed) || !addingReplicas.every((id) => inSync.includes(id))) return assignment
  return { isr, replicas, removingReplicas: [], addingReplicas: [] }
}

/** The replicas outside the ISR that have every committed record: those that left it when it was too small to commit more. */
function eligibleLeaders(
  before: Partition,
  { isr, replicas }: Assignment,
  lostReplica: number | undefined,
  rules: PartitionRules,
  returned: number | undefined,
): readonly number[] {
  if (!rules.hasEligibleLeaders || isr.length >= rules.minInsyncReplicas) return []
  const complete = before.lastKnownElr.filter((id) => id === returned)
  const known = new Set([...before.eligibleLeaderReplicas, ...before.isr, ...complete])
  const isEligible = (id: number): boolean =>
    replicas.includes(id) &&
    !isr.includes(id) &&
    (id !== lostReplica || complete.includes(id)) &&
    (rules.isRegistered(id) || !isCompared(replicas, id, rules)) &&
    replicaDirectory(before, id) !== OfflineDirectory.damaged
  return [...known].filter(isEligible).toSorted((a, b) => a - b)
}

interface Elected {
  readonly leader: number
  readonly isUnclean: boolean
}

function elect(
  before: Partition,
  { isr, replicas }: Assignment,
  eligible: readonly number[],
  election: Election,
  rules: PartitionRules,
): Elected {
  const canLead = (id: number): boolean => rules.canLead(id, before.directories[before.replicas.indexOf(id)])
  const complete = isr.length > 0 ? isr : eligible
  const isFit = (id: number): boolean => complete.includes(id) && canLead(id)
  const favored = election === 'preferred' && isFit(replicas[0]!) ? replicas[0]! : before.leader
  const leader = isFit(favored) ? favored : replicas.find(isFit)
  if (leader !== undefined) return { leader, isUnclean: false }
  const last = lastResort(before, replicas)
  if (rules.hasEligibleLeaders && complete.length === 0 && last !== undefined && canLead(last)) {
    if (election === 'unclean' || !isCompared(replicas, last, rules)) return { leader: last, isUnclean: true }
  }
  // A replica in doubt lacks at most one write.
  const isClosest = (id: number): boolean => isInDoubt(before, id) && rules.canLead(id)
  const any = election === 'unclean' ? (complete.find(isClosest) ?? replicas.find(canLead)) : undefined
  return any === undefined ? { leader: -1, isUnclean: false } : { leader: any, isUnclean: true }
}

/** The replicas that have data would copy an empty leader. @returns undefined if it leads nevertheless */
function insteadOfEmpty(
  before: Partition,
  { replicas }: Assignment,
  { empty, copies, unfinished, mayHaveData }: Emptiness,
  election: Election,
  rules: PartitionRules,
): Elected | undefined {
  // In the order of how much they are likely to have.
  const withData = [...before.lastKnownElr.filter((id) => replicas.includes(id)), ...replicas]
    .filter((id) => !empty.includes(id))
    .concat(copies, unfinished)
  if (!mayHaveData && !withData.some(rules.isRegistered)) return undefined
  if (election !== 'unclean' && rules.comparesLogs) return { leader: -1, isUnclean: false }
  const leader = withData.find((id) => rules.canLead(id, replicaDirectory(before, id)))
  return leader === undefined ? undefined : { leader, isUnclean: true }
}

/** The last leader. If a reassignment has removed it, only a sole replica takes its place, because nothing ranks several. */
function lastResort({ lastKnownElr: [last] }: Partition, replicas: readonly number[]): number | undefined {
  if (last === undefined || replicas.includes(last)) return last
  return replicas.length === 1 ? replicas[0] : undefined
}

/** Without eligible leader replicas, the last member stays in the ISR, unless it has lost records and the logs can be compared. */
function keptIsr(
  before: Partition,
  { isr, replicas }: Assignment,
  lostReplica: number | undefined,
  rules: PartitionRules,
): readonly number[] {
  if (isr.length > 0 || rules.hasEligibleLeaders) return isr
  const hasLost = (id: number): boolean =>
    id === lostReplica || !rules.isRegistered(id) || replicaDirectory(before, id) === OfflineDirectory.damaged
  return before.isr.filter((id) => !(hasLost(id) && isCompared(replicas, id, rules)))
}

/** The replicas whose missing disk has every committed record, as long as the ISR is too small to commit more. */
function completeOnMissingDisks(
  { lastKnownElr, eligibleLeaderReplicas, isr }: Partition,
  { missing }: Emptiness,
): number[] {
  return missing.filter((id) => [lastKnownElr, eligibleLeaderReplicas, isr].some((ids) => ids.includes(id)))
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

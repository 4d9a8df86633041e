import { isActive } from '../../state/activity.ts'
import { addedReplicas } from '../../state/added-replicas.ts'
import type { ClusterView } from '../../state/cluster.ts'
import { completeReplicas, doubtedReplicas, isInDoubt, lacksCompleteReplica } from '../../state/comparison.ts'
import { currentDisk } from '../../state/disks.ts'
import { OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'
import { awaitedDisks, emptyOf, hasOwnData, unfinishedReplicas } from '../../state/emptiness.ts'
import { isCompared, type PartitionRules } from './partition-change.ts'
import { areUnfinished, hasOnlyUnfinishedCopies } from './unfinished-copies.ts'
import { rulesByTopic } from './rules.ts'

/** Why a partition has no leader. */
export interface Waiting {
  /** The brokers that it waits for; none if only an operator can elect a leader. */
  readonly brokers: readonly number[]
  /** Says that, and what an operator can do. The wording may change. */
  readonly message: string
}

/** The replicas of a leaderless partition whose logs must be known before the newest can lead; none if no logs are compared. */
export function comparedReplicas(view: ClusterView, partition: Partition): number[] {
  const { topicId, replicas, lastKnownElr } = partition
  const rules = rulesByTopic(view)(topicId)
  if (hasOnlyUnfinishedCopies(partition, rules)) return []
  if (awaitedDisks(view, partition).length > 0) return []
  const registered = replicas.filter(rules.isRegistered)
  if (lacksCompleteReplica(partition) && isCompared(replicas, lastKnownElr[0]!, rules)) return registered
  const doubted = doubtedReplicas(partition)
  if (doubted.length === 0 || doubted.length < completeReplicas(partition).length)
    return registered.filter((id) => replicaDirectory(partition, id) === OfflineDirectory.held)
  if (doubted.length < rules.minInsyncReplicas) return registered
  // As many disks as the topic relies on are compared, so a replica that was not in sync is worth no wait.
  return registered.filter((id) => doubted.includes(id) || (isActive(view, id) && !isDamaged(partition, id)))
}

/**
 * Explains what a partition without a leader waits for.
 *
 * @internal
 */
export function waitingOf(view: ClusterView, partition: Partition): Waiting {
  const rules = rulesByTopic(view)(partition.topicId)
  const { isRegistered } = rules
  if (hasOnlyUnfinishedCopies(partition, rules)) {
    const originals = partition.replicas.filter((id) => !addedReplicas(partition).includes(id))
    const start = `start ${originals.length === 1 ? 'it' : 'one of them'}, which registers it again`
    return waitFor(
      originals,
      `, because the registered brokers have only unfinished copies; ${start}, or ${electUncleanly}`,
    )
  }
  const disks = awaitedDisks(view, partition)
  if (disks.length > 0) return waitingForDisks(view, partition, disks, rules)
  if (partition.replicas.some((id) => hasOwnData(view, id))) return waitingForData(view, partition, rules)
  const compared = comparedReplicas(view, partition)
  if (compared.length > 0) return comparing(view, partition, compared, rules)
  const complete = completeReplicas(partition).filter((id) => isRegistered(id) && !isInDoubt(partition, id))
  if (partition.replicas.length === 1) {
    const { replicas } = partition
    const remedy = isDamaged(partition, replicas[0]!) ? salvage : 'start it'
    return waitFor(replicas, `, which has the only replica; ${remedy}`)
  }
  if (complete.length > 0) {
    const otherwise = giveUp(complete, partition, rules)
    return complete.length === 1
      ? waitFor(complete, `, which has every committed record; start it, or ${otherwise}`)
      : waitFor(complete, `, which have every committed record; start one of them, or ${otherwise}`)
  }
  const last = partition.lastKnownElr.filter((id) => isRegistered(id) && partition.replicas.includes(id))
  // An eligible replica on an unregistered broker keeps the last leader from being elected.
  return last.length > 0 && completeReplicas(partition).length === 0
    ? waitFor(last, `, which led last; start it, or ${electUncleanly}`)
    : { brokers: [], message: `no replica is known to have every committed record; ${electUncleanly}` }
}

const salvage = 'stop it, run quorate salvage and start it'
const uncleanElection = 'quorate elect-leaders --election-type unclean --topic TOPIC'
const electUncleanly = `start a broker with a replica and run ${uncleanElection}, which can lose records`

/** Says that the application has suspended a broker's replica, if it has. */
export function suspensionOf(view: ClusterView, partition: Partition, brokerId: number): string | undefined {
  const isSuspended =
    replicaDirectory(partition, brokerId) === OfflineDirectory.suspended ||
    (isDamaged(partition, brokerId) && hasOwnData(view, brokerId))
  return isSuspended
    ? `broker ${brokerId} has suspended its replica: repair it, and have the application resume it`
    : undefined
}

function waitingForDisks(
  view: ClusterView,
  partition: Partition,
  brokers: readonly number[],
  rules: PartitionRules,
): Waiting {
  const isCopy = (id: number): boolean => currentDisk(view, view.brokers.get(id))?.isCopy === true
  const diskOf = (id: number): string =>
    `broker ${id} has started on ${isCopy(id) ? 'an older copy of its disk' : 'another disk'}`
  const empty = new Set(emptyOf(view, partition).map(({ brokerId }) => brokerId))
  const registered = partition.replicas.filter(rules.isRegistered)
  const unfinished = unfinishedReplicas(partition).filter((id) => registered.includes(id) && !empty.has(id))
  const behind = registered.filter((id) => !empty.has(id) && !unfinished.includes(id))
  const kept = [behind, registered.filter(isCopy)].find((ids) => ids.length > 0) ?? unfinished
  const away = kept.every((id) => !isActive(view, id)) ? kept : []
  const first = away.length > 0 ? `start broker ${away.join(' or ')}, and then ` : ''
  const outcome =
    kept.length > 0
      ? `keeps only the data of broker ${kept.join(' or ')}`
      : 'keeps only what is on the present disks, which may be nothing'
  const whom = brokers.length === 1 ? 'it' : 'one of them'
  // An unclean election compares no logs.
  const otherwise =
    behind.length > 1 && isCompared(partition.replicas, brokers[0]!, rules)
      ? `stop ${named(brokers)}, and ${giveUp(brokers, partition, rules)}`
      : `${first}run ${uncleanElection} (in a program, electLeaders; with startKafka, the config unclean.leader.election.enable), which ${outcome}`
  return waitFor(
    brokers,
    `: ${brokers.map(diskOf).join(', and ')}; start ${whom} on the disk that it last had in sync, or ${otherwise}`,
  )
}

/** The same as {@link waitingOf}, for an application's data. */
function waitingForData(view: ClusterView, partition: Partition, { isRegistered }: PartitionRules): Waiting {
  const empty = emptyOf(view, partition).map(({ brokerId }) => brokerId)
  const registered = partition.replicas.filter(isRegistered)
  const withData = registered.filter((id) => !empty.includes(id))
  const remedy = (id: number): string | undefined =>
    isActive(view, id) ? suspensionOf(view, partition, id) : `start broker ${id}`
  const remedies = (ids: readonly number[]): string => ids.flatMap((id) => remedy(id) ?? []).join(', or ')
  const listed = completeReplicas(partition)
  const awaited = (listed.length > 0 ? listed : partition.lastKnownElr).filter(
    (id) => (withData.length > 0 ? withData : registered).includes(id) && remedy(id) !== undefined,
  )
  if (awaited.length === registered.length) return waitFor(awaited, `; ${remedies(awaited)}`)
  const behind = withData.filter((id) => !awaited.includes(id))
  const first = behind.every(remedy) ? `${remedies(behind)}, and then ` : ''
  const otherwise =
    behind.length === 0
      ? `run ${uncleanElection}, which elects an empty replica`
      : `${first}run ${uncleanElection}, which keeps only the data of broker ${behind.join(' or ')}`
  if (awaited.length > 0) return waitFor(awaited, `; ${remedies(awaited)}; or ${otherwise}`)
  const lost = empty.length === 0 ? '' : `, and ${named(empty)} may have none of them`
  const message = `no replica is known to have every acknowledged write${lost}; start the last leader on its original disk, or ${otherwise}`
  return { brokers: [], message }
}

function comparing(
  view: ClusterView,
  partition: Partition,
  compared: readonly number[],
  rules: PartitionRules,
): Waiting {
  const isHeld = partition.directories.includes(OfflineDirectory.held)
  const damaged = isHeld ? [] : compared.filter((id) => isDamaged(partition, id))
  const away = compared.filter((id) => !isActive(view, id) && !damaged.includes(id))
  const brokers = [...away, ...damaged].toSorted((a, b) => a - b)
  if (brokers.length === 0) return waitFor(compared, ' to report the ends of the logs')
  const steps = [
    ...(away.length > 0 ? [`start ${named(away)}`] : []),
    ...damaged.map((id) => `broker ${id} has a damaged replica: ${salvage}`),
  ]
  return waitFor(
    brokers,
    `, to compare the logs; ${steps.join('; ')}; or ${giveUp(brokers, partition, rules)}`,
  )
}

function waitFor(brokers: readonly number[], rest: string): Waiting {
  return { brokers, message: `waiting for ${named(brokers)}${rest}` }
}

function giveUp(ids: readonly number[], partition: Partition, rules: PartitionRules): string {
  const others = partition.replicas.filter((id) => rules.isRegistered(id) && !ids.includes(id))
  const election = areUnfinished(others, partition, rules) ? `, and then ${uncleanElection},` : ''
  const commands = ids.map((id) => `quorate brokers unregister ${id}`).join(' and ')
  return `run ${commands}${election} to give up the records that no other broker has`
}

function named(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`
}

function isDamaged(partition: Partition, brokerId: number): boolean {
  return replicaDirectory(partition, brokerId) === OfflineDirectory.damaged
}

import { isActive } from '../../state/activity.ts'
import type { ClusterView } from '../../state/cluster.ts'
import { completeReplicas, doubtedReplicas, isInDoubt, lacksCompleteReplica } from '../../state/comparison.ts'
import { OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'
import { isCompared } from './partition-change.ts'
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
  const isRegistered = (id: number): boolean => view.brokers.get(id) !== undefined
  const compared = comparedReplicas(view, partition)
  if (compared.length > 0) return comparing(view, partition, compared)
  const complete = completeReplicas(partition).filter((id) => isRegistered(id) && !isInDoubt(partition, id))
  if (partition.replicas.length === 1) {
    const { replicas } = partition
    const remedy = isDamaged(partition, replicas[0]!) ? salvage : 'start it'
    return waitFor(replicas, `, which has the only replica; ${remedy}`)
  }
  if (complete.length > 0)
    return complete.length === 1
      ? waitFor(complete, `, which has every committed record; start it, or ${giveUp(complete)}`)
      : waitFor(complete, `, which have every committed record; start one of them, or ${giveUp(complete)}`)
  const last = partition.lastKnownElr.filter((id) => isRegistered(id) && partition.replicas.includes(id))
  // An eligible replica on an unregistered broker keeps the last leader from being elected.
  return last.length > 0 && completeReplicas(partition).length === 0
    ? waitFor(last, `, which led last; start it, or ${electUncleanly}`)
    : { brokers: [], message: `no replica is known to have every committed record; ${electUncleanly}` }
}

const salvage = 'stop it, run quorate salvage and start it'
const electUncleanly =
  'start a broker with a replica and run quorate elect-leaders --election-type unclean --topic TOPIC, which can lose records'

function comparing(view: ClusterView, partition: Partition, compared: readonly number[]): Waiting {
  const isHeld = partition.directories.includes(OfflineDirectory.held)
  const damaged = isHeld ? [] : compared.filter((id) => isDamaged(partition, id))
  const away = compared.filter((id) => !isActive(view, id) && !damaged.includes(id))
  const brokers = [...away, ...damaged].toSorted((a, b) => a - b)
  if (brokers.length === 0)
    return waitFor(compared, ' to report the ends of the logs; upgrade any that runs an earlier release')
  const steps = [
    ...(away.length > 0 ? [`start ${named(away)}`] : []),
    ...damaged.map((id) => `broker ${id} has a damaged replica: ${salvage}`),
  ]
  return waitFor(brokers, `, to compare the logs; ${steps.join('; ')}; or ${giveUp(brokers)}`)
}

function waitFor(brokers: readonly number[], rest: string): Waiting {
  return { brokers, message: `waiting for ${named(brokers)}${rest}` }
}

function giveUp(ids: readonly number[]): string {
  const commands = ids.map((id) => `quorate brokers unregister ${id}`).join(' and ')
  return `run ${commands} to give up the records that no other broker has`
}

function named(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`
}

function isDamaged(partition: Partition, brokerId: number): boolean {
  return replicaDirectory(partition, brokerId) === OfflineDirectory.damaged
}

import { isActive } from '../../state/activity.ts'
import type { Cluster } from '../../state/cluster.ts'
import { logComparison } from '../../state/comparison.ts'
import { configByTopic } from '../configs/effective.ts'
import type { Election, PartitionRules } from './partition-change.ts'

/** A replica's directory before its broker has chosen one. */
const unassignedDirectory = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** These ids name no particular directory, so they are never offline. The second is Kafka's "migrating". */
const anyDirectory: readonly string[] = [unassignedDirectory, 'AAAAAAAAAAAAAAAAAAAAAA']

/** The directory that a new replica gets: the only one that its broker has, or none yet. */
export function directoryOf({ brokers }: Pick<Cluster, 'brokers'>, brokerId: number): string {
  const directories = brokers.get(brokerId)?.logDirs ?? []
  return directories.length === 1 ? directories[0]! : unassignedDirectory
}

/** Whether a log directory of a broker is online. An unassigned one counts as online. */
export function hasDirectory(
  { brokers }: Pick<Cluster, 'brokers'>,
  brokerId: number,
  directory = unassignedDirectory,
): boolean {
  return anyDirectory.includes(directory) || brokers.get(brokerId)?.logDirs.includes(directory) === true
}

/** The current rules for changing a topic's partitions. */
export interface TopicRules extends PartitionRules {
  readonly topicId: string
  /** The election to use when the leader is lost. */
  readonly election: Election
}

/** Looks up the rules of a topic. It is valid while brokers and configs do not change. */
export type RulesByTopic = (topicId: string) => TopicRules

/**
 * The current rules for changing partitions, from topic configs and live brokers. Shared values are looked up once, because a
 * broker failure may affect a hundred thousand topics.
 */
export function rulesByTopic(tx: Cluster): RulesByTopic {
  /** The log directories of each broker; none if it may not lead. */
  const known = new Map<number, ReadonlySet<string>>()
  const canLead: PartitionRules['canLead'] = (brokerId, directory = unassignedDirectory) => {
    let usable = known.get(brokerId)
    if (usable === undefined) {
      usable = new Set(isActive(tx, brokerId) ? [...anyDirectory, ...tx.brokers.get(brokerId)!.logDirs] : [])
      known.set(brokerId, usable)
    }
    return usable.has(directory)
  }
  const directory = (brokerId: number): string => directoryOf(tx, brokerId)
  const hasEligibleLeaders = (tx.features.get('eligible.leader.replicas.version')?.featureLevel ?? 0) > 0
  const minInsyncReplicas = configByTopic(tx, 'min.insync.replicas')
  const unclean = configByTopic(tx, 'unclean.leader.election.enable')
  const comparesLogs = (brokerId: number): boolean =>
    tx.brokers.get(brokerId)?.features.some(({ name }) => name === logComparison.name) === true
  let last: TopicRules | undefined
  return (topicId) => {
    if (last?.topicId === topicId) return last
    const { name } = tx.topics.get(topicId)!
    const least = Number(minInsyncReplicas(name))
    const isUnclean = unclean(name) === 'true'
    last = {
      topicId,
      canLead,
      directoryOf: directory,
      // Kafka uses the first partition's replica count for all.
      minInsyncReplicas:
        least === 1 ? least : Math.min(least, tx.partitions.get([topicId, 0])!.replicas.length),
      hasEligibleLeaders,
      // Such a topic prefers any leader to waiting for a broker.
      comparesLogs: isUnclean ? () => false : comparesLogs,
      election: isUnclean ? 'unclean' : 'online',
    }
    return last
  }
}

import { isActive } from '../../state/activity.ts'
import type { Cluster, ClusterView } from '../../state/cluster.ts'
import { comparisonLevel } from '../../state/comparison.ts'
import { configByTopic } from '../configs/effective.ts'
import type { Election, PartitionRules } from './partition-change.ts'

/** A replica's directory before its broker has chosen one. */
const unassignedDirectory = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** These ids name no particular directory, so they are never offline. The second is Kafka's "migrating". */
const anyDirectory: readonly string[] = [unassignedDirectory, 'AAAAAAAAAAAAAAAAAAAAAA']

/** The directory that a new replica gets: the only one that its broker has, or none yet. */
export function directoryOf({ brokers }: Pick<ClusterView, 'brokers'>, brokerId: number): string {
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

interface BrokerFacts {
  /** Its log directories; none if it may not lead. */
  readonly usable: ReadonlySet<string>
  readonly level: number
  readonly isRegistered: boolean
}

/** Looks up the rules of a topic. It is valid while brokers and configs do not change. */
export type RulesByTopic = (topicId: string) => TopicRules

/**
 * The current rules for changing partitions, from topic configs and live brokers. Shared values are looked up once, because a
 * broker failure may affect a hundred thousand topics.
 */
export function rulesByTopic(tx: ClusterView): RulesByTopic {
  const known = new Map<number, BrokerFacts>()
  const factsOf = (brokerId: number): BrokerFacts => {
    let facts = known.get(brokerId)
    if (facts === undefined) {
      const broker = tx.brokers.get(brokerId)
      const usable = new Set(isActive(tx, brokerId) ? [...anyDirectory, ...broker!.logDirs] : [])
      known.set(
        brokerId,
        (facts = { usable, level: comparisonLevel(broker), isRegistered: broker !== undefined }),
      )
    }
    return facts
  }
  const canLead: PartitionRules['canLead'] = (brokerId, directory = unassignedDirectory) =>
    factsOf(brokerId).usable.has(directory)
  const isRegistered = (brokerId: number): boolean => factsOf(brokerId).isRegistered
  const level = (brokerId: number): number => factsOf(brokerId).level
  const directory = (brokerId: number): string => directoryOf(tx, brokerId)
  const hasEligibleLeaders = (tx.features.get('eligible.leader.replicas.version')?.featureLevel ?? 0) > 0
  const minInsyncReplicas = configByTopic(tx, 'min.insync.replicas')
  const unclean = configByTopic(tx, 'unclean.leader.election.enable')
  let last: TopicRules | undefined
  return (topicId) => {
    if (last?.topicId === topicId) return last
    const { name } = tx.topics.get(topicId)!
    const least = Number(minInsyncReplicas(name))
    const isUnclean = unclean(name) === 'true'
    last = {
      topicId,
      canLead,
      isRegistered,
      comparisonLevel: level,
      directoryOf: directory,
      // Kafka uses the first partition's replica count for all.
      minInsyncReplicas:
        least === 1 ? least : Math.min(least, tx.partitions.get([topicId, 0])!.replicas.length),
      hasEligibleLeaders,
      // Such a topic prefers any leader to waiting for a broker.
      comparesLogs: !isUnclean,
      election: isUnclean ? 'unclean' : 'online',
    }
    return last
  }
}

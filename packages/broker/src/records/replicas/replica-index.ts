import { configByTopic, type ControllerImage } from '@quorate/controller'
import type { TopicConfig } from '../partition/topic-config.ts'
import type { Replica } from './replica.ts'

/** The fields that the index may read, and the configs that they come from. */
const indexedConfigs = { compacts: 'cleanup.policy', minInsyncReplicas: 'min.insync.replicas' } as const
type IndexedConfig = Pick<TopicConfig, keyof typeof indexedConfigs>

/** Returns a function that tells whether a config on which the index depends has another effective value for a topic. */
export function changesIndex(
  before: ControllerImage,
  after: ControllerImage,
): (topicName: string) => boolean {
  const lookups = Object.values(indexedConfigs).map((name) => ({
    older: configByTopic(before, name),
    newer: configByTopic(after, name),
  }))
  return (topicName) => lookups.some(({ older, newer }) => older(topicName) !== newer(topicName))
}

/** The replicas that periodic work and the status must visit, so that an idle one costs no time. Each has a role. */
export class ReplicaIndex {
  /** Their checkpoint is out of date. */
  readonly unsaved = new Set<Replica>()
  /** They have a stored log of a compacted topic. */
  readonly compacted = new Set<Replica>()
  /** Leaders with an open transaction. */
  readonly transacting = new Set<Replica>()
  /** Leaders with records above their high watermark. */
  readonly uncommitted = new Set<Replica>()
  /** Leaders with fewer than `min.insync.replicas`. */
  readonly underMinIsr = new Set<Replica>()

  /** Call it after each change of a replica's role, log or metadata, and when {@link changesIndex} holds for its topic. */
  update(replica: Replica): void {
    const { hasRole, leader, log } = replica
    const config: IndexedConfig | undefined = hasRole ? replica.config : undefined
    const isStored = hasRole && log.stored !== undefined
    place(this.unsaved, replica, isStored && !log.isSaved)
    place(this.compacted, replica, isStored && config!.compacts)
    place(this.transacting, replica, leader !== undefined && log.producers.transactions.open.size > 0)
    place(this.uncommitted, replica, replica.hasUncommitted)
    place(this.underMinIsr, replica, leader?.isUnderMinIsr(config!.minInsyncReplicas) === true)
  }

  /** The age of the oldest open transaction of a leader, or 0. */
  oldestTransactionMs(wallTimeMs: number): number {
    let oldestMs = wallTimeMs
    for (const { log } of this.transacting)
      oldestMs = Math.min(
        oldestMs,
        log.producers.transactions.open.values().next().value?.startedMs ?? Infinity,
      )
    return Math.floor(wallTimeMs - oldestMs)
  }
}

function place(set: Set<Replica>, replica: Replica, belongs: boolean): void {
  if (belongs) set.add(replica)
  else if (set.size > 0) set.delete(replica)
}

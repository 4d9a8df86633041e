import type { CommandAt, Row } from '@quorate/store'
import { z } from 'zod'
import type { Cluster } from '../../state/cluster.ts'
import { changesFault, policyFault, writeChanges } from '../configs/alter-configs.ts'
import { ConfigResource } from '../../state/configs.ts'
import { clusterConfig } from '../configs/effective.ts'
import { type Failure, failure } from '../../failure.ts'
import { throttle, type Throttling } from '../quotas/throttle.ts'
import { randomUuid } from '../../random-uuid.ts'
import type { Settings } from '../settings.ts'
import { topicNameFault } from '../../topic-name.ts'
import { collidingName, topicNamed } from './find-topic.ts'
import {
  addPartitions,
  type Assignments,
  faultOfReplicas,
  mostPartitions,
  newPartitions,
  placed,
} from './new-partitions.ts'

/** A topic to create. */
export const newTopic = {
  name: z.string().max(1_000),
  /** -1 takes the number from `assignments`, or else the cluster's `num.partitions`. */
  numPartitions: z.int().default(-1),
  /** -1 takes the number from `assignments`, or else the cluster's `default.replication.factor` or the controller's setting. */
  replicationFactor: z.int().default(-1),
  /** The replicas of each partition. If empty, they are placed automatically. */
  assignments: z
    .array(z.object({ partitionIndex: z.int(), brokerIds: z.array(z.int()).max(100) }))
    .max(mostPartitions)
    .default([]),
  configs: z
    .array(z.object({ name: z.string(), value: z.string().max(32_767).nullable() }))
    .max(100)
    .default([]),
}

/** A parsed {@link newTopic}. */
export type Topic = Row<typeof newTopic>

/** How topics are created. */
export interface Creating {
  readonly settings: Settings
  readonly at: CommandAt
  /** Whether to skip creating the partitions, while doing all the rest. */
  readonly validateOnly: boolean
}

/** Creates a topic atomically. @returns its id and size, or `error` */
export function createTopic(
  tx: Cluster & Throttling,
  topic: Topic,
  { settings, at, validateOnly }: Creating,
):
  | Failure
  | { readonly topicId: string; readonly numPartitions: number; readonly replicationFactor: number } {
  const { name, configs, assignments } = topic
  const nameFault = newTopicNameFault(tx, name)
  if (nameFault !== undefined) return nameFault
  const own = new Map(configs.map((config) => [config.name, config.value]))
  const resource = { resourceType: ConfigResource.topic, resourceName: name }
  const unset = configs.find(({ value }) => value === null)
  if (unset !== undefined) return failure('INVALID_CONFIG', `${unset.name} must have a value`)
  const configFault = changesFault(tx, resource, own, true) ?? policyFault(settings, resource, own)
  if (configFault !== undefined) return configFault

  const isChosen = assignments.length > 0
  const chosen = isChosen ? manual(tx, topic) : automatic(tx, topic, { settings, random: () => at.random() })
  if ('error' in chosen) return chosen
  const added = newPartitions(
    tx,
    chosen,
    isChosen ? 'INVALID_REPLICA_ASSIGNMENT' : 'INVALID_REPLICATION_FACTOR',
  )
  if ('error' in added) return added
  const violation = settings.createTopicPolicy({ name, assignments: chosen, configs: own })
  if (violation !== undefined) return failure('POLICY_VIOLATION', violation)
  const throttled = throttle(tx, at, chosen.length)
  if (throttled !== undefined) return throttled
  const topicId = randomUuid(at)
  tx.topics.set({ topicId, name })
  writeChanges(tx, resource, own)
  if (!validateOnly) addPartitions(tx, topicId, added)
  return { topicId, numPartitions: chosen.length, replicationFactor: chosen[0]!.length }
}

/** Why a new topic cannot have this name. */
export function newTopicNameFault(tx: Cluster, name: string): Failure | undefined {
  if (topicNamed(tx, name)) return failure('TOPIC_ALREADY_EXISTS', `topic ${name} already exists`)
  const nameFault = topicNameFault(name)
  if (nameFault !== undefined) return failure('INVALID_TOPIC_EXCEPTION', nameFault)
  const other = collidingName(tx, name)
  if (other === undefined) return undefined
  const message = `topic name ${name} collides with ${other}: '.' and '_' are the same in the names of metrics`
  return failure('INVALID_TOPIC_EXCEPTION', message)
}

function manual(
  tx: Cluster,
  { numPartitions, replicationFactor, assignments }: Topic,
): Assignments | Failure {
  if (numPartitions !== -1 || replicationFactor !== -1) {
    const message = 'numPartitions and replicationFactor must be -1 when assignments are given'
    return failure('INVALID_REQUEST', message)
  }
  const sorted = assignments.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
  const wrong = sorted.findIndex(({ partitionIndex }, i) => partitionIndex !== i)
  if (wrong !== -1) {
    const message = `assignments must list consecutive partitions starting at 0; ${wrong} is missing`
    return failure('INVALID_REPLICA_ASSIGNMENT', message)
  }
  const replicas = sorted.map(({ brokerIds }) => brokerIds)
  for (const brokerIds of replicas) {
    const message = faultOfReplicas(tx, brokerIds, replicas[0]!.length)
    if (message !== undefined) return failure('INVALID_REPLICA_ASSIGNMENT', message)
  }
  return replicas
}

function automatic(
  tx: Cluster,
  { name, numPartitions, replicationFactor }: Topic,
  { settings, random }: { readonly settings: Settings; readonly random: () => number },
): Assignments | Failure {
  if (replicationFactor < -1 || replicationFactor === 0) {
    const message = `replicationFactor must be positive, or -1 for the default, not ${replicationFactor}`
    return failure('INVALID_REPLICATION_FACTOR', message)
  }
  if (numPartitions < -1 || numPartitions === 0) {
    const message = `numPartitions must be positive, or -1 for the default, not ${numPartitions}`
    return failure('INVALID_PARTITIONS', message)
  }
  const placement = {
    topic: name,
    firstPartition: 0,
    partitions: partitionsOf(tx, { numPartitions, assignments: [] }),
    replicationFactor: replicationFactor === -1 ? defaultReplicationFactor(tx, settings) : replicationFactor,
    random,
  }
  return placed(tx, placement, settings)
}

function defaultReplicationFactor(tx: Cluster, settings: Settings): number {
  const name = 'default.replication.factor'
  if (tx.configs.get([ConfigResource.broker, '', name]) !== undefined) return Number(clusterConfig(tx, name))
  return Math.max(1, Math.min(settings.defaultReplicationFactor, tx.brokers.size))
}

/** How many partitions a new topic is to have. */
export function partitionsOf(
  tx: Pick<Cluster, 'configs'>,
  { numPartitions, assignments }: Pick<Topic, 'numPartitions' | 'assignments'>,
): number {
  if (assignments.length > 0) return assignments.length
  return numPartitions === -1 ? Number(clusterConfig(tx, 'num.partitions')) : numPartitions
}

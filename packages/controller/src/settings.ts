import type { Place } from './placement/placement.ts'
import { placePartitions } from './placement/striped-placer.ts'
import type { AlterConfigPolicy, CreateTopicPolicy } from './policies.ts'

/** What `defineController` can be told. Only the node that decides uses it, so nodes may differ for a while. */
export interface ControllerSettings {
  /** Chooses the replicas of new partitions. @default in stripes over racks and brokers, as Kafka does */
  readonly place?: Place
  /**
   * Replicas of topics that do not say, if the cluster's `default.replication.factor` is not set: as many as there are brokers, and
   * no more than this. @default 1
   */
  readonly defaultReplicationFactor?: number
  /** Refuses topics by rules of your own. @default none is refused */
  readonly createTopicPolicy?: CreateTopicPolicy
  /** Refuses changes of configs by rules of your own. @default none is refused */
  readonly alterConfigPolicy?: AlterConfigPolicy
  /** Whether topics can be deleted: Kafka's `delete.topic.enable`. @default true */
  readonly deleteTopicEnable?: boolean
  /** Milliseconds without a heartbeat after which a broker is fenced. @default 9_000 */
  readonly sessionTimeoutMs?: number
  /** Milliseconds between two looks for partitions that others than their preferred replicas lead. @default 300_000 */
  readonly balanceIntervalMs?: number
  /** Milliseconds between two looks for partitions that nobody leads, and anybody may. @default 300_000 */
  readonly uncleanElectionIntervalMs?: number
  /** Partitions that change before other commands have their turn: some milliseconds. @default 500 */
  readonly partitionsInTurn?: number
  /** What proves delegation tokens: the same on all controllers and brokers, and on no one else. @default none, and no tokens */
  readonly tokenSecret?: string
  /** How long a token can be renewed, in milliseconds. @default seven days */
  readonly tokenMaxLifetimeMs?: number
  /** How long a token lives without being renewed, in milliseconds. @default a day */
  readonly tokenRenewPeriodMs?: number
}

/** {@link ControllerSettings} with every default filled in. */
export type Settings = Required<ControllerSettings>

/** Kafka's defaults. */
export const defaultSettings: Settings = {
  place: placePartitions,
  defaultReplicationFactor: 1,
  createTopicPolicy: () => undefined,
  alterConfigPolicy: () => undefined,
  deleteTopicEnable: true,
  sessionTimeoutMs: 9_000,
  balanceIntervalMs: 300_000,
  uncleanElectionIntervalMs: 300_000,
  partitionsInTurn: 500,
  tokenSecret: '',
  tokenMaxLifetimeMs: 604_800_000,
  tokenRenewPeriodMs: 86_400_000,
}

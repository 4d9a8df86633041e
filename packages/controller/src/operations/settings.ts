import type { Place } from './placement/placement.ts'
import { placePartitions } from './placement/striped-placer.ts'
import type { AlterConfigPolicy, CreateTopicPolicy } from './policies.ts'

/** Options of the balancer. */
export interface BalancerSettings {
  /** Milliseconds without a heartbeat after which a broker's replicas are replaced; at least `sessionTimeoutMs`. @default 300_000 */
  readonly replaceAfterMs?: number | undefined
  /** The copies that a broker sends at once, and those that it receives; from 1 to 100. @default 2 */
  readonly maxCopiesPerBroker?: number | undefined
  /** What a broker with `replication` sends, and what it fetches, for those copies. It does not limit an application's own copies. @default no limit */
  readonly throttleBytesPerSecond?: number | undefined
  /**
   * The part of a broker's replicas, or of its preferred leaderships, that another broker may have fewer before the balancer evens
   * them; from 0 to 1. After a change of the brokers, it evens them to within one regardless. @default 0
   */
  readonly tolerance?: number | undefined
}

/** Options of `defineController`. Only the active controller's settings take effect, so nodes may differ during a rollout. */
export interface ControllerSettings {
  /** Places the replicas of new partitions. @default striped across racks and brokers, as in Kafka */
  readonly place?: Place
  /** Turns on the balancer, which replaces lost and drained brokers and fills new ones. It does not call `place`. @default false */
  readonly balancer?: boolean | BalancerSettings | undefined
  /**
   * The replication factor of a topic that names none, if the cluster's `default.replication.factor` is unset. It is capped at
   * the number of registered brokers. @default 3
   */
  readonly defaultReplicationFactor?: number
  /** A custom rule for new topics. @default all are accepted */
  readonly createTopicPolicy?: CreateTopicPolicy
  /** A custom rule for config changes. @default all are accepted */
  readonly alterConfigPolicy?: AlterConfigPolicy
  /** Whether topics can be deleted: Kafka's `delete.topic.enable`. @default true */
  readonly deleteTopicEnable?: boolean
  /** Milliseconds without a heartbeat after which a broker is fenced. @default 9_000 */
  readonly sessionTimeoutMs?: number
  /** Milliseconds between two preferred leader elections. @default 300_000 */
  readonly balanceIntervalMs?: number
  /** Milliseconds between two checks for partitions that need an unclean election. @default 300_000 */
  readonly uncleanElectionIntervalMs?: number
  /** The number of partitions that one transaction changes before other commands run. A new `min.insync.replicas` changes 20 times as many. @default 500 */
  readonly partitionsInTurn?: number
  /**
   * The secret that authenticates delegation tokens; the same on all controllers and brokers. @default none, which disables
   * tokens
   */
  readonly tokenSecret?: string
  /** How long a token can be renewed, in milliseconds. @default seven days */
  readonly tokenMaxLifetimeMs?: number
  /** How long a token lives without being renewed, in milliseconds. @default a day */
  readonly tokenRenewPeriodMs?: number
}

/** {@link ControllerSettings} with every default filled in. */
export type Settings = Required<ControllerSettings>

/** Kafka's defaults, apart from the replication factor: three replicas take writes while one is down, and keep each on two disks. */
export const defaultSettings: Settings = {
  place: placePartitions,
  balancer: false,
  defaultReplicationFactor: 3,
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

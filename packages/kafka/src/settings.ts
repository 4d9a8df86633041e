import { z } from 'zod'

const milliseconds = z.int().min(0).max(0x7fff_ffff)
const replicas = z
  .int()
  .min(-1)
  .max(100)
  .refine((factor) => factor !== 0, 'expected a positive number, or -1 for the default')
  .default(-1)

/** Broker settings for Kafka clients. Use the same values on every broker. */
export interface KafkaSettings {
  /** Whether a Metadata request creates the topics that it names (`auto.create.topics.enable`). @default false */
  readonly autoCreateTopics?: boolean
  /** Partitions of `__consumer_offsets`. Read only when that topic is created. @default 50 */
  readonly offsetsTopicPartitions?: number
  /**
   * Replicas of `__consumer_offsets`. Groups are unavailable until this many brokers have registered.
   * @default -1: the registered brokers up to 3, or `default.replication.factor` if that is more
   */
  readonly offsetsTopicReplicationFactor?: number
  /** Milliseconds for which committed offsets are retained after their group has become empty. @default 604_800_000 */
  readonly offsetsRetentionMs?: number
  /** Milliseconds that an empty group waits for more members before its first rebalance. @default 3_000 */
  readonly groupInitialRebalanceDelayMs?: number
  /** Shortest session timeout that a member may request, in milliseconds. @default 6_000 */
  readonly groupMinSessionTimeoutMs?: number
  /** Longest session timeout that a member may request, in milliseconds. @default 1_800_000 */
  readonly groupMaxSessionTimeoutMs?: number
  /** Members of one classic group. @default 10_000 */
  readonly groupMaxSize?: number
  /** The protocols that groups may use. `consumer` is that of KIP-848, and `classic` is required. @default ['classic', 'consumer'] */
  readonly groupProtocols?: readonly ('classic' | 'consumer')[]
  /** Milliseconds without a heartbeat after which a member of a KIP-848 group is removed. @default 45_000 */
  readonly groupConsumerSessionTimeoutMs?: number
  /** Milliseconds between the heartbeats of a member of a KIP-848 group. @default 5_000 */
  readonly groupConsumerHeartbeatIntervalMs?: number
  /** Members of one KIP-848 group. @default 10_000 */
  readonly groupConsumerMaxSize?: number
  /** The assignors that members of KIP-848 groups may ask for. The first is the default. @default ['uniform', 'range'] */
  readonly groupConsumerAssignors?: readonly ('range' | 'uniform')[]
  /** Groups in one partition of `__consumer_offsets`. A request that would create another gets POLICY_VIOLATION. @default 10_000 */
  readonly maxGroupsPerPartition?: number
  /** Partitions of `__transaction_state`. Read only when that topic is created. @default 50 */
  readonly transactionsTopicPartitions?: number
  /** Replicas of `__transaction_state`. @default -1: `offsetsTopicReplicationFactor` */
  readonly transactionsTopicReplicationFactor?: number
  /** `min.insync.replicas` of `__transaction_state`. @default -1: 2 if the topic has three or more replicas, otherwise the cluster's */
  readonly transactionsTopicMinIsr?: number
  /** Longest transaction timeout that a producer may request, in milliseconds. @default 900_000 */
  readonly transactionMaxTimeoutMs?: number
  /** Milliseconds after its last transaction at which a transactional id is forgotten. @default 604_800_000 */
  readonly transactionalIdExpirationMs?: number
  /** Transactional ids in one partition of `__transaction_state`. For a further one, an idle id is forgotten. @default 10_000 */
  readonly maxTransactionalIdsPerPartition?: number
  /** Partitions in one transaction. A request that would add more gets POLICY_VIOLATION. @default 10_000 */
  readonly maxPartitionsPerTransaction?: number
  /**
   * Partitions in all fetch sessions of a broker (KIP-227). A consumer whose partitions do not fit sends full fetches. 0 turns
   * sessions off.
   * @default 200_000
   */
  readonly maxFetchSessionPartitions?: number
  /** Connections of all Kafka listeners together; further ones wait (`max.connections`). A dynamic config overrides it. @default 10_000 */
  readonly maxConnections?: number | undefined
  /** Connections from one IP address; further ones are closed (`max.connections.per.ip`). @default no limit */
  readonly maxConnectionsPerIp?: number | undefined
  /** Limits for single hosts, as in `10.0.0.1:200,gateway:500` (`max.connections.per.ip.overrides`). @default none */
  readonly maxConnectionsPerIpOverrides?: string | undefined
  /** New connections per second; further ones wait (`max.connection.creation.rate`). @default no limit */
  readonly maxConnectionCreationRate?: number | undefined
}

/** {@link KafkaSettings} with every default filled in. */
export type Settings = Required<Omit<KafkaSettings, ConnectionLimit>> &
  Pick<KafkaSettings, ConnectionLimit> & {
    /** The largest batch that the broker can replicate. It comes from the broker, not from the user. @default 8 MiB */
    readonly maxBatchBytes?: number
  }

/** The record of such a transaction fits a batch of 8 MiB, even if each partition has a topic of its own with the longest name. */
export const mostPartitionsPerTransaction = 25_000

type ConnectionLimit = Extract<keyof KafkaSettings, `maxConnection${string}`>

/** Validates {@link KafkaSettings} and fills in the defaults. For programs that read them from a file. */
export const kafkaSettings = z
  .strictObject({
    autoCreateTopics: z.boolean().default(false),
    offsetsTopicPartitions: z.int().min(1).max(1_000).default(50),
    offsetsTopicReplicationFactor: replicas,
    offsetsRetentionMs: z.int().min(1).default(604_800_000),
    groupInitialRebalanceDelayMs: milliseconds.default(3_000),
    groupMinSessionTimeoutMs: milliseconds.default(6_000),
    groupMaxSessionTimeoutMs: milliseconds.default(1_800_000),
    groupMaxSize: z.int().min(1).default(10_000),
    groupProtocols: z
      .array(z.enum(['classic', 'consumer']))
      .refine((protocols) => protocols.includes('classic'), 'must include classic')
      .readonly()
      .default(['classic', 'consumer']),
    groupConsumerSessionTimeoutMs: milliseconds.min(1).default(45_000),
    groupConsumerHeartbeatIntervalMs: milliseconds.min(1).default(5_000),
    groupConsumerMaxSize: z.int().min(1).default(10_000),
    groupConsumerAssignors: z
      .array(z.enum(['range', 'uniform']))
      .min(1)
      .readonly()
      .default(['uniform', 'range']),
    maxGroupsPerPartition: z.int().min(1).default(10_000),
    transactionsTopicPartitions: z.int().min(1).max(1_000).default(50),
    transactionsTopicReplicationFactor: replicas,
    transactionsTopicMinIsr: replicas,
    transactionMaxTimeoutMs: milliseconds.min(1).default(900_000),
    transactionalIdExpirationMs: z.int().min(1).default(604_800_000),
    maxTransactionalIdsPerPartition: z.int().min(1).default(10_000),
    maxPartitionsPerTransaction: z.int().min(1).max(mostPartitionsPerTransaction).default(10_000),
    maxFetchSessionPartitions: z.int().min(0).default(200_000),
    maxConnections: z.int().min(0).optional(),
    maxConnectionsPerIp: z.int().min(0).optional(),
    maxConnectionsPerIpOverrides: z
      .string()
      .regex(/^(?:[^,]+:\s*\d+\s*(?:,|$))*$/, 'expected host:count entries, separated by commas')
      .optional(),
    maxConnectionCreationRate: z.int().min(0).optional(),
  })
  .refine((settings) => settings.groupMinSessionTimeoutMs <= settings.groupMaxSessionTimeoutMs, {
    error: 'must not exceed groupMaxSessionTimeoutMs',
    path: ['groupMinSessionTimeoutMs'],
  })
  .refine((settings) => settings.groupConsumerHeartbeatIntervalMs < settings.groupConsumerSessionTimeoutMs, {
    error: 'must be less than the session timeout of KIP-848 groups',
    path: ['groupConsumerHeartbeatIntervalMs'],
  })

import {
  callable,
  type Check,
  checkedOptions,
  type Clock,
  integer,
  list,
  type Logger,
  number,
  onlyFields,
  optional,
  type Random,
  refined,
  systemClock,
  systemRandom,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import { loggerOption, warningLogger } from '@quorate/base/internal'
import type { Controller } from '@quorate/controller'
import { noPort } from '@quorate/controller/internal'
import type { ChangeReader, Store } from '@quorate/store'
import type { ControllerChannel } from './controller-channel.ts'
import type { BrokerMetrics } from './observing/metrics.ts'
import { checkImage } from './delta-applier/check-image.ts'
import type { DeltaPublisher } from './delta-applier/publisher.ts'
import type { ParsedReplicationOptions, ReplicationOptions } from './records/replication/options.ts'

/** A replica outside the ISR of a partition that this broker leads. An answer of `isCaughtUp` holds only for these epochs. */
export interface IsrCandidate {
  readonly topicId: string
  readonly topicName: string
  readonly partitionId: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  /** The follower. */
  readonly brokerId: number
  /** The epoch of the follower's registration, which changes with each restart. */
  readonly brokerEpoch: number
}

/** Where clients and other brokers reach a broker. */
export interface EndPoint {
  /** The listener's name, unique within the broker. */
  readonly name: string
  /** Up to 255 characters. With the port -1 it is a whole address in the transport's own format, of up to 4,096. */
  readonly host: string
  /** 0 to 65,535, or -1 for an address that is not `host:port`. */
  readonly port: number
  /** Kafka's number: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. @default 0 */
  readonly securityProtocol?: number
}

/** Options of `openBroker`. `D` is the store's definition, which may have an application's parts beside the controller's. */
export interface BrokerOptions<
  Channel extends Omit<ControllerChannel, 'follow'> = Store<Controller>,
  D extends Controller = Controller,
> {
  /** The cluster's metadata: usually the store of a controller or of an observer. The caller closes it, after the broker. */
  readonly store: Channel
  /** Unique among the cluster's brokers. */
  readonly id: number
  /** A cluster with another id rejects the registration. @default the store's cluster id */
  readonly clusterId?: string
  /** 1 to 32 listeners. */
  readonly endPoints: readonly EndPoint[]
  /** The failure domain that replica placement spreads over. @default none */
  readonly rack?: string
  /**
   * The ids of its log directories; at least one. The caller must hold their locks: the broker immediately replaces a
   * registration that has one of them, because that process must have ended.
   */
  readonly logDirs: readonly string[]
  /** Makes the broker store and replicate records, and gives it `replicas`. @default partitions hold no records */
  readonly replication?: ReplicationOptions
  /**
   * For an application that replicates its own data: whether a follower has every acknowledged write. The leader asks before it
   * proposes a replica for the ISR, and again after a backoff. It cannot be combined with `replication`. `openShardServer` answers
   * it for you.
   *
   * From a `true` on, the controller may elect the replica, so the application must wait for its acknowledgements. It may stop when
   * an image with a higher partition epoch has the replica neither in `isr` nor in `eligibleLeaderReplicas`. A higher epoch follows
   * every `true`, also one that does not admit the replica.
   *
   * A call that throws or takes 10 s counts as `false`, and is reported as BROKER_CATCH_UP_FAILED. `signal` aborts a pending call
   * at that timeout, when one of the epochs ends, when the follower is fenced, and when the broker stops.
   *
   * @default every active replica joins the ISR at once, so a move waits for no data
   */
  readonly isCaughtUp?: (
    candidate: IsrCandidate,
    options: { readonly signal: AbortSignal },
  ) => boolean | Promise<boolean>
  /** Receive this broker's local changes from its delta applier, after the broker's own publishers. @default none */
  readonly publishers?: readonly DeltaPublisher<D>[]
  /** Receive every metadata change after the publishers, in this order. @default none */
  readonly readers?: readonly ChangeReader<D>[]
  /** Milliseconds between heartbeats. @default 2_000, or a quarter of the session if that is less */
  readonly heartbeatIntervalMs?: number
  /** Milliseconds without a heartbeat response after which the broker fences itself. If the active controller's is lower, the broker uses that, and warns. @default 9_000 */
  readonly sessionTimeoutMs?: number
  /** The first backoff after a failed request, in milliseconds. It doubles with each further failure. @default 100 */
  readonly minRetryBackoffMs?: number
  /** The longest backoff, in milliseconds. @default 1_000 */
  readonly maxRetryBackoffMs?: number
  /** Milliseconds allowed for the first registration, before BROKER_REGISTRATION_TIMEOUT. @default 60_000 */
  readonly initialRegistrationTimeoutMs?: number
  /** Milliseconds that a controlled shutdown waits for leaderships to move. @default 20_000 */
  readonly controlledShutdownTimeoutMs?: number
  /** Receives the gauges that `brokerMetrics` lists. @default none */
  readonly metrics?: BrokerMetrics
  /** A pino logger, or one with the same methods. @default only BROKER_CATCH_UP_FAILED, BROKER_DISK_OUTDATED, BROKER_NOT_SERVING, BROKER_SESSION_MISMATCH, BROKER_SHARD_BUSY, BROKER_STORAGE_FAILED and BROKER_STORAGE_NEW are reported, as process warnings */
  readonly logger?: Logger
  /** @default systemClock */
  readonly clock?: Clock
  /** @default systemRandom */
  readonly random?: Random
}

export const defaultSessionTimeoutMs = 9_000
const milliseconds = number({ above: 0 })
const endPoint = refined(
  onlyFields({
    name: text(249),
    host: text(4_096),
    port: integer(noPort, 65_535),
    securityProtocol: withDefault(integer(0, 3), 0),
  }),
  ({ host, port }) => port === noPort || host.length <= 255,
  'host must have at most 255 characters',
)

const optionsCheck = (replication: Check<ParsedReplicationOptions | undefined>) =>
  refined(
    refined(
      onlyFields({
        store: withMethods<ControllerChannel>('changes', 'follow'),
        id: integer(0, 0x7f_ff_ff_ff),
        clusterId: optional(text(100)),
        endPoints: refined(
          list(endPoint, { min: 1, max: 32 }),
          (endPoints) => new Set(endPoints.map(({ name }) => name)).size === endPoints.length,
          'must not repeat a name',
        ),
        rack: optional(text(249)),
        logDirs: list(text(249), { min: 1, max: 1_000 }),
        replication: optional(replication),
        isCaughtUp: optional(callable<NonNullable<BrokerOptions['isCaughtUp']>>()),
        publishers: withDefault(list(withMethods<DeltaPublisher>('publish')), []),
        readers: withDefault(list(withMethods<ChangeReader<Controller>>('read')), []),
        heartbeatIntervalMs: optional(milliseconds),
        sessionTimeoutMs: withDefault(milliseconds, defaultSessionTimeoutMs),
        minRetryBackoffMs: withDefault(milliseconds, 100),
        maxRetryBackoffMs: withDefault(milliseconds, 1_000),
        initialRegistrationTimeoutMs: withDefault(milliseconds, 60_000),
        controlledShutdownTimeoutMs: withDefault(milliseconds, 20_000),
        metrics: optional(withMethods<BrokerMetrics>('set')),
        logger: loggerOption,
        clock: withDefault(withMethods<Clock>('now', 'setTimer'), systemClock),
        random: withDefault(callable<Random>(), systemRandom),
      }),
      ({ minRetryBackoffMs, maxRetryBackoffMs }) => minRetryBackoffMs <= maxRetryBackoffMs,
      'maxRetryBackoffMs must be at least minRetryBackoffMs',
    ),
    ({ heartbeatIntervalMs = 0, sessionTimeoutMs }) => heartbeatIntervalMs <= sessionTimeoutMs / 2,
    'heartbeatIntervalMs must be half of sessionTimeoutMs at most',
  )

type Optional = 'clusterId' | 'rack' | 'metrics' | 'isCaughtUp'

/** Options with every default filled in. */
export interface ParsedBrokerOptions
  extends
    Required<Omit<BrokerOptions<ControllerChannel>, Optional | 'endPoints' | 'replication'>>,
    Pick<BrokerOptions, Optional> {
  readonly endPoints: readonly Required<EndPoint>[]
  readonly replication?: ParsedReplicationOptions
}

const alwaysReported = [
  'BROKER_CATCH_UP_FAILED',
  'BROKER_DISK_OUTDATED',
  'BROKER_NOT_SERVING',
  'BROKER_SESSION_MISMATCH',
  'BROKER_SHARD_BUSY',
  'BROKER_STORAGE_FAILED',
  'BROKER_STORAGE_NEW',
]

/**
 * @param replication - checks that option, so that a shard server loads nothing of the records
 * @throws TypeError that names every invalid field
 */
export function parseBrokerOptions(
  call: string,
  options: Pick<BrokerOptions, 'logger'>,
  replication: Check<ParsedReplicationOptions | undefined>,
): ParsedBrokerOptions {
  const parsed = checkedOptions(call, optionsCheck(replication), options)
  const heartbeatIntervalMs = parsed.heartbeatIntervalMs ?? Math.min(2_000, parsed.sessionTimeoutMs / 4)
  const listenerName = parsed.replication?.listenerName
  if (listenerName !== undefined && !parsed.endPoints.some(({ name }) => name === listenerName))
    throw new TypeError(
      `openBroker: invalid options: replication.listenerName '${listenerName}' is not among endPoints`,
    )
  if (parsed.isCaughtUp !== undefined && parsed.replication !== undefined)
    throw new TypeError(
      'openBroker: invalid options: isCaughtUp cannot be combined with replication, with which the broker itself decides the ISR',
    )
  checkDefinition(parsed.store)
  const logger = options.logger === undefined ? warningLogger(alwaysReported) : parsed.logger
  return { ...parsed, heartbeatIntervalMs, logger }
}

/** A broker would retry forever on a store that lacks a part of the controller. */
function checkDefinition(store: ControllerChannel): void {
  // Only a store has a definition. Another channel need not have an image before its first change.
  if (typeof (store as Partial<Store<Controller>>).onBehalfOf !== 'function') return
  checkImage('openBroker', store.image)
  const { execute, attempt } = store
  if ([execute.registerBroker, attempt.heartbeat].some((command) => command === undefined))
    throw new TypeError(
      "openBroker: the store lacks the controller's commands; define it as { ...controller, myTable }",
    )
}

/** The recommended `observerFetchIntervalMs` for a broker's store. It equals the linger time of Kafka's controller. */
export const metadataFetchIntervalMs = 25
